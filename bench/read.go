package bench

import (
	"context"
	"iter"

	"github.com/firndb/firn"
)

// loader is one client that reads whole streams.
type loader struct {
	store   firn.Store
	pool    *pool
	data    *Samples
	streams draw
}

func (b *bench) newLoader(store firn.Store, p *pool) *loader {
	return &loader{store: store, pool: p, data: b.data, streams: b.newDraw(p)}
}

// load is one call: a stream drawn from all of its sort, read to its end.
func (l *loader) load(ctx context.Context, lap func(events int) bool) error {
	events, err := l.read(ctx, l.streams.one())
	if err == nil {
		lap(events)
	}
	return err
}

// read looks at every field that a program would use, so that none of the work of
// getting it can be left out.
func (l *loader) read(ctx context.Context, stream string) (events int, err error) {
	var last firn.Position
	for e, err := range l.store.Read(ctx, firn.Query{Stream: stream}) {
		if err != nil {
			return 0, err
		}
		if e.Revision != firn.Revision(events) || e.Position <= last || e.ID.IsZero() || e.Type != EventType ||
			e.Time.IsZero() || !l.data.intact(e.Data) {
			return 0, firn.Errorf(firn.ErrDamaged, "event %d of %q came as revision %d, position %d after %d, type %.64q, %d bytes: not what was written",
				events, stream, e.Revision, e.Position, last, e.Type, len(e.Data))
		}
		last = e.Position
		events++
	}
	if !l.pool.isFinished(uint64(events)) {
		return 0, firn.Errorf(firn.ErrDamaged, "%q came with %d events; %d were written", stream, events, l.pool.length)
	}
	return events, nil
}

// scanning is a call that reads events in order of position. Each [ScanEvents] of them are a lap,
// so that a read which takes longer than the run is measured too.
func scanning(read func(context.Context) iter.Seq2[firn.Event, error]) call {
	return func(ctx context.Context, lap func(events int) bool) error {
		var last firn.Position
		events := 0
		for e, err := range read(ctx) {
			if err != nil {
				return err
			}
			if e.Position <= last || e.ID.IsZero() || e.Type == "" || e.Time.IsZero() || e.Stream == "" {
				return firn.Errorf(firn.ErrDamaged, "position %d came after position %d (stream %.64q, type %.64q)", e.Position, last, e.Stream, e.Type)
			}
			last = e.Position
			if events++; events%ScanEvents == 0 && !lap(ScanEvents) {
				return nil
			}
		}
		if events == 0 {
			return firn.Errorf(firn.ErrInvalid, "there is nothing to read: no event came")
		}
		if events%ScanEvents > 0 {
			lap(events % ScanEvents)
		}
		return nil
	}
}

// newScanner returns a client that reads everything.
func (b *bench) newScanner(client int) call {
	return scanning(func(ctx context.Context) iter.Seq2[firn.Event, error] {
		return b.store(client).Read(ctx, firn.Query{All: true})
	})
}

// followers returns clients that subscribe from the beginning, until they have caught up.
func (b *bench) followers(q firn.Query) func(client int) call {
	return func(client int) call {
		return scanning(func(ctx context.Context) iter.Seq2[firn.Event, error] { return CatchUp(ctx, b.store(client), q) })
	}
}

// CatchUp yields the events of a subscription until it has caught up.
func CatchUp(ctx context.Context, store firn.Store, q firn.Query) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		for m, err := range store.Subscribe(ctx, q) {
			if m.Mark != nil && m.Mark.Kind != firn.CaughtUp {
				continue
			}
			if m.Mark != nil || !yield(m.Event, err) {
				return
			}
		}
	}
}
