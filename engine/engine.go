package engine

import (
	"io"
	"sync/atomic"

	"github.com/firndb/firn/engine/internal/apply"
	"github.com/firndb/firn/engine/internal/count"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/presearch"
	"github.com/firndb/firn/engine/internal/rewrite"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/internal/store"
)

// Engine is an open store. Only one goroutine may call Apply. All other methods
// are safe for concurrent use.
//
// The engine has no log of its own. What was applied becomes durable when it is flushed, by Flush or
// because memory is full, and always as a prefix of the applied entries. So the caller must keep the
// entries until then, and after a start apply those after Applied again.
//
// The results of Apply, and everything that it writes, depend only on the entries and the store: not
// on a clock, on random numbers, on the order of a map or on a node's configuration. So replicas that
// have applied the same entries store the same bytes, which the hash chain confirms. After each batch
// the numbered invariants of the package's comment hold.
//
// Apply ends a batch by publishing a new state, which is never changed afterwards. A read begins with
// the newest state, so it sees whole batches. But it holds no snapshot of Pebble, and each node
// rewrites its sealed layers by itself, so events may be removed or erased while it runs. Two types
// own what happens then: the cursor of a read (read_cursor.go), and the [Follower] of a subscription.
//
// A call holds the store open while it uses Pebble, and never waits for its consumer meanwhile. So
// Close waits only for the current steps of the reads.
type Engine struct {
	// Set by Open, then only read.
	store    *store.Store
	dirLock  io.Closer
	applier  *apply.Applier
	clearer  *presearch.Clearer
	rewriter *rewrite.Rewriter

	// Shared by all reads.
	layerPermits chan struct{}              // has one element for each layer that followers hold outside the cache
	readers      atomic.Int32               // number of goroutines that are reading a batch of events
	batches      atomic.Uint64              // number of batches that were read
	lastChunk    atomic.Pointer[keys.Chunk] // of the last RecordAt, because the next call is mostly for the next position
	origin       atomic.Pointer[knownOrigin]
	unsearched   unsearched
	emptySpans   emptySpans
	wastedSteps  atomic.Uint64 // see skipper.waste
	counts       *count.Cache
	scheduled    *schedules.Index

	applying     atomic.Bool   // Apply is running
	diskProgress atomic.Uint64 // the last result of DiskProgress
}

// Close flushes what was applied and closes the store. Current reads end with
// ErrUnavailable at their next step. If the store has failed, Close closes what
// it can and returns the reason of the failure. Pebble may then wait forever
// for unfinished work, and the directory stays locked until the process ends.
func (e *Engine) Close() error { return e.store.Close(e.dirLock) }

// Flush makes everything durable that was applied before the call. It returns
// the index and term of the last durable entry.
func (e *Engine) Flush() (index, term uint64, err error) {
	if err := e.store.Enter(); err != nil {
		return 0, 0, err
	}
	defer e.store.Leave()
	s := e.store.State()
	if err := e.store.Flush(); err != nil {
		return 0, 0, err
	}
	return s.Progress.Index, s.Progress.Term, nil
}
