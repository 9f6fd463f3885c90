// Package kurrentdb maps KurrentDB's events, links, stream metadata and positions
// to Firn's, and back. The door for KurrentDB's clients and the import share it. It
// does no I/O. Package pb has the protocol's messages.
package kurrentdb
