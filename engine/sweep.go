package engine

import (
	"cmp"
	"context"

	"github.com/cockroachdb/pebble/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/removal"
)

// Swept is what a sweep has removed, or would remove.
type Swept struct {
	Layers uint64 // layers that were searched
	Of     uint64 // number of all layers
	Events uint64
	Bytes  uint64 // size of the events' records
}

// Scavenged returns the position of the newest scavenge, or 0 if there is none.
// swept reports whether this node has removed all events that are gone by it.
func (e *Engine) Scavenged() (p firn.Position, swept bool) {
	p = e.published.Load().ScavengedAt()
	return p, e.swept.Load() >= uint64(p)
}

// Sweep removes the bytes of all events that are gone by the newest scavenge, layer by
// layer, and the reasons that groups hold for them. It may be interrupted at any time, and
// the next call removes the rest. Each layer is changed in one batch, and readers notice
// nothing. Results of Apply do not depend on it, because r keeps what they need of each
// event. Sweep calls pace after each layer and each compaction, with the total so far and
// the bytes that this step has removed or written. An error of pace ends the sweep.
func (e *Engine) Sweep(ctx context.Context, pace func(ctx context.Context, done Swept, bytes uint64) error) (Swept, error) {
	p, swept := e.Scavenged()
	if swept {
		return Swept{}, nil
	}
	if err := e.awaitReview(ctx, p); err != nil {
		return Swept{}, err
	}
	if err := e.poll(ctx, func() (bool, error) { return e.sweeping.TryRLock(), nil }); err != nil {
		return Swept{}, err
	}
	defer e.sweeping.RUnlock()
	w := &sweep{engine: e, pace: pace, gone: func(l *lookup.Reader, name string) (uint64, error) {
		_, newest, err := l.Life(name, l.State.Progress.Head)
		if err != nil {
			return 0, err
		}
		return l.Gone(name, newest)
	}}
	defer e.sweepLeft.Store(0)
	if err := w.remove(ctx, p); err != nil {
		return w.done, pebbledb.WrapDamage(err)
	}
	if err := e.pruneSwept(ctx); err != nil {
		return w.done, err
	}
	if err := e.forgetReasons(ctx); err != nil {
		return w.done, pebbledb.WrapDamage(err)
	}
	if err := e.eraseSchedules(ctx); err != nil {
		return w.done, err
	}
	return w.done, e.noteSwept(p)
}

// layersToSweep returns the number of layers that this node still has to search. It is
// above 0 until the sweep has ended.
func (e *Engine) layersToSweep() uint64 {
	if _, swept := e.Scavenged(); swept {
		return 0
	}
	return cmp.Or(e.sweepLeft.Load(), uint64(len(e.published.Load().Sealed)))
}

// noteSwept records that all events that are gone by a scavenge are removed. It
// becomes durable together with the removal or after it.
func (e *Engine) noteSwept(p firn.Position) error {
	if err := e.enter(); err != nil {
		return err
	}
	defer e.leave()
	if err := e.writer.Exclusively(func() error {
		return e.db.Set(keys.Meta(keys.MetaSwept), keys.AppendNumber(nil, uint64(p)), pebble.NoSync)
	}); err != nil {
		return err
	}
	e.swept.Store(uint64(p))
	return nil
}

// sweep goes through the sealed layers.
type sweep struct {
	engine *Engine
	pace   func(ctx context.Context, done Swept, bytes uint64) error
	dry    bool
	gone   func(l *lookup.Reader, name string) (uint64, error) // the revision below which a stream's events are removed
	done   Swept

	changedEvents, changedIDs []uint32 // layers whose files are to be rewritten
}

// remove leaves the layers after the scavenge alone. A later one may have made events gone
// there that schedules still need to see.
func (w *sweep) remove(ctx context.Context, scavenge firn.Position) error {
	layers := w.engine.published.Load().Sealed
	for len(layers) > 0 && layers[len(layers)-1].First > scavenge {
		layers = layers[:len(layers)-1]
	}
	if err := w.engine.writer.SaveSealed(); err != nil { // rule 4 of package ingest
		return err
	}
	w.done.Of = uint64(len(layers))
	gains, err := w.gains(ctx, layers)
	if err != nil {
		return err
	}
	for i, g := range gains {
		w.engine.sweepLeft.Store(uint64(len(gains) - i))
		bytes, err := w.step(ctx, &g.layer)
		if err == nil && g.layer.Number >= w.engine.dropped() {
			err = w.noteRemoved(g.layer.Number, bytes)
		}
		now := i == len(gains)-1 || g.all != gains[i+1].all || w.engine.shortOfSpace()
		if err == nil && (now || len(w.changedEvents) >= compactLayers) {
			err = w.compact(ctx, keys.PrefixEvent, &w.changedEvents)
		}
		if err == nil && now { // seldom, because a file has the ids of many layers
			err = w.compact(ctx, keys.PrefixIDs, &w.changedIDs)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// step sweeps one layer, and calls pace.
func (w *sweep) step(ctx context.Context, s *keys.Layer) (bytes uint64, err error) {
	if bytes, err = w.layer(ctx, s); err != nil {
		return 0, err
	}
	w.done.Layers++
	return bytes, w.pace(ctx, w.done, bytes)
}

// layer removes from one layer what is gone, and returns the size of its records.
func (w *sweep) layer(ctx context.Context, s *keys.Layer) (read uint64, err error) {
	if err := w.engine.enter(); err != nil {
		return 0, err
	}
	defer w.engine.leave()
	state := w.engine.published.Load()
	if !state.MayHide() {
		return 0, nil
	}
	l := w.engine.newReader(ctx, state)
	defer l.Close()
	if l.IsCold(s.Number) {
		return w.outline(ctx, l, s)
	}
	if v := l.InMemory(s.Number); v != nil && w.dry {
		return w.countInMemory(ctx, l, v)
	}
	it, err := pebbledb.LayerIter(w.engine.db, keys.PrefixEvent, s.Number)
	if err != nil {
		return 0, err
	}
	defer it.Close()
	m := removal.New(w.engine.db, s, inWindow(s, state.Settings, state.Progress.Head))
	if !w.dry {
		w.engine.rewriting.Lock()
		defer w.engine.rewriting.Unlock()
		m.Batch = w.engine.db.NewBatch()
		defer m.Batch.Close()
		m.NoDigests = state.Version >= command.VersionNoDigests
	}
	for ok, streams := it.First(), 1; ok; streams++ {
		if streams%pebbledb.YieldEvents == 0 {
			pebbledb.Yield()
		}
		if err := w.engine.interrupted(ctx); err != nil {
			return read, err
		}
		_, raw, first, valid := keys.ParseEventKey(it.Key())
		if !valid {
			return read, keys.DamagedKey(it.Key())
		}
		if name := string(raw); keys.Removable(name) {
			end, err := w.gone(l, name)
			if err != nil {
				return read, err
			}
			if end > first {
				if ok, err = w.stream(it, m, name, first, end); err != nil {
					return read, err
				}
				read += m.Bytes
				if !ok {
					break
				}
				if _, next, _, _ := keys.ParseEventKey(it.Key()); string(next) != name {
					continue
				}
			}
		}
		ok = it.NextPrefix()
	}
	if err := it.Error(); err != nil || w.dry {
		return read, err
	}
	if err := m.ForgetDigests(); err != nil || m.Batch.Empty() {
		return read, err
	}
	if len(m.Events) == 0 {
		return read, w.engine.commitBeside(m.Batch)
	}
	if err := m.RemoveIDs(); err != nil {
		return read, err
	}
	if err := w.engine.commitRemoval(m); err != nil {
		return read, err
	}
	w.engine.layers.Forget(s.Number)
	return read, nil
}

// stream removes a stream's events below a revision from a layer. The iterator
// is at the first of them. Afterwards it is at the key after the last one, or,
// if ok is false, at the end.
func (w *sweep) stream(it *pebble.Iterator, m *removal.Removal, name string, first, end uint64) (ok bool, err error) {
	if err := m.Begin(name, first); err != nil {
		return false, err
	}
	for ok = true; ok; ok = it.Next() {
		_, raw, revision, valid := keys.ParseEventKey(it.Key())
		if !valid || string(raw) != name || revision >= end {
			break
		}
		if w.dry {
			value := it.LazyValue()
			m.Bytes += uint64(value.Len())
			w.done.Events, w.done.Bytes = w.done.Events+1, w.done.Bytes+uint64(value.Len())
			continue
		}
		value, err := it.ValueAndErr()
		if err == nil {
			err = m.Add(revision, value)
		}
		if err != nil {
			return false, err
		}
		w.done.Events, w.done.Bytes = w.done.Events+1, w.done.Bytes+uint64(len(value))
	}
	if w.dry {
		return ok, it.Error()
	}
	return ok, m.End()
}

// commitBeside commits a batch of a background task.
func (e *Engine) commitBeside(b *pebble.Batch) error {
	if err := e.writer.WaitForRoom(b); err != nil {
		return err
	}
	return e.writer.Exclusively(func() error {
		return b.Commit(pebble.NoSync)
	})
}

// deleteBeside deletes a key for a background task.
func (e *Engine) deleteBeside(key []byte) error {
	return e.writer.Exclusively(func() error { return e.db.Delete(key, pebble.NoSync) })
}
