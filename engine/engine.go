package engine

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/hashindex"
	"github.com/firndb/firn/engine/internal/ingest"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/tagindex"
)

// Engine is an open store. Only one goroutine may call Apply. All other methods
// are safe for concurrent use.
type Engine struct {
	// Set by Open, then only read.
	fs           vfs.FS
	data         string // Pebble's directory
	readOnly     bool
	knows        uint64 // the highest cluster version that this node supports
	log          *slog.Logger
	db           *pebble.DB
	store        *archive.Store     // db, with the layers that this node has dropped
	stopRequests context.CancelFunc // of store
	lock         io.Closer
	failure      *pebbledb.Failure
	writer       *ingest.Writer
	layers       *layers.Cache
	idIndex      *hashindex.Index
	tagIndex     *tagindex.Index
	tagsDue      chan struct{}
	layerPermits chan struct{} // has one element for each layer that followers hold outside the cache
	closed       chan struct{} // closed by Close

	// Used only by the goroutine that calls Apply.
	applier *applier
	broken  error // why Apply has failed

	// What readers see. It is replaced after each batch, never changed.
	published atomic.Pointer[lookup.State]
	origin    atomic.Pointer[knownOrigin]

	steps     atomic.Uint64              // see Progress
	swept     atomic.Uint64              // position of the newest scavenge whose events are all removed
	sweepLeft atomic.Uint64              // layers that the running sweep has not finished
	readers   atomic.Int32               // number of goroutines that are reading a batch of events
	batches   atomic.Uint64              // number of batches that were read
	lastChunk atomic.Pointer[keys.Chunk] // the last one that RecordAt used, because the next call is mostly for the next position

	purges     purges
	sweeping   sync.RWMutex // shared by sweeps; see tryLockLayers
	tidied     atomic.Bool  // no dropped layer has keys that removeDropped would remove
	unsearched unsearched

	rewriting sync.Mutex // held while events are removed from sealed layers, or the layers are rewritten

	// Every call that uses Pebble holds it shared; Close holds it exclusively.
	inUse    sync.RWMutex
	isClosed bool // guarded by inUse
	closing  sync.Once

	waiting sync.Mutex
	moved   chan struct{} // guarded by waiting: closed when published is replaced; nil if nobody waits
}

func (e *Engine) publish() {
	a := e.applier
	for _, t := range a.pending {
		e.layers.Add(t)
	}
	clear(a.pending)
	a.pending = a.pending[:0]
	a.schedules.Publish()
	e.store.SetObjects(a.archive.Objects)
	e.signalTagsDue(e.published.Swap(a.readerState()))
	e.waiting.Lock()
	defer e.waiting.Unlock()
	e.wake()
}

// readerState returns the store as it is after the last applied item.
func (a *applier) readerState() *lookup.State {
	return &lookup.State{
		Progress: a.progress, Identity: a.identity, Version: a.version, Settings: a.settings,
		Sealed: a.sealed[:len(a.sealed):len(a.sealed)], Tail: a.tail.Snapshot(), Unsaved: a.writer.Unsaved,
		Definitions: a.definitions, Groups: a.groups.All, Scavenges: a.scavenges, Archive: a.archive,
		Erased: a.erased, ErasedAt: a.erasedAt,
		StateHits: a.states.hits, StateMisses: a.states.miss,
	}
}

// wake wakes everybody who waits for the store to change. The caller holds
// waiting.
func (e *Engine) wake() {
	if e.moved != nil {
		close(e.moved)
		e.moved = nil
	}
}

func (e *Engine) announceClosing() {
	e.waiting.Lock()
	defer e.waiting.Unlock()
	close(e.closed)
	e.stopRequests()
	e.wake()
}

// enter begins a call that uses Pebble. Between enter and leave no call may
// wait for a consumer, so that Close never waits long.
func (e *Engine) enter() error {
	e.inUse.RLock()
	if e.isClosed {
		e.inUse.RUnlock()
		return errClosed()
	}
	return nil
}

func (e *Engine) leave() { e.inUse.RUnlock() }

func errClosed() error {
	return firn.Errorf(firn.ErrUnavailable, "the store is closed; ask another node, or this one after it has started again")
}

// Close flushes what was applied and closes the store. Current reads end with
// ErrUnavailable at their next step. If the store has failed, Close closes what
// it can and returns the reason of the failure. Pebble may then wait forever
// for unfinished work, and the directory stays locked until the process ends.
func (e *Engine) Close() error {
	e.closing.Do(e.announceClosing) // first, so that long reads end
	return e.failure.Guard(e.close)
}

func (e *Engine) close() error {
	e.inUse.Lock()
	if e.isClosed {
		e.inUse.Unlock()
		return nil
	}
	e.isClosed = true
	e.inUse.Unlock()
	e.idIndex.Close()
	err := e.flush()
	e.writer.Close()
	err = errors.Join(err, e.db.Close(), e.lock.Close())
	return cmp.Or(e.failure.Err(), err)
}

// Flush makes everything durable that was applied before the call. It returns
// the index and term of the last durable entry.
func (e *Engine) Flush() (index, term uint64, err error) {
	if err := e.enter(); err != nil {
		return 0, 0, err
	}
	defer e.leave()
	s := e.published.Load()
	if err := e.flush(); err != nil {
		return 0, 0, err
	}
	return s.Progress.Index, s.Progress.Term, nil
}

// flush writes Pebble's memory to disk, and before it the events; see package ingest.
func (e *Engine) flush() error {
	if err := e.failure.Err(); err != nil || e.readOnly {
		return err
	}
	applied, _ := e.Applied()
	return pebbledb.Flush(e.db, e.fs, e.data, applied, e.failure)
}

// Applied returns the index and term of the last applied entry, which may not
// be durable yet.
func (e *Engine) Applied() (index, term uint64) {
	s := e.published.Load()
	return s.Progress.Index, s.Progress.Term
}

// Head returns the last position that readers can see, and its time. Both are
// zero for an empty store.
func (e *Engine) Head() (firn.Position, time.Time) {
	s := e.published.Load()
	return s.Progress.Head, s.TimeOfHead()
}

// Window returns the number of positions within which a repeated append is
// recognised by its ids.
func (e *Engine) Window() uint64 { return e.published.Load().Settings.Window }

// Identity returns the store's cluster and history. Both are zero until they
// are set.
func (e *Engine) Identity() (cluster, history [16]byte) {
	s := e.published.Load()
	return s.Identity.Cluster, s.Identity.History
}

// ClusterVersion returns the version that decides which commands are allowed,
// or 0 if none is set yet.
func (e *Engine) ClusterVersion() uint64 { return e.published.Load().Version }

// Knows returns the highest cluster version that this node supports.
func (e *Engine) Knows() uint64 { return e.knows }

// interrupted returns the reason why a long read must stop, or nil.
func (e *Engine) interrupted(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-e.closed:
		return errClosed()
	default:
		return nil
	}
}
