// Package store has what reading, applying and rewriting share: an open Pebble, its cache and
// indexes, and the state that readers see.
//
// [Local] is what is on this node. [Store] adds the bucket. Package apply gets only the first.
package store

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/hashindex"
	"github.com/firndb/firn/engine/internal/ingest"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/tagindex"
	"github.com/firndb/firn/engine/internal/wakeup"
)

// Local is an open store without access to the bucket. It is safe for concurrent use. DB, Direct,
// Writer and TagIndex may be used only between [Local.Enter] and [Local.Leave].
type Local struct {
	// Set by Open, then only read.
	FS           vfs.FS
	Dir          string // the engine's directory
	DataDir      string // Pebble's directory
	ReadOnly     bool
	Knows        uint64 // the highest cluster version that this node supports
	DB           pebbledb.DB
	Direct       pebbledb.Direct
	Disk         *pebbledb.WatchedFS // FS, for the files that Apply may have to wait for
	Failure      *pebbledb.Failure
	Writer       *ingest.Writer
	Cache        *layers.Cache
	IDIndex      *hashindex.Index
	TagIndex     *tagindex.Index
	offline      *archive.Store     // DB, with the outlines of dropped layers
	applyDB      pebbledb.Reader    // see ApplyDB
	applyOffline *archive.Store     // likewise
	stopRequests context.CancelFunc // to the bucket
	tagsDue      chan struct{}
	closed       chan struct{}

	// Written by package apply.
	published atomic.Pointer[lookup.State] // replaced after each batch, never changed
	Steps     atomic.Uint64                // counts Apply's work, and Pebble's writes

	// Written by package rewrite.
	SweptThrough atomic.Uint64 // position of the newest scavenge whose events are all removed
	Purging      atomic.Bool   // Pebble ends its tables with each prefix meanwhile

	// Every call that uses Pebble holds it shared; Close holds it exclusively.
	inUse    sync.RWMutex
	isClosed bool // guarded by inUse
	closing  sync.Once

	notingFlush sync.Mutex // see pebbledb.Flush

	Followers wakeup.Index // those that wait at the head

	waiting sync.Mutex    // no other lock is taken while it is held
	moved   chan struct{} // guarded by waiting: closed when published is replaced; nil if nobody waits
	waits   []*wait       // guarded by waiting
}

// Store is an open store that reads dropped layers from the bucket.
type Store struct {
	*Local
	Archive *archive.Store
}

// Dropped returns the number of oldest layers whose events are not on this node's disk.
func (s *Local) Dropped() uint32 { return archive.Dropped(s.offline) }
