package pebbledb

import (
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Hooks follow checkpoints and all flushes, also those that Pebble starts by itself.
// Each may be nil.
type Hooks struct {
	// Begin is called when the memtables of the flush are chosen and complete. Begin and
	// End run under Pebble's lock, and must not wait.
	Begin func(memTables int)
	End   func(cancelled bool) // Pebble starts a cancelled flush again

	// BeforeWrite is called before the flush creates a file. It may wait, and ingest
	// tables. An error fails the flush.
	BeforeWrite func() error

	// Checkpoint is called for each directory that Pebble creates. A checkpoint has chosen
	// its tables by then.
	Checkpoint func(dir string)

	// ByPrefix is asked before a table is written. If it says yes, the table gets keys of
	// only one prefix.
	ByPrefix func() bool

	OpenFiles int // tables that are kept open; 0: the default

	beforeRemove func(table string) // set by Open
}

// flushCategory marks the files of a flush. Pebble has no callback that may delay a flush,
// so BeforeWrite is called by the file system.
const flushCategory vfs.DiskWriteCategory = "pebble-memtable-flush"

// MkdirAll calls the hook for checkpoints.
func (d safeFS) MkdirAll(dir string, perm os.FileMode) error {
	if d.hooks.Checkpoint != nil {
		d.hooks.Checkpoint(dir)
	}
	return d.FS.MkdirAll(dir, perm)
}
