package rewrite

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// bringBack makes the newest dropped layer local again. The layers from first on will follow.
func (rw *Rewriter) bringBack(ctx context.Context, first uint32, layer *keys.Layer) error {
	// The object may be ahead of this node. Once the layer is local, a sweep or a purge takes the
	// terms to remove from its events, and would miss those that the object has lost.
	if err := rw.catchUpWithObjects(ctx, first); err != nil {
		return err
	}
	rw.dropComplete.Store(false)
	if err := rw.WhileOpen(rw.Flush); err != nil {
		return err
	}
	fetched := newFetchedLayer(layer)
	fill := func(table pebbledb.TableWriter) error {
		return rw.WhileOpen(func() error { return rw.fetch(fetched, table) })
	}
	if err := rw.replaceEvents(ctx, layer, rw.FS.PathJoin(rw.Dir, movedFile), fill, fetched.restoreKeys); err != nil {
		return err
	}
	if err := rw.changeLayer(ctx, layer, fetched.makeLocal); err != nil {
		return err
	}
	return rw.WhileOpen(rw.Flush)
}

// catchUpWithObjects prunes what the object of the newest dropped layer has lost and this node has
// not. Since that reads the whole index of tags, it then does the same for the layers back to first.
func (rw *Rewriter) catchUpWithObjects(ctx context.Context, first uint32) error {
	s := rw.State()
	var unpruned []*keys.Layer
	for end := rw.Dropped(); end > first; end-- {
		layer := &s.Sealed[end-1]
		lags, err := rw.catchUpWithObject(ctx, layer, &s.Archive.Objects[end-1])
		if err != nil {
			return err
		}
		if lags {
			unpruned = append(unpruned, layer)
		}
		if len(unpruned) == 0 {
			return nil
		}
	}
	if err := rw.forgetPurged(); err != nil {
		return err
	}
	if err := rw.pruneSwept(ctx); err != nil {
		return err
	}
	slices.Reverse(unpruned)
	return rw.redactDropped(ctx, unpruned, nil)
}

// catchUpWithObject marks the events as removed that a layer's object lacks, and reports
// whether the layer must be pruned.
func (rw *Rewriter) catchUpWithObject(ctx context.Context, layer *keys.Layer, o *command.Object) (lags bool, err error) {
	kept := map[string]uint64{}
	err = rw.WhileOpen(func() error {
		outline, _, err := archive.ReadOutline(rw.DB, layer.Number)
		if err != nil {
			return err
		}
		lags = outline.Unpruned
		if o.Removed > outline.Removed {
			return layers.EachRemoved(rw.Archive, layer.Number, func(stream string, r *keys.Removed) error {
				kept[stream] = r.End()
				return nil
			})
		}
		return erased.Each(rw.DB, layer.First, layer.Last, func(r erased.Replacement) error {
			lags = lags || r.Step <= o.Through || o.Through == 0 // see cutter.archive
			return nil
		})
	})
	if err != nil || len(kept) == 0 {
		return lags, err
	}
	return true, rw.changeLayer(ctx, layer, func(c *change) error {
		_, err := markRemoved(c.db, layer, c.set, func(stream string) (uint64, error) { return kept[stream], nil })
		return err
	})
}

// BringBack makes the archived layers local again that a cut at a position needs. Like [Rewriter.Cut],
// it is for a copy that nobody else uses, and the store must be closed afterwards.
func (rw *Rewriter) BringBack(ctx context.Context, from firn.Position) error {
	s := rw.State()
	state := s.Archive.Archive
	for state.Boundary > 0 && s.Settings.InWindow(&s.Sealed[state.Boundary-1], max(from, 1)-1) {
		state.Boundary--
	}
	if state.Boundary == s.Archive.Boundary {
		return nil
	}
	for rw.Dropped() > state.Boundary {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := rw.bringBack(ctx, state.Boundary, &s.Sealed[rw.Dropped()-1]); err != nil {
			return err
		}
	}
	state.Layers, state.Epoch = min(state.Layers, state.Boundary), state.Epoch+1
	b := rw.DB.NewBatch()
	defer b.Close()
	err := b.DeleteRange(keys.ObjectKey(state.Boundary), keys.ObjectKey(s.Archive.Boundary))
	if err != nil {
		return err
	}
	if err := b.Set(keys.Meta(keys.MetaArchive), state.Append(nil)); err != nil {
		return err
	}
	if err := rw.Commit(b); err != nil {
		return err
	}
	return rw.Archive.CleanCache()
}
