package ingest

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Writer saves the events of one store. It is safe for concurrent use.
type Writer struct {
	// Set by New and Start, then only read.
	fs      vfs.FS
	dir     string // for tables that are being written
	failure *pebbledb.Failure
	db      pebbledb.DB
	wake    chan struct{} // a layer was sealed
	closed  chan struct{}

	// Taken in this order.
	applying  lock // held by Commit and by Pause
	saving    lock // held while events are saved, and by Hold
	ingesting lock // held by Commit and Exclusively, and while Pebble ingests

	held  atomic.Pointer[hold] // the last call of Hold
	saved firn.Position        // guarded by saving: Pebble has the events before this position

	mu      sync.Mutex                     // never held during a call of Pebble
	unsaved atomic.Pointer[[]*layers.View] // sealed layers, oldest first; replaced under mu
	open    *layers.View                   // as of the newest batch; nil until Start
	flush   flush
	room    chan struct{} // closed and replaced when memory is freed
}

// New returns a writer that does nothing until Start. It owns the directory dir.
func New(fs vfs.FS, dir string, failure *pebbledb.Failure) *Writer {
	w := &Writer{
		fs: fs, dir: dir, failure: failure,
		wake: make(chan struct{}, 1), closed: make(chan struct{}), room: make(chan struct{}),
		applying: newLock(), saving: newLock(), ingesting: newLock(),
	}
	w.unsaved.Store(new([]*layers.View))
	return w
}

// Start begins the work on a store whose open layer was just read. ahead says that the
// store has events after those of open. They are removed, because after a recovery other
// events may get their positions.
func (w *Writer) Start(db pebbledb.DB, open *layers.View, ahead bool) error {
	w.db, w.saved = db, open.End()
	if err := w.fs.RemoveAll(w.dir); err != nil {
		return err
	}
	if err := w.fs.MkdirAll(w.dir, 0o755); err != nil {
		return err
	}
	if ahead {
		if err := w.save([]*layers.View{open}, open.First, true); err != nil {
			return err
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.open = open
	go w.run()
	return nil
}

func (w *Writer) run() {
	for w.wait(w.wake) == nil {
		if w.SaveSealed() != nil {
			return // the store is closed, or has failed and reports why
		}
	}
}

// Close waits until nothing is being saved. Afterwards Pebble may be closed.
func (w *Writer) Close() {
	close(w.closed)
	<-w.saving
}

// Unsaved returns the sealed layers that must be read from memory.
func (w *Writer) Unsaved() []*layers.View { return *w.unsaved.Load() }

// Commit takes over the events of a batch, and calls commit, which gives the batch to
// Pebble. sealed are the layers that the batch seals, and open is the open one after it.
func (w *Writer) Commit(sealed []*layers.Tail, open *layers.View, commit func() error) error {
	if err := w.wait(w.applying); err != nil {
		return err
	}
	defer w.applying.release()
	// In Pebble, a commit would wait for an ingestion too, but forever if the disk fails.
	if err := w.wait(w.ingesting); err != nil {
		return err
	}
	defer w.ingesting.release()
	w.mu.Lock()
	w.open = open // before the commit, after which a flush may begin at once
	if len(sealed) > 0 {
		unsaved := slices.Clone(w.Unsaved())
		for _, t := range sealed {
			unsaved = append(unsaved, t.Snapshot())
		}
		w.unsaved.Store(&unsaved)
		select {
		case w.wake <- struct{}{}:
		default:
		}
	}
	w.mu.Unlock()
	return commit()
}

// Exclusively calls write while no batch is committed and no table is ingested. Every write
// of a background task needs it: in Pebble it would wait forever for an ingestion that fails.
func (w *Writer) Exclusively(write func() error) error {
	if err := w.wait(w.ingesting); err != nil {
		return err
	}
	defer w.ingesting.release()
	return write()
}

// Pause makes Commit wait until resume is called. It calls catchUp so that the last call
// has seen every batch: first without the pause, to keep the pause short.
func (w *Writer) Pause(catchUp func() error) (resume func(), err error) {
	if err := w.wait(w.applying); err != nil {
		return nil, err
	}
	before := w.newest()
	w.applying.release()
	if err := catchUp(); err != nil {
		return nil, err
	}
	if err := w.wait(w.applying); err != nil {
		return nil, err
	}
	if w.newest() != before {
		if err := catchUp(); err != nil {
			w.applying.release()
			return nil, err
		}
	}
	return w.applying.release, nil
}

// Hold keeps events from being saved, and so batches from being flushed, until release is
// called or a checkpoint in dir has chosen its tables. Without hard links, the rest of a
// checkpoint copies the whole store.
func (w *Writer) Hold(dir string) (release func(), err error) {
	if err := w.wait(w.saving); err != nil {
		return nil, err
	}
	h := &hold{dir: dir, release: sync.OnceFunc(w.saving.release)}
	w.held.Store(h)
	return h.release, nil
}

type hold struct {
	dir     string
	release func()
}

func (w *Writer) checkpointBegins(dir string) {
	if h := w.held.Load(); h != nil && h.dir == dir {
		h.release()
	}
}

func (w *Writer) newest() *layers.View {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.open
}

// lock is a mutex that is taken with [Writer.wait]. After a disk error its holder may
// never return from Pebble.
type lock chan struct{}

func newLock() lock {
	l := make(lock, 1)
	l.release()
	return l
}

func (l lock) release() { l <- struct{}{} }

// wait receives from c, unless the store fails or is closed first.
func (w *Writer) wait(c <-chan struct{}) error {
	select {
	case <-c:
		return nil
	default:
	}
	select {
	case <-c:
		return nil
	case <-w.failure.Done():
		return w.failure.Err()
	case <-w.closed:
		return firn.Errorf(firn.ErrUnavailable, "the store is closed")
	}
}
