//go:build !planted

package planted

// Is reports whether a bug is planted: none is.
func Is(Bug) bool { return false }
