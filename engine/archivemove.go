package engine

import (
	"cmp"
	"context"
	"errors"
	"os"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/removal"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/planted"
)

// A layer counts as dropped exactly while it has an outline. The outline is durable before the
// layer's keys are removed, and they are back before it is removed. So a crash can only leave keys
// of the newest dropped layer, which nobody reads and the next move removes.

// movedFile is the table that a move ingests, in the engine's directory.
const movedFile = "moved.sst"

// MoveLayers drops the layers that are archived, and brings back those that were released. It
// should be called about every second. It does nothing during a sweep or a purge, and drops only
// what IndexTags and ShortenTags have passed.
func (e *Engine) MoveLayers(ctx context.Context) error {
	if e.readOnly || e.published.Load().Archive.Boundary == 0 {
		return nil
	}
	from := e.dropped()
	for moved := true; moved; {
		err := e.interrupted(ctx)
		if err == nil {
			moved, err = e.moveLayer(ctx)
		}
		if err != nil {
			return pebbledb.WrapDamage(err)
		}
	}
	return e.compactMoved(ctx, from, e.dropped())
}

// tryLockLayers keeps sweeps, purges and moves from beginning, unless one is running.
func (e *Engine) tryLockLayers() bool {
	if !e.sweeping.TryLock() {
		return false
	}
	if !e.purges.turn.TryLock() {
		e.sweeping.Unlock()
		return false
	}
	return true
}

func (e *Engine) unlockLayers() {
	e.purges.turn.Unlock()
	e.sweeping.Unlock()
}

func (e *Engine) moveLayer(ctx context.Context) (moved bool, err error) {
	if e.tidied.Load() && e.dropped() == e.published.Load().Archive.Layers || !e.tryLockLayers() {
		return false, nil
	}
	defer e.unlockLayers()
	s, dropped := e.published.Load(), e.dropped()
	switch {
	case dropped > s.Archive.Layers:
		return true, e.bringBack(ctx, s.Archive.Layers, &s.Sealed[dropped-1])
	case !e.tidied.Load():
		return true, e.whileOpen(func() error { return e.removeDropped(ctx) })
	case dropped < s.Archive.Layers && e.tagIndex.Covers(s, &s.Sealed[dropped]):
		return true, e.whileOpen(func() error { return e.drop(&s.Sealed[dropped]) })
	}
	return false, nil
}

// drop writes a layer's outline. From then on it is read from its object.
func (e *Engine) drop(layer *keys.Layer) error {
	if err := e.writer.SaveSealed(); err != nil { // rule 4 of package ingest
		return err
	}
	outline, err := archive.OutlineOf(e.db, layer, func(_, _ []byte, _ string, _ *record.Node, _ []byte) error { return nil })
	if err != nil {
		return err
	}
	b := e.db.NewBatch()
	defer b.Close()
	if err := outline.Write(func(key, value []byte) error { return b.Set(key, value, nil) }); err != nil {
		return err
	}
	onlyForWindow := func(id keys.IDEntry) bool { return id.Kind() == keys.IDInStream }
	if err := removal.DeleteIDs(e.db, b, layer, onlyForWindow); err != nil {
		return err
	}
	if err := e.commitBeside(b); err != nil {
		return err
	}
	e.store.SetDropped(layer.Number + 1)
	e.tidied.Store(false)
	return nil
}

// removeDropped removes the keys of the newest dropped layer, except for the events that stay local.
func (e *Engine) removeDropped(ctx context.Context) error {
	if e.dropped() == 0 || e.tidied.Load() {
		e.tidied.Store(true)
		return nil
	}
	layer := e.dropped() - 1
	if !planted.Is(planted.DroppedBeforeFlush) {
		if err := e.flush(); err != nil {
			return err
		}
	}
	err := e.replaceEvents(ctx, layer, func(table *sstable.Writer) error {
		system := append(keys.AppendLayerKey(nil, keys.PrefixEvent, layer), '$')
		return pebbledb.Each(e.db, system, keys.PrefixEnd(system), func(key, stored []byte) error {
			if _, stream, _, _ := keys.ParseEventKey(key); !keys.StaysLocal(string(stream)) {
				return nil
			}
			return table.Set(key, stored)
		})
	})
	if err != nil {
		return err
	}
	b := e.db.NewBatch()
	defer b.Close()
	if err := deleteLayer(b, layer, keys.PrefixChunk, keys.PrefixRemoved); err != nil {
		return err
	}
	if err := e.commitBeside(b); err != nil {
		return err
	}
	e.tidied.Store(true)
	return nil
}

func deleteLayer(b *pebble.Batch, layer uint32, prefixes ...byte) error {
	for _, prefix := range prefixes {
		lower, upper := layerRange(prefix, layer, layer)
		if err := b.DeleteRange(lower, upper, nil); err != nil {
			return err
		}
	}
	return nil
}

// replaceEvents replaces a layer's e keys by those that fill writes, in one step.
func (e *Engine) replaceEvents(ctx context.Context, layer uint32, fill func(*sstable.Writer) error) (err error) {
	path := e.fs.PathJoin(e.fs.PathDir(e.data), movedFile)
	remove := func() error {
		if err := e.fs.Remove(path); !errors.Is(err, os.ErrNotExist) {
			return err
		}
		return nil
	}
	if err := remove(); err != nil { // a crash may have left it as a link to a table in use
		return err
	}
	file, err := e.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, remove()) }()
	table := pebbledb.NewTableWriter(e.db, file)
	if err := cmp.Or(fill(table), table.Close()); err != nil {
		return err
	}
	written, err := table.Metadata()
	if err != nil {
		return err
	}
	e.rewriting.Lock()
	defer e.rewriting.Unlock()
	var span pebble.KeyRange
	span.Start, span.End = layerRange(keys.PrefixEvent, layer, layer)
	return e.failure.Guard(func() error {
		if !written.HasPointKeys {
			return e.db.Excise(ctx, span)
		}
		_, err := e.db.IngestAndExcise(ctx, []string{path}, nil, nil, span)
		return err
	})
}

// compactMoved gives back the space of the small keys that moves have removed.
func (e *Engine) compactMoved(ctx context.Context, from, to uint32) error {
	if from > to {
		lower, upper := layerRange(keys.PrefixOutline, to, from-1)
		if err := e.store.CleanCache(); err != nil {
			return err
		}
		return e.compact(ctx, lower, upper)
	}
	for _, prefix := range []byte{keys.PrefixIDs, keys.PrefixChunk} {
		if from == to {
			break
		}
		lower, upper := layerRange(prefix, from, to-1)
		if err := e.compact(ctx, lower, upper); err != nil {
			return err
		}
	}
	return nil
}
