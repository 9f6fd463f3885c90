// Package pebbledb opens and configures Pebble, and contains the workarounds for its
// behaviour when a disk fails or a file is damaged. docs/internals/pebble.md lists them with their
// tests.
//
// Other packages use Pebble through [DB], [Reader], [Iterator] and [Batch]. These are interfaces
// although most have one implementation: Go compiles Pebble's generic types again in each package
// that can reach them, even through an unexported field or an inlined function.
package pebbledb
