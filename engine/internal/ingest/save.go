package ingest

import (
	"context"
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// SaveSealed returns when Pebble has every layer that was sealed before the call.
func (w *Writer) SaveSealed() error {
	unsaved := w.Unsaved()
	if len(unsaved) == 0 {
		return nil
	}
	return w.saveUpTo(unsaved[len(unsaved)-1])
}

// SaveAll returns when Pebble has every event that was committed before the call.
func (w *Writer) SaveAll() error { return w.saveUpTo(w.newest()) }

// saveUpTo saves the events of last, which may be nil, and all before them. An error
// stops the store.
func (w *Writer) saveUpTo(last *layers.View) error {
	if last == nil {
		return nil
	}
	if err := w.wait(w.saving); err != nil {
		return err
	}
	err := w.failure.Guard(func() error {
		defer w.saving.release()
		if err := w.failure.Err(); err != nil {
			return err
		}
		err := w.saveSealed(last.Layer)
		if err == nil && w.saved < last.End() {
			err = w.saveOpen(last)
		}
		return err
	})
	if err != nil { // also a panic of Pebble
		w.failure.Set(fmt.Errorf("engine: writing the events up to position %d: %w", last.End()-1, pebbledb.WrapDamage(err)))
	}
	return w.failure.Err()
}

// saveSealed saves the sealed layers up to a number.
func (w *Writer) saveSealed(last uint32) error {
	views := w.Unsaved()
	for len(views) > 0 && views[len(views)-1].Layer > last {
		views = views[:len(views)-1]
	}
	if len(views) == 0 {
		return nil
	}
	if err := w.save(views, views[0].First, w.saved > views[0].First); err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	rest := append([]*layers.View(nil), w.Unsaved()[len(views):]...) // a copy, which frees the others
	w.unsaved.Store(&rest)
	w.announceRoom()
	return nil
}

// saveOpen saves the new events of the open layer.
func (w *Writer) saveOpen(open *layers.View) error {
	err := w.save([]*layers.View{open}, w.saved, false)
	if pebbledb.IsCorruption(err) { // in an earlier table of this layer, whose events are all in memory
		err = w.save([]*layers.View{open}, open.First, true)
	}
	return err
}

// save adds the events of consecutive layers from a position on to Pebble, in one atomic
// step. With replace, this step also drops what Pebble has of these layers and later ones.
func (w *Writer) save(views []*layers.View, from firn.Position, replace bool) error {
	var paths []string
	for _, v := range views {
		if v.End() == from {
			continue
		}
		path, err := w.writeTable(v, max(from, v.First))
		if err != nil {
			return err
		}
		paths = append(paths, path)
	}
	if err := w.wait(w.ingesting); err != nil {
		return err
	}
	defer w.ingesting.release()
	var overlappedMemTable bool
	var err error
	if replace {
		span := pebbledb.KeyRange{Start: keys.AppendLayerKey(nil, keys.PrefixEvent, views[0].Layer), End: []byte{keys.PrefixEvent + 1}}
		overlappedMemTable, err = w.db.IngestAndExcise(context.Background(), paths, span)
	} else {
		overlappedMemTable, err = w.db.Ingest(context.Background(), paths)
	}
	if err != nil {
		return err
	}
	if overlappedMemTable { // rule 4
		return errors.New("a batch has changed events of a layer that was not saved yet")
	}
	w.saved = views[len(views)-1].End()
	return nil
}
