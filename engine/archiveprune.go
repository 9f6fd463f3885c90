package engine

import (
	"cmp"
	"context"
	"crypto/sha256"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/removal"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/planted"
)

// Of a dropped layer a node has hashes in c, l and t. A sweep and a purge take those of removed
// and erased events out by position, without the bucket.

// outline notes in the outline of a dropped layer what is gone, and returns about the size of
// these records.
func (w *sweep) outline(ctx context.Context, l *lookup.Reader, layer *keys.Layer) (bytes uint64, err error) {
	events, err := w.engine.markRemoved(ctx, layer, w.dry, func(stream string) (uint64, error) { return w.gone(l, stream) })
	bytes = events * (layer.Bytes / uint64(layer.Count()))
	w.done.Events, w.done.Bytes = w.done.Events+events, w.done.Bytes+bytes
	return bytes, err
}

// markRemoved notes in an outline that each stream's events below a revision are removed, and
// returns how many were not before. The layer must then be pruned.
func (e *Engine) markRemoved(ctx context.Context, layer *keys.Layer, dry bool, end func(stream string) (uint64, error)) (events uint64, err error) {
	b := e.db.NewBatch()
	defer b.Close()
	outline := keys.Outline{Unpruned: true}
	err = archive.EachRun(e.db, layer.Number, func(stream string, run *keys.OutlinedRun) error {
		before := run.Removed
		if keys.Removable(stream) && before < len(run.Places) {
			kept, err := end(stream)
			if err := cmp.Or(err, e.interrupted(ctx)); err != nil {
				return err
			}
			run.Removed = max(before, int(min(max(kept, run.First), run.End())-run.First))
		}
		if outline.Removed += uint32(run.Removed); run.Removed == before {
			return nil
		}
		events += uint64(run.Removed - before)
		return b.Set(keys.RunKey(layer.Number, stream), run.Append(nil), nil)
	})
	if err != nil || dry || events == 0 {
		return events, err
	}
	if err := b.Set(keys.OutlineKey(layer.Number, keys.OutlineOfLayer), outline.Append(nil), nil); err != nil {
		return events, err
	}
	return events, e.commitBeside(b)
}

// estimateOutline is estimate for a dropped layer.
func (w *sweep) estimateOutline(l *lookup.Reader, g *gain) error {
	stride, seen := max(1, uint64(g.layer.Count()/layerSamples)), uint64(0)
	err := archive.EachRun(w.engine.db, g.layer.Number, func(stream string, run *keys.OutlinedRun) error {
		from := seen
		if seen += uint64(len(run.Places)); from/stride == seen/stride || !keys.Removable(stream) {
			return nil
		}
		end, err := w.gone(l, stream)
		if unswept := run.First + uint64(run.Removed); end > unswept {
			g.events += (seen/stride - from/stride) * stride * (min(end, run.End()) - unswept) / uint64(len(run.Places))
		}
		return err
	})
	g.bytes = g.events * (g.layer.Bytes / uint64(g.layer.Count()))
	return err
}

// pruneLayers is the number of layers for which the index of tags is read once. Each takes a byte
// of memory for each of its events.
const pruneLayers = 1024

// pruneSwept prunes the layers in which markRemoved has noted something.
func (e *Engine) pruneSwept(ctx context.Context) error {
	var unpruned []*keys.Layer
	sealed := e.published.Load().Sealed
	err := e.whileOpen(func() error {
		return archive.EachOutline(e.db, func(layer uint32, o keys.Outline) error {
			if o.Unpruned {
				unpruned = append(unpruned, &sealed[layer])
			}
			return nil
		})
	})
	for some := range slices.Chunk(unpruned, pruneLayers) {
		if err == nil {
			err = e.prune(ctx, some, nil, &purgeScope{whole: true})
		}
		if err == nil {
			err = e.whileOpen(func() error { return e.notePruned(some) })
		}
	}
	return err
}

// cleanDropped is clean for dropped layers. A replacement stays until the layer's object has it.
func (e *Engine) cleanDropped(ctx context.Context, dropped []*keys.Layer, scope *purgeScope) error {
	for some := range slices.Chunk(dropped, pruneLayers) {
		var all [][]byte
		newest := map[firn.Position]lookup.Event{}
		err := e.whileOpen(func() error {
			return erased.Each(e.db, some[0].First, some[len(some)-1].Last, func(r erased.Replacement) error {
				all, newest[r.Node.Position] = append(all, r.Key()), lookup.Event{Stream: r.Stream, Node: r.Node, Stored: r.Record}
				return nil
			})
		})
		if err == nil {
			err = e.prune(ctx, some, newest, scope)
		}
		if err == nil {
			err = e.forgetReplacements(ctx, all)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// objectLacks reports whether this node reads, or will read, an object without the replacement of an x key.
func (e *Engine) objectLacks(key []byte) bool {
	s := e.published.Load()
	event, step := erased.ParseKey(key)
	layer := layerAt(s, event)
	return layer < max(s.Archive.Layers, e.dropped()) && s.Archive.Objects[layer].Through < step && !planted.Is(planted.ReplacementForgotten)
}

// prune takes the hashes that removed and erased events have lost out of c, l and t.
func (e *Engine) prune(ctx context.Context, dropped []*keys.Layer, replaced map[firn.Position]lookup.Event, scope *purgeScope) error {
	s, removed := e.published.Load(), map[uint32][]bool{}
	for _, layer := range dropped {
		err := e.whileOpen(func() (err error) {
			removed[layer.Number], err = e.pruneLayer(layer, replaced, scope)
			return err
		})
		if err != nil {
			return err
		}
		if err := e.idIndex.Forget(ctx, layer.Number); err != nil {
			return err
		}
	}
	isRemoved := func(p firn.Position) bool {
		layer, sealed := layers.Find(s.Sealed, p)
		return sealed && removed[layer.Number] != nil && removed[layer.Number][p-layer.First]
	}
	pruning, err := e.tagIndex.Prune(s, isRemoved, slices.Collect(maps.Values(replaced)))
	for err == nil && pruning.More() {
		if err := e.interrupted(ctx); err != nil {
			return err
		}
		err = e.whileOpen(func() error { return pruning.Step(scope.addKeysOf) })
	}
	return err
}

// pruneLayer prunes c and l, and returns which places are removed.
func (e *Engine) pruneLayer(layer *keys.Layer, replaced map[firn.Position]lookup.Event, scope *purgeScope) (removed []bool, err error) {
	e.rewriting.Lock()
	defer e.rewriting.Unlock()
	removed = make([]bool, layer.Count())
	err = archive.EachRun(e.db, layer.Number, func(_ string, run *keys.OutlinedRun) error {
		for _, place := range run.Places[:run.Removed] {
			removed[min(int(place), len(removed)-1)] = true
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	b := e.db.NewBatch()
	defer b.Close()
	err = removal.DeleteIDs(e.db, b, layer, func(id keys.IDEntry) bool {
		event, isErased := replaced[layer.First+firn.Position(id.Place())]
		if !isErased || id.Kind() == keys.IDAlone || removed[id.Place()] {
			return removed[id.Place()]
		}
		d, _ := record.PeekDraft(event.Stored) // erased.Parse has checked it
		return len(d.CorrelationID)+len(d.CausationID) == 0
	})
	if err != nil {
		return nil, err
	}
	err = removal.ChangeLayer(e.db, b, layer.Number, func(_ *keys.Layer, digest *[sha256.Size]byte) error {
		clear(digest[:])
		return nil
	})
	if err != nil {
		return nil, err
	}
	if err := scope.addKeysOf(b); err != nil {
		return nil, err
	}
	e.layers.Forget(layer.Number)
	return removed, e.commitBeside(b)
}

func (e *Engine) notePruned(dropped []*keys.Layer) error {
	b := e.db.NewBatch()
	defer b.Close()
	for _, layer := range dropped {
		o, _, err := archive.ReadOutline(e.db, layer.Number)
		if err != nil {
			return err
		}
		o.Unpruned = false
		if err := b.Set(keys.OutlineKey(layer.Number, keys.OutlineOfLayer), o.Append(nil), nil); err != nil {
			return err
		}
	}
	return e.commitBeside(b)
}
