package rewrite

import (
	"cmp"
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

const (
	layerSamples = 64 // events of a layer that an estimate looks at
	sampleLayers = 16 // layers that are estimated between two calls of pace
)

// gain is about what a sweep would remove from a layer.
type gain struct {
	layer         keys.Layer
	events, bytes uint64
	all           bool // nothing would be left
}

// compare orders layers for a sweep. An operator scavenges when a disk is full, and
// rewriting a file takes space before it gives any back. So layers of which nothing is
// left come first, because their files are dropped; then those that give back most.
func (g gain) compare(other gain) int {
	switch {
	case g.all == other.all:
		return cmp.Compare(other.bytes, g.bytes)
	case g.all:
		return -1
	}
	return 1
}

// gains estimates what some layers give back, and sorts them.
func (w *sweep) gains(ctx context.Context, layers []keys.Layer) ([]gain, error) {
	all := make([]gain, len(layers))
	for i := range layers {
		all[i].layer = layers[i]
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if err := w.rw.WithNewest(func(l *lookup.Reader) error { return w.estimate(l, &all[i]) }); err != nil {
			return nil, err
		}
		if (i+1)%sampleLayers != 0 {
			continue
		}
		if err := w.pace(ctx, w.done, 0); err != nil {
			return nil, err
		}
	}
	slices.SortStableFunc(all, gain.compare)
	return all, nil
}

// estimate divides a layer into equal ranges, and takes one event of each for all of it.
func (w *sweep) estimate(l *lookup.Reader, g *gain) error {
	if !l.State.MayHide() {
		return nil
	}
	if l.IsCold(g.layer.Number) {
		return w.estimateOutline(l, g)
	}
	count, live := uint64(g.layer.Count()), false
	samples := min(count, layerSamples)
	for i := range samples {
		pebbledb.Yield()
		from := uint64(g.layer.First) + count*i/samples
		events := count*(i+1)/samples - count*i/samples
		found, err := l.At(firn.Position(from + scatter(from)%events))
		if err != nil {
			return err
		}
		if found.Stored == nil || !keys.Removable(found.Stream) {
			continue
		}
		end, err := w.gone(l, found.Stream)
		if err != nil {
			return err
		}
		if uint64(found.Node.Revision) < end {
			g.events, g.bytes = g.events+events, g.bytes+events*uint64(len(found.Stored))
		} else {
			live = true
		}
	}
	g.all = g.events > 0 && !live
	return nil
}

// scatter keeps samples from following the rhythm of streams that are written in turns.
func scatter(n uint64) uint64 { return n * 0x9e3779b97f4a7c15 >> 32 }
