package rewrite

import (
	"cmp"
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Swept counts layers, and the events in them that are gone. Package engine describes its fields.
type Swept struct{ Layers, Of, Events, Bytes uint64 }

// Pace is called between the steps of a sweep, with the bytes of the last step. Its error ends the sweep.
type Pace func(ctx context.Context, done Swept, bytes uint64) error

// Scavenged returns the position of the newest scavenge, or 0 if there is none.
func (rw *Rewriter) Scavenged() (p firn.Position, swept bool) {
	p = rw.State().ScavengedAt()
	return p, rw.SweptThrough.Load() >= uint64(p)
}

// Sweep removes the bytes of all events that are gone by the newest scavenge, layer by layer, and the
// reasons that groups hold for them.
func (rw *Rewriter) Sweep(ctx context.Context, pace Pace) (Swept, error) {
	p, swept := rw.Scavenged()
	if swept {
		return Swept{}, nil
	}
	if err := rw.awaitReview(ctx, p); err != nil {
		return Swept{}, err
	}
	if err := rw.Poll(ctx, func() (bool, error) { return rw.sweeping.TryRLock(), nil }); err != nil {
		return Swept{}, err
	}
	defer rw.sweeping.RUnlock()
	w := &sweep{rw: rw, pace: pace, gone: func(l *lookup.Reader, name string) (uint64, error) {
		_, newest, err := l.Life(name, l.State.Progress.Head)
		if err != nil {
			return 0, err
		}
		return l.Gone(name, newest)
	}}
	defer rw.sweepLeft.Store(0)
	if err := w.remove(ctx, p); err != nil {
		return w.done, pebbledb.WrapDamage(err)
	}
	if err := rw.pruneSwept(ctx); err != nil {
		return w.done, err
	}
	if err := rw.forgetReasons(ctx); err != nil {
		return w.done, pebbledb.WrapDamage(err)
	}
	if err := rw.eraseSchedules(ctx); err != nil {
		return w.done, err
	}
	return w.done, rw.noteSwept(p)
}

// LayersToSweep returns the number of layers that this node still has to search. It is
// above 0 until the sweep has ended.
func (rw *Rewriter) LayersToSweep() uint64 {
	if _, swept := rw.Scavenged(); swept {
		return 0
	}
	return cmp.Or(rw.sweepLeft.Load(), uint64(len(rw.State().Sealed)))
}

// noteSwept records that all events that are gone by a scavenge are removed. It
// becomes durable together with the removal or after it.
func (rw *Rewriter) noteSwept(p firn.Position) error {
	if err := rw.Enter(); err != nil {
		return err
	}
	defer rw.Leave()
	if err := rw.Writer.Exclusively(func() error {
		return rw.DB.Set(keys.Meta(keys.MetaSwept), keys.AppendNumber(nil, uint64(p)))
	}); err != nil {
		return err
	}
	rw.SweptThrough.Store(uint64(p))
	return nil
}

// sweep goes through the sealed layers.
type sweep struct {
	rw      *Rewriter
	pace    Pace
	gone    func(l *lookup.Reader, name string) (uint64, error) // the revision below which a stream's events are removed
	done    Swept
	lookups int // calls of firstKept

	changedEvents, changedIDs []uint32 // layers whose files are to be rewritten
}

// remove leaves the layers after the scavenge alone. A later one may have made events gone
// there that schedules still need to see.
func (w *sweep) remove(ctx context.Context, scavenge firn.Position) error {
	layers := w.rw.State().Sealed
	for len(layers) > 0 && layers[len(layers)-1].First > scavenge {
		layers = layers[:len(layers)-1]
	}
	w.done.Of = uint64(len(layers))
	gains, err := w.gains(ctx, layers)
	if err != nil {
		return err
	}
	for i, g := range gains {
		w.rw.sweepLeft.Store(uint64(len(gains) - i))
		if err := w.removeFrom(ctx, &g.layer); err != nil {
			return err
		}
		urgent := i == len(gains)-1 || g.all != gains[i+1].all || w.rw.shortOfSpace()
		if urgent || len(w.changedEvents) >= compactLayers {
			if err := w.compact(ctx, keys.PrefixEvent, &w.changedEvents); err != nil {
				return err
			}
		}
		if urgent { // seldom, because a file has the ids of many layers
			if err := w.compact(ctx, keys.PrefixIDs, &w.changedIDs); err != nil {
				return err
			}
		}
	}
	return nil
}

// removeFrom removes from one layer what is gone.
func (w *sweep) removeFrom(ctx context.Context, layer *keys.Layer) error {
	before, dropped := w.done.Bytes, layer.Number < w.rw.Dropped()
	err := w.rw.changeLayer(ctx, layer, func(c *change) error {
		c.idIndex = keepIDIndex // noteSwept outdates all its files at once
		switch {
		case !c.reader.State.MayHide():
			return nil
		case dropped:
			return w.markGone(ctx, c.reader, layer, c.set)
		}
		return w.removeEvents(ctx, c)
	})
	if err != nil {
		return err
	}
	bytes := w.done.Bytes - before
	w.done.Layers++
	if err := w.pace(ctx, w.done, bytes); err != nil || dropped {
		return err
	}
	return w.noteRemoved(layer.Number, bytes)
}

func (w *sweep) removeEvents(ctx context.Context, c *change) error {
	m := &removal{change: c, keepsID: map[uint32]bool{}}
	err := w.eachGone(ctx, c.reader, c.layer, func(stream string, revision uint64, it pebbledb.Iterator) error {
		stored, err := it.ValueAndErr()
		if err != nil {
			return err
		}
		return m.add(stream, revision, stored)
	})
	if err != nil {
		return err
	}
	return m.finish()
}

// eachGone counts the events of a local layer that are gone, and calls visit with an iterator at each.
func (w *sweep) eachGone(ctx context.Context, l *lookup.Reader, layer *keys.Layer, visit func(stream string, revision uint64, it pebbledb.Iterator) error) error {
	it, err := pebbledb.LayerIter(w.rw.DB, keys.PrefixEvent, layer.Number)
	if err != nil {
		return err
	}
	defer it.Close()
	stream, end := "", uint64(0)
	for it.First(); it.Valid(); {
		_, name, revision, valid := keys.ParseEventKey(it.Key())
		if !valid {
			return keys.DamagedKey(it.Key())
		}
		if string(name) != stream {
			stream = string(name)
			if end, err = w.firstKept(ctx, l, stream); err != nil {
				return err
			}
		}
		if revision >= end {
			it.NextPrefix()
			continue
		}
		if err := visit(stream, revision, it); err != nil {
			return err
		}
		w.done.Events++
		w.done.Bytes += uint64(it.ValueLen())
		it.Next()
	}
	return it.Error()
}

// firstKept returns the revision below which the sweep removes a stream's events.
func (w *sweep) firstKept(ctx context.Context, l *lookup.Reader, stream string) (uint64, error) {
	w.lookups++
	if w.lookups%pebbledb.YieldEvents == 0 {
		pebbledb.Yield()
	}
	if err := w.rw.Interrupted(ctx); err != nil || !keys.Removable(stream) {
		return 0, err
	}
	return w.gone(l, stream)
}
