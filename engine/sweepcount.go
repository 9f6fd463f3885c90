package engine

import (
	"context"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Sweepable counts what each node could remove after a scavenge now. now is the
// caller's clock. It reads the whole store.
func (e *Engine) Sweepable(ctx context.Context, now int64, pace func(ctx context.Context, done Swept, bytes uint64) error) (Swept, error) {
	w, layers := e.drySweep(now, pace)
	for i := range layers {
		if _, err := w.step(ctx, &layers[i]); err != nil {
			return w.done, pebbledb.WrapDamage(err)
		}
	}
	return w.done, nil
}

// countLayersMax is the size of the largest store that EstimateSweepable reads in full.
const countLayersMax = 64

// EstimateSweepable is like Sweepable, but in a large store it reads only a few events of
// each layer.
func (e *Engine) EstimateSweepable(ctx context.Context, now int64, pace func(ctx context.Context, done Swept, bytes uint64) error) (Swept, error) {
	w, layers := e.drySweep(now, pace)
	if len(layers) <= countLayersMax {
		return e.Sweepable(ctx, now, pace)
	}
	gains, err := w.gains(ctx, layers)
	for _, g := range gains {
		w.done.Layers++
		w.done.Events += g.events
		w.done.Bytes += g.bytes
	}
	return w.done, pebbledb.WrapDamage(err)
}

// drySweep returns a sweep that counts what is hidden now, and its layers.
func (e *Engine) drySweep(now int64, pace func(context.Context, Swept, uint64) error) (*sweep, []keys.Layer) {
	state := e.published.Load()
	layers := state.Sealed
	if p := &state.Progress; p.First <= p.Head { // a scavenge will seal the open layer
		layers = append(layers[:len(layers):len(layers)], keys.Layer{Number: p.Layer, First: p.First, Last: p.Head})
	}
	hidden := func(l *lookup.Reader, name string) (uint64, error) {
		st, err := l.Status(name, lookup.Bound{Position: l.State.Progress.Head, Time: now})
		return st.First, err
	}
	return &sweep{engine: e, pace: pace, dry: true, gone: hidden, done: Swept{Of: uint64(len(layers))}}, layers
}

// countInMemory counts what is gone in a layer that Pebble does not have yet.
func (w *sweep) countInMemory(ctx context.Context, l *lookup.Reader, v *layers.View) (bytes uint64, err error) {
	ends := make([]uint64, len(v.Streams))
	for i, name := range v.Streams {
		if i%pebbledb.YieldEvents == 0 {
			pebbledb.Yield()
		}
		if err = w.engine.interrupted(ctx); err == nil && keys.Removable(name) {
			ends[i], err = w.gone(l, name)
		}
		if err != nil {
			return 0, err
		}
	}
	for i := range v.Records {
		if r := &v.Records[i]; r.Revision < ends[r.Stream] {
			w.done.Events++
			bytes += uint64(r.Size)
		}
	}
	w.done.Bytes += bytes
	return bytes, nil
}
