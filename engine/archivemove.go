package engine

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"os"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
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
		return archive.Each(e.db, system, keys.PrefixEnd(system), func(key, stored []byte) error {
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
	if err := cmp.Or(deleteLayer(b, layer, keys.PrefixChunk, keys.PrefixRemoved), e.commitBeside(b)); err != nil {
		return err
	}
	e.tidied.Store(true)
	return nil
}

func deleteLayer(b *pebble.Batch, layer uint32, prefixes ...byte) (err error) {
	for _, prefix := range prefixes {
		lower, upper := layerRange(prefix, layer, layer)
		err = cmp.Or(err, b.DeleteRange(lower, upper, nil))
	}
	return err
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
		return cmp.Or(e.store.CleanCache(), e.compact(ctx, lower, upper))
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

// bringBack makes the newest dropped layer local again. The layers from first on will follow.
func (e *Engine) bringBack(ctx context.Context, first uint32, layer *keys.Layer) error {
	// The object may be ahead of this node. Once the layer is local, a sweep or a purge takes the
	// terms to remove from its events, and would miss those that the object has lost.
	if err := e.catchUpWithObjects(ctx, first); err != nil {
		return err
	}
	return e.whileOpen(func() error {
		e.tidied.Store(false)
		small, sums := e.db.NewBatch(), newLayerSums(layer)
		defer small.Close()
		kept, err := archive.SweptIn(e.db, layer.Number)
		if err := cmp.Or(err, deleteLayer(small, layer.Number, keys.PrefixRemoved), e.flush()); err != nil {
			return err
		}
		err = e.replaceEvents(ctx, layer.Number, func(table *sstable.Writer) error {
			_, err := archive.Copy(e.store.WholeLayer(layer.Number), layer, archive.Edits{Kept: kept}, func(key, value []byte) error {
				if key[0] == keys.PrefixEvent {
					return cmp.Or(sums.addEvent(key, value), table.Set(key, value))
				}
				return cmp.Or(sums.addRemoved(key, value), small.Set(key, value, nil))
			})
			return err
		})
		if err != nil {
			return err
		}
		return e.completeLayer(ctx, small, sums)
	})
}

// completeLayer commits the rest of a layer whose events are back, and removes its outline.
func (e *Engine) completeLayer(ctx context.Context, small *pebble.Batch, sums *layerSums) error {
	number := sums.layer.Number
	b := e.db.NewBatch()
	defer b.Close()
	err := cmp.Or(sums.write(e.db, b), deleteLayer(b, number, keys.PrefixOutline))
	if err == nil {
		err = e.idIndex.Forget(ctx, number)
	}
	if err == nil {
		err = e.commitBeside(small)
	}
	if err != nil {
		return err
	}
	e.store.SetDropped(number)
	e.layers.Forget(number)
	if err := e.commitBeside(b); err != nil {
		e.store.SetDropped(number + 1)
		return err
	}
	return e.flush() // the object may be deleted once this node says that it has the layer
}

// layerSums computes the c and l values of a layer from its e and r keys.
type layerSums struct {
	layer   *keys.Layer
	ids     *layers.Tail
	digests []record.Digest
	bytes   uint64
}

func newLayerSums(layer *keys.Layer) *layerSums {
	return &layerSums{layer: layer, ids: layers.NewTail(layer.Number, layer.First), digests: make([]record.Digest, layer.Count())}
}

func (s *layerSums) addEvent(key, stored []byte) error {
	_, stream, _, _ := keys.ParseEventKey(key)
	n, client, err := record.ParseNode(stream, stored)
	if err != nil {
		return err
	}
	d, err := record.ParseDraft(client)
	place := uint32(n.Position - s.layer.First)
	s.ids.AddIDs(string(stream), place, &d)
	s.digests[place], s.bytes = n.Digest, s.bytes+uint64(len(stored))
	return err
}

func (s *layerSums) addRemoved(key, value []byte) error {
	if key[0] != keys.PrefixRemoved {
		return nil
	}
	r, err := keys.ParseRemoved(key, value)
	if err == nil {
		s.bytes += r.Bytes
	}
	return err
}

func (s *layerSums) write(db pebble.Reader, b *pebble.Batch) error {
	growth, err := erased.Growth(db)
	for part, entries := range keys.PartitionIDs(s.ids.IDs, s.layer.Parts) {
		err = cmp.Or(err, b.Set(keys.AppendIDsKey(nil, s.layer.Number, uint16(part)), keys.AppendIDs(nil, entries), nil))
	}
	all := sha256.New()
	for i := range s.digests {
		all.Write(s.digests[i][:])
	}
	err = cmp.Or(err, changeLayer(db, b, s.layer.Number, func(layer *keys.Layer, digest *[sha256.Size]byte) {
		growth, layer.Bytes, *digest = growth+s.bytes-layer.Bytes, s.bytes, [sha256.Size]byte(all.Sum(nil))
	}))
	return cmp.Or(err, b.Set(keys.Meta(keys.MetaResized), keys.AppendNumber(nil, growth), nil))
}

// changeLayer rewrites a layer's l value.
func changeLayer(db pebble.Reader, b *pebble.Batch, number uint32, change func(*keys.Layer, *[sha256.Size]byte)) error {
	key := keys.AppendLayerKey(nil, keys.PrefixLayer, number)
	value, err := pebbledb.Get(db, key)
	if err != nil {
		return err
	}
	layer, digest, summary, err := keys.ParseLayer(key, value)
	if err != nil {
		return err
	}
	change(&layer, &digest)
	if changed := layer.Append(nil, digest, &summary); !bytes.Equal(changed, value) {
		return b.Set(key, changed, nil)
	}
	return nil
}

// BringBack makes the archived layers of the store in a directory local again, as far as a [Cut]
// at a position needs them: those within the window of repetitions before it, and all later ones.
// They are no longer archived then, and their objects are not retired. So it is for a copy of a
// store that no replica uses. After an error the caller must delete the store.
func BringBack(ctx context.Context, dir string, o Options, from firn.Position) (err error) {
	e, err := Open(dir, o)
	if err != nil {
		return err
	}
	defer func() { err = cmp.Or(pebbledb.WrapDamage(err), e.Close()) }()
	s := e.published.Load()
	state := s.Archive.Archive
	for state.Boundary > 0 && inWindow(&s.Sealed[state.Boundary-1], s.Settings, max(from, 1)-1) {
		state.Boundary--
	}
	if state.Boundary == s.Archive.Boundary {
		return nil
	}
	for e.dropped() > state.Boundary {
		if err := cmp.Or(ctx.Err(), e.bringBack(ctx, state.Boundary, &s.Sealed[e.dropped()-1])); err != nil {
			return err
		}
	}
	state.Layers, state.Epoch = min(state.Layers, state.Boundary), state.Epoch+1
	b := e.db.NewBatch()
	defer b.Close()
	err = b.DeleteRange(keys.ObjectKey(state.Boundary), keys.ObjectKey(s.Archive.Boundary), nil)
	return cmp.Or(err, b.Set(keys.Meta(keys.MetaArchive), state.Append(nil), nil), e.commitBeside(b), e.store.CleanCache())
}
