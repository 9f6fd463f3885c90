// Package keys defines the keys of a store, and encodes and parses their values. It does no
// I/O. keys.go lists the keys, and prefixes.go what the engine must know of each kind. The
// bytes of each value are drawn above its code. Groups, snapshots and schedules have theirs
// in their own packages.
//
// A Parse function returns ErrDamaged, or false, for bytes that Firn cannot have written.
package keys
