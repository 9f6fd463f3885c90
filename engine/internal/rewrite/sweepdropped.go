package rewrite

import (
	"context"

	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// markGone counts the events of a dropped layer that are gone, and notes them in its outline.
func (w *sweep) markGone(ctx context.Context, l *lookup.Reader, layer *keys.Layer, set func(key, value []byte) error) error {
	events, err := markRemoved(w.rw.DB, layer, set, func(stream string) (uint64, error) { return w.firstKept(ctx, l, stream) })
	w.done.Events += events
	w.done.Bytes += events * (layer.Bytes / uint64(layer.Count())) // the outline has no sizes
	return err
}

// markRemoved notes in an outline that each stream's events below a revision are removed, and
// returns how many were not before. The layer must then be pruned.
func markRemoved(db pebbledb.Reader, layer *keys.Layer, set func(key, value []byte) error, firstKept func(stream string) (uint64, error)) (events uint64, err error) {
	outline := keys.Outline{Unpruned: true}
	err = archive.EachRun(db, layer.Number, func(stream string, run *keys.OutlinedRun) error {
		before := run.Removed
		if before < len(run.Places) {
			kept, err := firstKept(stream)
			if err != nil {
				return err
			}
			run.Removed = max(before, int(min(max(kept, run.First), run.End())-run.First))
		}
		outline.Removed += uint32(run.Removed)
		if run.Removed == before {
			return nil
		}
		events += uint64(run.Removed - before)
		return set(keys.RunKey(layer.Number, stream), run.Append(nil))
	})
	if err != nil || events == 0 {
		return events, err
	}
	return events, set(keys.OutlineKey(layer.Number, keys.OutlineOfLayer), outline.Append(nil))
}

// estimateOutline is estimate for a dropped layer.
func (w *sweep) estimateOutline(l *lookup.Reader, g *gain) error {
	stride, seen := max(1, uint64(g.layer.Count()/layerSamples)), uint64(0)
	err := archive.EachRun(w.rw.DB, g.layer.Number, func(stream string, run *keys.OutlinedRun) error {
		from := seen
		seen += uint64(len(run.Places))
		if from/stride == seen/stride || !keys.Removable(stream) {
			return nil
		}
		end, err := w.gone(l, stream)
		if unswept := run.First + uint64(run.Removed); end > unswept {
			g.events += (seen/stride - from/stride) * stride * (min(end, run.End()) - unswept) / uint64(len(run.Places))
		}
		return err
	})
	g.bytes = g.events * (g.layer.Bytes / uint64(g.layer.Count()))
	return err
}
