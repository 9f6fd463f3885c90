// Package pebbledb opens and configures Pebble, and contains the workarounds for its
// behaviour when a disk fails or a file is damaged. docs/internals/pebble.md lists them with their
// tests. Reads and writes use the returned *pebble.DB directly.
package pebbledb
