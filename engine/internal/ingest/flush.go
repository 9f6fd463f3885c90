package ingest

import (
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// flush is Pebble's current flush. There is one at a time.
type flush struct {
	running   bool
	memTables int
	needs     *layers.View // the open layer when it began; nil: these events are saved
	backlog   int          // bytes that went to the memtable since
}

// Hooks returns the hooks with which Pebble must be opened.
func (w *Writer) Hooks() pebbledb.Hooks {
	return pebbledb.Hooks{Begin: w.flushBegins, BeforeWrite: w.beforeFlushWrites, End: w.flushEnds, Checkpoint: w.checkpointBegins}
}

func (w *Writer) flushBegins(memTables int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	// Replacing tables cancels a flush, and Pebble starts it again. With the same memtables
	// it needs no further events. Saving those could cancel it again and again.
	if !w.flush.running || w.flush.memTables != memTables {
		w.flush.running, w.flush.memTables, w.flush.needs = true, memTables, w.open
	}
}

func (w *Writer) beforeFlushWrites() error {
	w.mu.Lock()
	needs := w.flush.needs
	w.mu.Unlock()
	if err := w.saveUpTo(needs); err != nil {
		<-w.closed // the store has failed, and Pebble would retry at once and forever
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.flush.needs = nil
	return nil
}

func (w *Writer) flushEnds(cancelled bool) {
	if cancelled {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.flush = flush{}
	w.announceRoom()
}

const (
	layerBytesMax   = 144 << 20 // of the open and the unsaved layers together
	backlogBytesMax = pebbledb.MemTableBytes / 2
	keyOverhead     = 64 // about what a key takes in a memtable besides its bytes
)

// WaitForRoom is called before a batch is committed. It waits while too much is in memory
// because the disk does not keep up.
func (w *Writer) WaitForRoom(b pebbledb.Batch) error {
	for {
		room := w.reserve(b.Len() + int(b.Count())*keyOverhead)
		if room == nil {
			return nil
		}
		if err := w.wait(room); err != nil {
			return err
		}
	}
}

// reserve returns nil if there is room, or else a channel to wait for.
func (w *Writer) reserve(bytes int) <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	unsaved, total := w.Unsaved(), 0
	if w.open != nil {
		total = w.open.Bytes
	}
	for _, v := range unsaved {
		total += v.Bytes
	}
	if len(unsaved) > 0 && total > layerBytesMax || w.flush.backlog > backlogBytesMax {
		return w.room
	}
	if w.flush.running {
		w.flush.backlog += bytes
	}
	return nil
}

// announceRoom wakes WaitForRoom. The caller holds mu.
func (w *Writer) announceRoom() {
	close(w.room)
	w.room = make(chan struct{})
}
