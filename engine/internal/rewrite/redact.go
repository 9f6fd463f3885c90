package rewrite

import (
	"bytes"
	"context"
	"slices"
	"sort"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/planted"
)

// redact moves the replacements of erased events into their sealed layers, and rewrites the files
// of these layers. The replacements are removed last, so after an interruption the next call knows
// what is left to do.
func (rw *Rewriter) redact(ctx context.Context, scope *purgeScope) error {
	s := rw.State()
	var layers []*keys.Layer
	err := rw.WhileOpen(func() error {
		return erased.Each(rw.DB, 1, s.Tail.First-1, func(r erased.Replacement) error {
			if n := len(layers); n == 0 || layers[n-1].Last < r.Node.Position {
				layers = append(layers, &s.Sealed[s.LayerAt(r.Node.Position)])
			}
			return nil
		})
	})
	if err != nil || len(layers) == 0 {
		return err
	}
	dropped := sort.Search(len(layers), func(i int) bool { return layers[i].Number >= rw.Dropped() })
	if err := rw.redactDropped(ctx, layers[:dropped], scope); err != nil {
		return err
	}
	for some := range slices.Chunk(layers[dropped:], compactLayers) {
		if err := rw.redactLayers(ctx, some, scope); err != nil {
			return err
		}
	}
	return nil
}

func (rw *Rewriter) redactLayers(ctx context.Context, layers []*keys.Layer, scope *purgeScope) error {
	var moved [][]byte
	for _, layer := range layers {
		if err := rw.Interrupted(ctx); err != nil {
			return err
		}
		err := rw.changeLayer(ctx, layer, func(c *change) error {
			c.scope = scope
			replacements, err := redactLayer(c)
			moved = append(moved, replacements...)
			return err
		})
		if err != nil {
			return err
		}
	}
	for _, layer := range layers {
		lower, upper := layerRange(keys.PrefixEvent, layer.Number, layer.Number)
		if err := rw.compact(ctx, lower, upper); err != nil {
			return err
		}
	}
	return rw.forgetReplacements(ctx, moved)
}

// forgetReplacements removes the replacements whose records are in their layers.
func (rw *Rewriter) forgetReplacements(ctx context.Context, moved [][]byte) error {
	if err := rw.forgetReasons(ctx); err != nil {
		return err
	}
	return rw.WhileOpen(func() error {
		b := rw.DB.NewBatch()
		defer b.Close()
		for _, key := range slices.DeleteFunc(moved, rw.objectLacks) {
			if err := b.Delete(key); err != nil {
				return err
			}
		}
		return rw.Commit(b)
	})
}

// objectLacks reports whether this node reads, or will read, an object without a replacement.
func (rw *Rewriter) objectLacks(key []byte) bool {
	s := rw.State()
	event, step := erased.ParseKey(key)
	layer := s.LayerAt(event)
	archived := layer < max(s.Archive.Layers, rw.Dropped())
	return archived && s.Archive.Objects[layer].Through < step && !planted.Is(planted.ReplacementForgotten)
}

// redactLayer is the edit that puts the newest replacements into a local layer. It returns the keys
// of all replacements. Making it again changes nothing, so it may be interrupted at any time.
func redactLayer(c *change) (moved [][]byte, err error) {
	var newest []erased.Replacement
	err = erased.Each(c.db, c.layer.First, c.layer.Last, func(r erased.Replacement) error {
		if n := len(newest); n > 0 && newest[n-1].Node.Position == r.Node.Position {
			newest = newest[:n-1]
		}
		newest, moved = append(newest, r), append(moved, r.Key())
		c.before = append(c.before, lookup.Event{Stream: r.Stream, Node: r.Node, Stored: r.Record})
		return nil
	})
	if err != nil {
		return nil, err
	}
	untraced := map[uint32]bool{} // by place: the event has no correlation id and no causation id left
	for _, r := range newest {
		d, err := record.PeekDraft(r.Record)
		if err != nil {
			return nil, err
		}
		untraced[c.place(r.Node.Position)] = len(d.CorrelationID)+len(d.CausationID) == 0
		if err := replaceRecord(c, &r); err != nil {
			return nil, err
		}
	}
	if !c.scope.whole { // otherwise an interrupted purge may have taken ids out
		c.idIndex = restampIDIndex
	}
	return moved, c.deleteIDs(func(e keys.IDEntry) bool {
		traces := e.Kind() == keys.IDCorrelation || e.Kind() == keys.IDCausation
		lost := traces && untraced[e.Place()]
		if lost {
			c.idIndex = rebuildIDIndex
		}
		return lost
	})
}

func replaceRecord(c *change, r *erased.Replacement) error {
	key := keys.AppendEventKey(nil, c.layer.Number, r.Stream, uint64(r.Node.Revision))
	stored, err := pebbledb.Get(c.db, key)
	if err != nil || stored == nil { // a sweep has removed it
		return err
	}
	c.after = append(c.after, lookup.Event{Stream: r.Stream, Node: r.Node, Stored: r.Record})
	if bytes.Equal(stored, r.Record) {
		return nil
	}
	n, _, err := record.ParseNode(r.Stream, stored)
	if err != nil {
		return err
	}
	if n.Position != r.Node.Position {
		return firn.Errorf(firn.ErrDamaged, "the replacement for position %d belongs to the event at position %d; restore this node from another replica or a backup", r.Node.Position, n.Position)
	}
	c.before = append(c.before, lookup.Event{Stream: r.Stream, Node: n, Stored: stored})
	c.digests[c.place(n.Position)] = r.Node.Digest
	c.growth += int64(len(r.Record) - len(stored))
	return c.set(key, r.Record)
}
