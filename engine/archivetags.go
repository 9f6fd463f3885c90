package engine

import (
	"context"

	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
)

// indexArchived adds the oldest archived layer that a new rule for tags lacks to the index.
func (e *Engine) indexArchived(ctx context.Context) (worked bool, err error) {
	s := e.published.Load()
	layer := e.tagIndex.Lacks(s)
	if layer == nil || layer.Number >= s.Archive.Boundary {
		return false, nil
	}
	var v *layers.View
	if err := e.whileOpen(func() (err error) {
		if err = e.writer.SaveSealed(); err == nil {
			v, err = layers.ReadSealed(e.store.For(ctx), layer)
		}
		return err
	}); err != nil {
		return false, err
	}
	return true, e.withUpdatedView(ctx, v, func() error { return e.tagIndex.AddArchived(s, layer, v) })
}

// withUpdatedView updates the view of an archived layer, and calls use while no sweep, purge or move runs.
func (e *Engine) withUpdatedView(ctx context.Context, v *layers.View, use func() error) error {
	if err := e.poll(ctx, func() (bool, error) { return e.tryLockLayers(), nil }); err != nil {
		return err
	}
	defer e.unlockLayers()
	return e.whileOpen(func() error {
		if err := e.updateView(v); err != nil {
			return err
		}
		return use()
	})
}

// updateView takes what this node has swept out of a view, and gives erased events their current records.
func (e *Engine) updateView(v *layers.View) error {
	kept, err := archive.SweptIn(e.db, v.Layer)
	if err == nil {
		err = layers.EachRemoved(e.db, v.Layer, func(stream string, r *keys.Removed) error {
			kept[stream] = max(kept[stream], r.End())
			return nil
		})
	}
	all, erased := v.Records, e.published.Load().Erased
	v.Records = all[:0]
	for i := 0; i < len(all) && err == nil; i++ {
		r, stream := all[i], v.Streams[all[i].Stream]
		if r.Revision < kept[stream] {
			continue
		}
		if erased.Has(v.Position(&r)) {
			var stored []byte
			stored, err = e.currentRecord(context.Background(), stream, v.Position(&r), v.BytesOf(&r))
			r.Block, r.Offset = v.Store(stored)
			r.Size = uint32(len(stored))
		}
		v.Records = append(v.Records, r)
	}
	return err
}
