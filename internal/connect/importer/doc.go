// Package importer appends the events of a file, or of another running store, to Firn.
//
// Each atomic append holds a run of events and the import's progress, so an import that is
// interrupted continues exactly where it stopped. It stops at the first record that cannot be
// imported, and before it would put an event after a newer one: see order.go.
//
// A stream's own order wins over the input's: see sequence.go. An import from a running store ends
// with a comparison of both sides: see compare.go.
//
// Before a file is imported, its rows are compared with what earlier imports have stored, since a
// row without an id gets another one when it is edited; see overlap.
//
// The packages below this one:
//
//	file      recognises a file's compression, encoding and format, and splits it into rows
//	postgres  reads rows from the event tables of a running PostgreSQL
//	scratch   keeps on disk what grows with the number of rows
//	mapping   turns a row into an event, by the columns of a known system or by flags
package importer
