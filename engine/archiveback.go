package engine

import (
	"cmp"
	"context"
	"crypto/sha256"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/removal"
	"github.com/firndb/firn/engine/record"
)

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
		if err != nil {
			return err
		}
		if err := deleteLayer(small, layer.Number, keys.PrefixRemoved); err != nil {
			return err
		}
		if err := e.flush(); err != nil {
			return err
		}
		err = e.replaceEvents(ctx, layer.Number, func(table *sstable.Writer) error {
			_, err := archive.Copy(e.store.WholeLayer(layer.Number), layer, archive.Edits{Kept: kept}, func(key, value []byte) error {
				if key[0] == keys.PrefixEvent {
					if err := sums.addEvent(key, value); err != nil {
						return err
					}
					return table.Set(key, value)
				}
				if err := sums.addRemoved(key, value); err != nil {
					return err
				}
				return small.Set(key, value, nil)
			})
			return err
		})
		if err != nil {
			return err
		}
		return e.completeLayer(ctx, small, sums)
	})
}

// catchUpWithObjects prunes what the object of the newest dropped layer has lost and this node has
// not. Since that reads the whole index of tags, it then does the same for the layers back to first.
func (e *Engine) catchUpWithObjects(ctx context.Context, first uint32) error {
	s := e.published.Load()
	var unpruned []*keys.Layer
	err := e.whileOpen(func() error {
		for end := e.dropped(); end > first; end-- {
			layer, o := &s.Sealed[end-1], &s.Archive.Objects[end-1]
			lags, err := e.catchUpWithObject(ctx, layer, o.Removed, o.Through)
			if err != nil || !lags && len(unpruned) == 0 {
				return err
			}
			if lags {
				unpruned = append(unpruned, layer)
			}
		}
		return nil
	})
	if err != nil || len(unpruned) == 0 {
		return err
	}
	if err := e.forgetPurged(); err != nil {
		return err
	}
	if err := e.pruneSwept(ctx); err != nil {
		return err
	}
	slices.Reverse(unpruned)
	return e.cleanDropped(ctx, unpruned, &purgeScope{whole: true})
}

// catchUpWithObject marks the events as removed that a layer's object lacks, and reports
// whether the layer must be pruned.
func (e *Engine) catchUpWithObject(ctx context.Context, layer *keys.Layer, removed uint32, through firn.Position) (lags bool, err error) {
	outline, _, err := archive.ReadOutline(e.db, layer.Number)
	if err == nil && removed > outline.Removed {
		kept := map[string]uint64{}
		err = layers.EachRemoved(e.store, layer.Number, func(stream string, r *keys.Removed) error {
			kept[stream] = r.End()
			return nil
		})
		if err == nil {
			_, err = e.markRemoved(ctx, layer, false, func(stream string) (uint64, error) { return kept[stream], nil })
		}
		return true, err
	}
	if err != nil {
		return false, err
	}
	err = erased.Each(e.db, layer.First, layer.Last, func(r erased.Replacement) error {
		lags = lags || r.Step <= through || through == 0 // see cutter.archive
		return nil
	})
	return lags || outline.Unpruned, err
}

// completeLayer commits the rest of a layer whose events are back, and removes its outline.
func (e *Engine) completeLayer(ctx context.Context, small *pebble.Batch, sums *layerSums) error {
	number := sums.layer.Number
	b := e.db.NewBatch()
	defer b.Close()
	err := sums.write(e.db, b)
	if err == nil {
		err = deleteLayer(b, number, keys.PrefixOutline)
	}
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
	if err != nil {
		return err
	}
	for part, entries := range keys.PartitionIDs(s.ids.IDs, s.layer.Parts) {
		if err := b.Set(keys.AppendIDsKey(nil, s.layer.Number, uint16(part)), keys.AppendIDs(nil, entries), nil); err != nil {
			return err
		}
	}
	err = removal.ChangeLayer(db, b, s.layer.Number, func(layer *keys.Layer, digest *[sha256.Size]byte) error {
		growth, layer.Bytes, *digest = growth+s.bytes-layer.Bytes, s.bytes, removal.DigestOf(s.digests)
		return nil
	})
	if err != nil {
		return err
	}
	return b.Set(keys.Meta(keys.MetaResized), keys.AppendNumber(nil, growth), nil)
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
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := e.bringBack(ctx, state.Boundary, &s.Sealed[e.dropped()-1]); err != nil {
			return err
		}
	}
	state.Layers, state.Epoch = min(state.Layers, state.Boundary), state.Epoch+1
	b := e.db.NewBatch()
	defer b.Close()
	err = b.DeleteRange(keys.ObjectKey(state.Boundary), keys.ObjectKey(s.Archive.Boundary), nil)
	if err != nil {
		return err
	}
	if err := b.Set(keys.Meta(keys.MetaArchive), state.Append(nil), nil); err != nil {
		return err
	}
	if err := e.commitBeside(b); err != nil {
		return err
	}
	return e.store.CleanCache()
}
