package rewrite

import (
	"context"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Sweepable counts what each node could remove after a scavenge now.
func (rw *Rewriter) Sweepable(ctx context.Context, now int64, kept *command.Kept, pace Pace) (Swept, error) {
	w, layers := rw.drySweep(now, kept, pace)
	for i := range layers {
		before := w.done.Bytes
		if err := rw.WithReader(ctx, rw.State(), func(l *lookup.Reader) error { return w.count(ctx, l, &layers[i]) }); err != nil {
			return w.done, err
		}
		w.done.Layers++
		if err := pace(ctx, w.done, w.done.Bytes-before); err != nil {
			return w.done, err
		}
	}
	return w.done, nil
}

// countLayersMax is the size of the largest store that EstimateSweepable reads in full.
const countLayersMax = 64

// EstimateSweepable is like Sweepable, but in a large store it reads only a few events of each layer.
func (rw *Rewriter) EstimateSweepable(ctx context.Context, now int64, kept *command.Kept, pace Pace) (Swept, error) {
	w, layers := rw.drySweep(now, kept, pace)
	if len(layers) <= countLayersMax {
		return rw.Sweepable(ctx, now, kept, pace)
	}
	gains, err := w.gains(ctx, layers)
	for _, g := range gains {
		w.done.Layers++
		w.done.Events += g.events
		w.done.Bytes += g.bytes
	}
	return w.done, pebbledb.WrapDamage(err)
}

// drySweep returns a sweep that counts what a scavenge would make gone now, and its layers.
func (rw *Rewriter) drySweep(now int64, kept *command.Kept, pace Pace) (*sweep, []keys.Layer) {
	state := rw.State()
	layers := state.Sealed
	if p := &state.Progress; p.First <= p.Head { // a scavenge will seal the open layer
		layers = append(layers[:len(layers):len(layers)], keys.Layer{Number: p.Layer, First: p.First, Last: p.Head})
	}
	hidden := func(l *lookup.Reader, name string) (uint64, error) { return l.GoneAfter(name, now, kept) }
	return &sweep{rw: rw, pace: pace, gone: hidden, done: Swept{Of: uint64(len(layers))}}, layers
}

// count adds what is gone in a layer to the sweep's total, and changes nothing.
func (w *sweep) count(ctx context.Context, l *lookup.Reader, layer *keys.Layer) error {
	if !l.State.MayHide() {
		return nil
	}
	if l.IsCold(layer.Number) {
		return w.markGone(ctx, l, layer, func(_, _ []byte) error { return nil })
	}
	if v := l.InMemory(layer.Number); v != nil {
		return w.countInMemory(ctx, l, v)
	}
	return w.eachGone(ctx, l, layer, func(string, uint64, pebbledb.Iterator) error { return nil })
}

// countInMemory is count for a layer that Pebble does not have yet.
func (w *sweep) countInMemory(ctx context.Context, l *lookup.Reader, v *layers.View) (err error) {
	ends := make([]uint64, len(v.Streams))
	for i, name := range v.Streams {
		if ends[i], err = w.firstKept(ctx, l, name); err != nil {
			return err
		}
	}
	for i := range v.Records {
		if r := &v.Records[i]; r.Revision < ends[r.Stream] {
			w.done.Events++
			w.done.Bytes += uint64(r.Size)
		}
	}
	return nil
}
