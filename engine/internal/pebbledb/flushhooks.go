package pebbledb

import (
	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// FlushHooks follow every flush, also those that Pebble starts by itself. Each may be nil.
type FlushHooks struct {
	// Begin is called when the memtables of the flush are chosen and complete. Begin and
	// End run under Pebble's lock, and must not wait.
	Begin, End func(pebble.FlushInfo)

	// BeforeWrite is called before the flush creates a file. It may wait, and ingest
	// tables. An error fails the flush.
	BeforeWrite func() error
}

// flushCategory marks the files of a flush. Pebble has no callback that may delay a flush,
// so BeforeWrite is called by the file system.
const flushCategory vfs.DiskWriteCategory = "pebble-memtable-flush"
