package rewrite

import (
	"context"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// Of a dropped layer a node keeps hashes: those of ids, the digest, and the terms of the tag index.
// Pruning takes those of removed and erased events out by position, without the bucket.

// pruneLayers is the number of layers for which the index of tags is read once. Each takes a byte
// of memory for each of its events.
const pruneLayers = 1024

// pruneSwept prunes the layers in which markRemoved has noted something.
func (rw *Rewriter) pruneSwept(ctx context.Context) error {
	var unpruned []*keys.Layer
	sealed := rw.State().Sealed
	err := rw.WhileOpen(func() error {
		return archive.EachOutline(rw.DB, func(layer uint32, o keys.Outline) error {
			if o.Unpruned {
				unpruned = append(unpruned, &sealed[layer])
			}
			return nil
		})
	})
	if err != nil {
		return err
	}
	for some := range slices.Chunk(unpruned, pruneLayers) {
		if err := rw.prune(ctx, some, nil, nil); err != nil {
			return err
		}
		for _, layer := range some {
			if err := rw.changeLayer(ctx, layer, markPruned); err != nil {
				return err
			}
		}
	}
	return nil
}

// redactDropped is redact for dropped layers. A replacement stays until the layer's object has it.
func (rw *Rewriter) redactDropped(ctx context.Context, dropped []*keys.Layer, scope *purgeScope) error {
	for some := range slices.Chunk(dropped, pruneLayers) {
		var all [][]byte
		newest := map[firn.Position]lookup.Event{}
		err := rw.WhileOpen(func() error {
			return erased.Each(rw.DB, some[0].First, some[len(some)-1].Last, func(r erased.Replacement) error {
				all, newest[r.Node.Position] = append(all, r.Key()), lookup.Event{Stream: r.Stream, Node: r.Node, Stored: r.Record}
				return nil
			})
		})
		if err != nil {
			return err
		}
		if err := rw.prune(ctx, some, newest, scope); err != nil {
			return err
		}
		if err := rw.redactLocalEvents(ctx, newest); err != nil {
			return err
		}
		if err := rw.forgetReplacements(ctx, all); err != nil {
			return err
		}
	}
	return nil
}

// redactLocalEvents replaces those events of dropped layers that a node keeps, such as stream metadata,
// and rewrites their files.
func (rw *Rewriter) redactLocalEvents(ctx context.Context, replaced map[firn.Position]lookup.Event) error {
	s, byLayer := rw.State(), map[uint32][]lookup.Event{}
	for p, e := range replaced {
		if keys.StaysLocal(e.Stream) {
			byLayer[s.LayerAt(p)] = append(byLayer[s.LayerAt(p)], e)
		}
	}
	for _, layer := range slices.Sorted(maps.Keys(byLayer)) {
		err := rw.changeLayer(ctx, &s.Sealed[layer], func(c *change) error {
			c.idIndex = keepIDIndex // prune has changed the ids and the digest
			for _, e := range byLayer[layer] {
				if err := c.set(keys.AppendEventKey(nil, layer, e.Stream, uint64(e.Node.Revision)), e.Stored); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
		lower, upper := layerRange(keys.PrefixEvent, layer, layer)
		if err := rw.compact(ctx, lower, upper); err != nil {
			return err
		}
	}
	return nil
}

// prune removes the hashes that removed and erased events have lost. Their terms are not known, so it
// then reads the whole tag index, once for all layers.
func (rw *Rewriter) prune(ctx context.Context, dropped []*keys.Layer, replaced map[firn.Position]lookup.Event, scope *purgeScope) error {
	s, removed := rw.State(), map[uint32][]bool{}
	for _, layer := range dropped {
		err := rw.changeLayer(ctx, layer, func(c *change) (err error) {
			c.scope = scope
			removed[layer.Number], err = pruneLayer(c, replaced)
			return err
		})
		if err != nil {
			return err
		}
	}
	isRemoved := func(p firn.Position) bool {
		layer, sealed := layers.Find(s.Sealed, p)
		return sealed && removed[layer.Number] != nil && removed[layer.Number][p-layer.First]
	}
	pruning, err := rw.TagIndex.Prune(s, isRemoved, slices.Collect(maps.Values(replaced)))
	for err == nil && pruning.More() {
		if err := rw.Interrupted(ctx); err != nil {
			return err
		}
		err = rw.WhileOpen(func() error { return pruning.Step(scope.addKeysOf) })
	}
	return err
}

// pruneLayer prunes the ids and the digest, and returns which places are removed.
func pruneLayer(c *change, replaced map[firn.Position]lookup.Event) (removed []bool, err error) {
	layer := c.layer
	removed = make([]bool, layer.Count())
	err = archive.EachRun(c.db, layer.Number, func(_ string, run *keys.OutlinedRun) error {
		for _, place := range run.Places[:run.Removed] {
			removed[min(int(place), len(removed)-1)] = true
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	err = c.deleteIDs(func(id keys.IDEntry) bool {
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
	return removed, c.setDigest(layerDigest{}, 0) // without the events, no new one can be computed
}

func markPruned(c *change) error {
	c.idIndex = keepIDIndex // only the outline changes
	outline, _, err := archive.ReadOutline(c.db, c.layer.Number)
	if err != nil {
		return err
	}
	outline.Unpruned = false
	return c.set(keys.OutlineKey(c.layer.Number, keys.OutlineOfLayer), outline.Append(nil))
}
