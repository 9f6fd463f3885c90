//go:build !linux && !darwin

package views

// revoke does nothing here: the library may keep the memory on Go's heap, or use it when it closes
// a file. A query then ends only at SQLite's next look for an interrupt.
func revoke([]byte) {}
