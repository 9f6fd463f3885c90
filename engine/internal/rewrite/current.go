package rewrite

import (
	"context"

	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
)

// WithCurrentLayer applies this node's sweeps and erasures to a layer that was read from its object,
// and calls use while no sweep, purge or move runs.
func (rw *Rewriter) WithCurrentLayer(ctx context.Context, v *layers.View, use func() error) error {
	if err := rw.Poll(ctx, func() (bool, error) { return rw.tryLockLayers(), nil }); err != nil {
		return err
	}
	defer rw.unlockLayers()
	return rw.WhileOpen(func() error {
		if err := rw.updateLayer(ctx, v); err != nil {
			return err
		}
		return use()
	})
}

// updateLayer takes what this node has swept out of a layer in memory, and gives erased events
// their current records.
func (rw *Rewriter) updateLayer(ctx context.Context, v *layers.View) error {
	kept, err := archive.SweptIn(rw.DB, v.Layer)
	if err != nil {
		return err
	}
	err = layers.EachRemoved(rw.DB, v.Layer, func(stream string, r *keys.Removed) error {
		kept[stream] = max(kept[stream], r.End())
		return nil
	})
	if err != nil {
		return err
	}
	all, erased := v.Records, rw.State().Erased
	v.Records = all[:0]
	for _, r := range all {
		stream := v.Streams[r.Stream]
		if r.Revision < kept[stream] {
			continue
		}
		if erased.Has(v.Position(&r)) {
			stored, err := rw.CurrentRecord(ctx, stream, v.Position(&r), v.BytesOf(&r))
			if err != nil {
				return err
			}
			r.Block, r.Offset = v.Store(stored)
			r.Size = uint32(len(stored))
		}
		v.Records = append(v.Records, r)
	}
	return nil
}
