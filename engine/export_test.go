//go:build integration

package engine

import (
	"io"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/internal/image"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// DB lets tests plant damage. It has all events, and those that are sealed are read through it
// from now on.
func (e *Engine) DB() pebbledb.DB {
	if err := e.store.Writer.SaveAll(); err != nil {
		panic(err)
	}
	for _, s := range e.store.State().Sealed {
		e.store.Direct.Suspend(s.Number)
	}
	return e.store.DB
}

// FlushPebble flushes without telling the engine, as Pebble does when its memory is full.
func (e *Engine) FlushPebble() error { return e.store.DB.Flush() }

// HoldSaving keeps all new events in memory until the test ends.
func (e *Engine) HoldSaving(t testing.TB) {
	release, err := e.store.Writer.Hold("")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(release)
}

// ForgetStates empties what apply keeps in memory of streams, as if as many
// others had been used since.
func (e *Engine) ForgetStates() {
	e.applier.ResetCaches(0)
}

// SearchSteps returns the work of all searches for conditions outside Apply.
func (e *Engine) SearchSteps() uint64 { return e.clearer.Steps() }

// LayerPermits returns how many layers followers hold beside the cache.
func (e *Engine) LayerPermits() int { return len(e.layerPermits) }

// WriteUnchecked is image.Write of a node that does not look at what it sends.
func WriteUnchecked(fs vfs.FS, dir string, info image.Info, w io.Writer) error {
	return image.Write(fs, dir, info, image.Options{Unchecked: true}, w)
}

// Cached reports whether a layer is in the cache.
func (e *Engine) Cached(layer uint32) bool { return e.store.Cache.Peek(layer) != nil }

// ForgetLayers empties the cache of layers.
func (e *Engine) ForgetLayers() {
	for _, s := range e.store.State().Sealed {
		e.store.Cache.Forget(s.Number)
	}
}

// LayerPage is Layer with answers of another length.
func (e *Engine) LayerPage(question []byte, most int) ([]byte, error) {
	return e.layerPage(question, most)
}

// ImageWaiting returns the info of the image that the next Open will put in place.
var ImageWaiting = image.Waiting

// CommitBeside commits a key as a background task does.
func (e *Engine) CommitBeside(key []byte) error {
	b := e.store.DB.NewBatch()
	if err := b.Set(key, nil); err != nil {
		return err
	}
	return e.store.Commit(b)
}

// UnpackedStates returns the number of streams whose states the last batch had in memory at its end.
func (e *Engine) UnpackedStates() int { return e.applier.UnpackedStates() }

// AwaitTableStats waits until Pebble has read what it wants to know of new tables.
func (e *Engine) AwaitTableStats() {
	for e.store.DB.Metrics().ReadsTableStats {
		time.Sleep(time.Millisecond)
	}
}

// WastedSteps returns the number of steps in which reads of many streams have found nothing.
func (e *Engine) WastedSteps() uint64 { return e.wastedSteps.Load() }
