package rewrite

import (
	"context"
	"slices"

	"github.com/firndb/firn/engine/internal/keys"
)

const (
	compactLayers = 8       // number of changed layers that are rewritten after one flush
	compactSpace  = 2 << 30 // bytes that must be free for that; with less, they are rewritten one by one
	compactRun    = 32      // most adjacent layers in one compaction

	// A layer is rewritten if the removed records are 1/compactWorth of its files. Otherwise
	// they stay until Pebble compacts the layer by itself, or until a purge.
	compactWorth = 20
)

func (rw *Rewriter) shortOfSpace() bool {
	usage, err := rw.FS.GetDiskUsage(rw.DataDir)
	return err == nil && usage.AvailBytes < compactSpace
}

// noteRemoved records which files must be rewritten after bytes were removed from a layer.
func (w *sweep) noteRemoved(layer uint32, bytes uint64) error {
	if bytes == 0 {
		return nil
	}
	w.changedIDs = append(w.changedIDs, layer)
	size, err := w.rw.diskUsage(layerRange(keys.PrefixEvent, layer, layer))
	if bytes*compactWorth >= size {
		w.changedEvents = append(w.changedEvents, layer)
	}
	return err
}

// compact rewrites the files with a prefix of some layers, without what was removed, and
// empties the list.
func (w *sweep) compact(ctx context.Context, prefix byte, changed *[]uint32) error {
	layers := *changed
	*changed = nil
	slices.Sort(layers)
	for len(layers) > 0 {
		n := 1
		for n < min(len(layers), compactRun) && layers[n] == layers[n-1]+1 {
			n++
		}
		lower, upper := layerRange(prefix, layers[0], layers[n-1])
		if err := w.rw.compact(ctx, lower, upper); err != nil {
			return err
		}
		written, err := w.rw.diskUsage(lower, upper)
		if err != nil {
			return err
		}
		if err := w.pace(ctx, w.done, written); err != nil {
			return err
		}
		layers = layers[n:]
	}
	return nil
}

func layerRange(prefix byte, first, last uint32) (lower, upper []byte) {
	return keys.AppendLayerKey(nil, prefix, first), keys.AppendLayerKey(nil, prefix, last+1)
}

func (rw *Rewriter) diskUsage(lower, upper []byte) (uint64, error) {
	if err := rw.Enter(); err != nil {
		return 0, err
	}
	defer rw.Leave()
	return rw.DB.EstimateDiskUsage(lower, upper)
}

func (rw *Rewriter) compact(ctx context.Context, lower, upper []byte) error {
	if err := rw.Enter(); err != nil {
		return err
	}
	defer rw.Leave()
	return rw.Failure.Guard(func() error { return rw.DB.Compact(ctx, lower, upper) })
}
