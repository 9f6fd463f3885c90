package rewrite

import (
	"context"

	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/planted"
)

// A layer counts as dropped exactly while it has an outline. The outline is durable before the
// layer's keys are removed, and they are back before it is removed. So a crash can only leave keys
// of the newest dropped layer, which nobody reads and the next move removes.

// movedFile is the table that a move ingests, in the engine's directory.
const movedFile = "moved.sst"

// MoveLayers drops the layers that are archived, and brings back those that were released.
func (rw *Rewriter) MoveLayers(ctx context.Context) error {
	if rw.ReadOnly || rw.State().Archive.Boundary == 0 {
		return nil
	}
	from := rw.Dropped()
	for moved := true; moved; {
		err := rw.Interrupted(ctx)
		if err != nil {
			return err
		}
		if moved, err = rw.moveLayer(ctx); err != nil {
			return pebbledb.WrapDamage(err)
		}
	}
	return rw.compactMoved(ctx, from, rw.Dropped())
}

func (rw *Rewriter) moveLayer(ctx context.Context) (moved bool, err error) {
	done := rw.dropComplete.Load() && rw.Dropped() == rw.State().Archive.Layers
	if done || !rw.tryLockLayers() {
		return false, nil
	}
	defer rw.unlockLayers()
	s, dropped := rw.State(), rw.Dropped()
	switch {
	case dropped > s.Archive.Layers:
		return true, rw.bringBack(ctx, s.Archive.Layers, &s.Sealed[dropped-1])
	case !rw.dropComplete.Load():
		return true, rw.completeDrop(ctx)
	case dropped < s.Archive.Layers && rw.TagIndex.Covers(s, &s.Sealed[dropped]):
		if err := rw.changeLayer(ctx, &s.Sealed[dropped], drop); err != nil {
			return false, err
		}
		rw.dropComplete.Store(false)
		return true, nil
	}
	return false, nil
}

// drop is the edit that writes a layer's outline. From then on the layer is read from its object.
func drop(c *change) error {
	c.move = toBucket
	outline, err := archive.OutlineOf(c.db, c.layer, func(_, _ []byte, _ string, _ *record.Node, _ []byte) error { return nil })
	if err != nil {
		return err
	}
	if err := outline.Write(c.set); err != nil {
		return err
	}
	c.idIndex = keepIDIndex // only the window looks for these ids
	return c.deleteIDs(func(id keys.IDEntry) bool { return id.Kind() == keys.IDInStream })
}

// completeDrop removes the keys of the newest dropped layer, except for the events that stay local.
func (rw *Rewriter) completeDrop(ctx context.Context) error {
	dropped := rw.Dropped()
	if dropped == 0 || rw.dropComplete.Load() {
		rw.dropComplete.Store(true)
		return nil
	}
	if !planted.Is(planted.DroppedBeforeFlush) {
		if err := rw.WhileOpen(rw.Flush); err != nil {
			return err
		}
	}
	layer := &rw.State().Sealed[dropped-1]
	fill := func(table pebbledb.TableWriter) error {
		return rw.WhileOpen(func() error { return copyLocalEvents(rw.DB, layer, table) })
	}
	err := rw.replaceEvents(ctx, layer, rw.FS.PathJoin(rw.Dir, movedFile), fill, func(c *change) error {
		c.idIndex = keepIDIndex // ids and digest stay
		return c.deleteAll(keys.PrefixChunk, keys.PrefixRemoved)
	})
	rw.dropComplete.Store(err == nil)
	return err
}

// copyLocalEvents copies the events that a node keeps of a dropped layer.
func copyLocalEvents(db pebbledb.Reader, layer *keys.Layer, table pebbledb.TableWriter) error {
	system := append(keys.AppendLayerKey(nil, keys.PrefixEvent, layer.Number), '$')
	return pebbledb.Each(db, system, keys.PrefixEnd(system), func(key, stored []byte) error {
		if _, stream, _, _ := keys.ParseEventKey(key); !keys.StaysLocal(string(stream)) {
			return nil
		}
		return table.Set(key, stored)
	})
}

// compactMoved gives back the space of the small keys that moves have removed.
func (rw *Rewriter) compactMoved(ctx context.Context, from, to uint32) error {
	if from > to {
		lower, upper := layerRange(keys.PrefixOutline, to, from-1)
		if err := rw.Archive.CleanCache(); err != nil {
			return err
		}
		return rw.compact(ctx, lower, upper)
	}
	for _, prefix := range []byte{keys.PrefixIDs, keys.PrefixChunk} {
		if from == to {
			break
		}
		lower, upper := layerRange(prefix, from, to-1)
		if err := rw.compact(ctx, lower, upper); err != nil {
			return err
		}
	}
	return nil
}
