package engine

import (
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// ErasedAt changes whenever events are erased. A caller that keeps records notes it before it
// reads them. If it has changed since, they must pass [Engine.UpdateErased].
func (e *Engine) ErasedAt() firn.Position { return e.store.State().ErasedAt }

// UpdateErased gives an event its current bytes, if it was erased since it was read.
func (e *Engine) UpdateErased(r *record.Stored) error {
	if r.Bytes == nil || !e.store.State().Erased.Has(r.Position) {
		return nil
	}
	if err := e.store.Enter(); err != nil {
		return err
	}
	defer e.store.Leave()
	stored, err := e.store.CurrentRecord(context.Background(), r.Stream, r.Position, r.Bytes)
	if err == nil {
		r.Bytes = stored
	}
	return pebbledb.WrapDamage(err)
}

// updateErased is UpdateErased for a batch, between Enter and Leave.
func (e *Engine) updateErased(ctx context.Context, events []lookup.Event) (err error) {
	s := e.store.State()
	all := s.Erased
	var l *lookup.Reader // made after s, so it sees all these erasures
	for i := 0; len(all) > 0 && i < len(events) && err == nil; i++ {
		found := &events[i]
		if found.Stored == nil || !all.Has(found.Node.Position) {
			continue
		}
		if l == nil {
			l = e.store.NewReader(ctx, s)
			defer l.Close()
		}
		if found.Stored, err = erased.Current(l, s.LayerAt(found.Node.Position), found.Stream, found.Stored); err == nil {
			found.Node, found.Client, err = record.ParseNode(found.Stream, found.Stored)
		}
	}
	return err
}

// ErasedIn returns the position at which events of a stream were last erased, or 0.
func (e *Engine) ErasedIn(stream string) (firn.Position, error) {
	life, err := e.newestLife(stream)
	return life.Erased, err
}

// ErasedWhole reports whether a stream has been erased as a whole. Its events may not be replaced yet.
func (e *Engine) ErasedWhole(stream string) (bool, error) {
	life, err := e.newestLife(stream)
	// Only such an erasure is recorded directly before a tombstone, or after it.
	return life.Tombstoned > 0 && life.Erased > 0 && life.Erased+1 >= life.Tombstoned, err
}

// RecordsWithHidden is like Records, for a query of all streams. It leaves out only what a
// scavenge has made gone.
func (e *Engine) RecordsWithHidden(ctx context.Context, q firn.Query) iter.Seq2[record.Stored, error] {
	return checkedRecords(func(visit visitor) error { return e.read(ctx, &q, time.Time{}, alsoHidden, visit) })
}
