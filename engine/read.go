package engine

import (
	"bytes"
	"context"
	"errors"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/streamread"
	"github.com/firndb/firn/engine/record"
)

// source returns the visible events for a query in the query's order, a batch
// at a time. It does not filter by type. Fill is called between enter and
// leave. Between two calls, a source holds no resources of Pebble, so a slow or
// lost consumer blocks nothing.
type source interface {
	// Fill returns the next events, at most about want of them, or none at the
	// end. The batch is valid until the next call. The bytes of the records never
	// change.
	Fill(ctx context.Context, l *lookup.Reader, want int) ([]lookup.Event, error)
}

// batchEvents and batchBytes are the approximate maximum size of a batch.
const (
	batchEvents = 256
	batchBytes  = streamread.BatchBytes
)

// shortEvents is how many events a read returns before it begins to yield the processor.
// A yield wakes a thread, which costs a short read more than it helps the others.
const shortEvents = 128

// Read returns the events that the query selects. now is the caller's clock,
// from which ages are calculated if the query has no bound. The caller may keep
// the events' bytes.
func (e *Engine) Read(ctx context.Context, q firn.Query, now time.Time) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		var decoder record.Decoder
		for found, err := range e.read(ctx, q, now, false) {
			var event firn.Event
			if err == nil {
				event, err = decoder.Join(found.Stream, &found.Node, bytes.Clone(found.Client))
			}
			if !yield(event, err) || err != nil {
				return
			}
		}
	}
}

// Records returns the same events as Read, in their stored form. The bytes are
// valid until the next step.
func (e *Engine) Records(ctx context.Context, q firn.Query, now time.Time) iter.Seq2[record.Stored, error] {
	return e.records(ctx, q, now, false)
}

func (e *Engine) records(ctx context.Context, q firn.Query, now time.Time, withDeleted bool) iter.Seq2[record.Stored, error] {
	return func(yield func(record.Stored, error) bool) {
		for found, err := range e.read(ctx, q, now, withDeleted) {
			stored, err := checkedRecord(found, err)
			if !yield(stored, err) || err != nil {
				return
			}
		}
	}
}

// checkedRecord returns an event in its stored form, after it has verified the client
// part.
func checkedRecord(found *lookup.Event, err error) (record.Stored, error) {
	if err != nil {
		return record.Stored{}, err
	}
	if _, damage := record.ParseDraft(found.Client); damage != nil {
		return record.Stored{}, keys.DamagedRecord(&found.Node, found.Stream, damage)
	}
	return record.Stored{Stream: found.Stream, Position: found.Node.Position, Bytes: found.Stored}, nil
}

// read returns the events that the query selects. It verifies the node part of
// each, but not the client part.
func (e *Engine) read(ctx context.Context, q firn.Query, now time.Time, withDeleted bool) iter.Seq2[*lookup.Event, error] {
	return func(yield func(*lookup.Event, error) bool) {
		for try := 1; ; try++ {
			s := e.published.Load()
			src, b, err := e.source(s, &q, now, withDeleted)
			if err != nil {
				yield(nil, pebbledb.WrapDamage(err))
				return
			}
			guard := readGuard{engine: e, began: hidingOf(s), bound: b, query: &q, mayRestart: try < readTries}
			if e.drain(ctx, s, src, &q, &guard)(yield); !guard.restart {
				return
			}
		}
	}
}

// drain returns the remaining events of a source that have the query's types and
// tags, up to the query's limit. src and guard may be nil.
func (e *Engine) drain(ctx context.Context, s *lookup.State, src source, q *firn.Query, guard *readGuard) iter.Seq2[*lookup.Event, error] {
	return func(yield func(*lookup.Event, error) bool) {
		matching, err := compile(s, q.Match, q.Raw)
		left, types, returned := q.Limit, typesOf(q), 0
		for err == nil && src != nil {
			want := batchEvents
			if q.Limit > 0 && left < uint64(want) && types.all() && (matching == nil || q.Stream == "") {
				want = int(left)
			}
			var batch []lookup.Event
			if batch, err = e.fill(ctx, s, src, want); err != nil || len(batch) == 0 {
				break
			}
			for i := 0; len(batch) > 0; i, batch = i+1, batch[1:] {
				if batch, err = guard.keep(batch, i == 0, returned); err != nil || len(batch) == 0 {
					break
				}
				ok := true
				if ok, err = isWanted(&batch[0], &types, matching); err != nil {
					break
				}
				if !ok {
					continue
				}
				if left == 1 && q.Mark != nil && !q.Backwards {
					q.Mark.Kind, q.Mark.At = firn.Checkpoint, batch[0].Node.Position
				}
				if !yield(&batch[0], nil) {
					return
				}
				if returned++; i%pebbledb.YieldEvents == pebbledb.YieldEvents-1 && returned > shortEvents {
					pebbledb.Yield()
				}
				if left--; left == 0 && q.Limit > 0 {
					return
				}
			}
		}
		if err != nil && !errors.Is(err, errRestart) {
			yield(nil, pebbledb.WrapDamage(err))
		}
	}
}

func (e *Engine) fill(ctx context.Context, s *lookup.State, src source, want int) ([]lookup.Event, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if err := e.enter(); err != nil {
		return nil, err
	}
	defer e.leave()
	e.batches.Add(1)
	e.readers.Add(1)
	defer e.readers.Add(-1)
	l := lookup.Reader{DB: e.store.For(ctx), State: s, Readers: &e.readers}
	defer l.Close()
	events, err := src.Fill(ctx, &l, want)
	if err != nil {
		return nil, err
	}
	return events, e.updateErased(events)
}

// source returns the source for a query, or nil if the result is empty, and the
// query's bound.
func (e *Engine) source(s *lookup.State, q *firn.Query, now time.Time, withDeleted bool) (source, lookup.Bound, error) {
	if err := e.enter(); err != nil {
		return nil, lookup.Bound{}, err
	}
	defer e.leave()
	l := lookup.Reader{DB: e.store, State: s}
	defer l.Close()
	b, err := l.Bound(q.Bound, q.Stream, now)
	if err != nil {
		return nil, b, err
	}
	b.WithDeleted = withDeleted
	src, err := e.sourceAsOf(&l, q, b)
	return src, b, err
}

func (e *Engine) sourceAsOf(l *lookup.Reader, q *firn.Query, b lookup.Bound) (source, error) {
	s := l.State
	if q.Mark != nil {
		if err := checkMark(s, q); err != nil {
			return nil, err
		}
		*q.Mark = firn.Mark{Kind: firn.CaughtUp, At: b.Position, History: s.Identity.History}
	}
	if q.Stream != "" {
		src, err := streamread.New(l, q, b)
		if src == nil { // not a nil pointer in the interface
			return nil, err
		}
		return src, nil
	}
	left, err := l.RangeFrom(q.From, q.Backwards, b.Position)
	if err != nil || left.From > left.To {
		return nil, err
	}
	if q.ByID() {
		return newIDSource(e.idIndex, s, q, b, left), nil
	}
	matching, err := compile(s, q.Match, q.Raw)
	if matching != nil {
		return newTagSource(e, matching, scope{category: q.Category, prefixes: q.StreamPrefixes, system: q.System}, b, left, q.Backwards), nil
	}
	return newScanSource(e, q, b, left), err
}

// isWanted reports whether the event has a wanted type, and matches.
func isWanted(found *lookup.Event, types *typeFilter, matching *match.Query) (bool, error) {
	if types.all() && matching == nil {
		return true, nil
	}
	d, err := record.ParseDraft(found.Client)
	if err != nil {
		return false, keys.DamagedRecord(&found.Node, found.Stream, err)
	}
	return types.wants(d.Type) && matching.Matches(found.Stream, &d), nil
}

// Resolve returns the position of a point, and whether later events may still
// belong to the point.
func (e *Engine) Resolve(p firn.Point, now time.Time) (pos firn.Position, open bool, err error) {
	if p.Kind() == firn.PointRevision {
		return 0, false, firn.Errorf(firn.ErrInvalid, "a revision is a place in one stream; give a position or a moment")
	}
	if err := e.enter(); err != nil {
		return 0, false, err
	}
	defer e.leave()
	l := e.reader()
	defer l.Close()
	b, err := l.Bound(p, "", now)
	return b.Position, b.Open, err
}
