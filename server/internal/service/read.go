package service

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/engine/subscription"
)

// Records yields the selected events as encoded records. The bytes of a record
// are valid until the next step.
func (s *Service) Records(ctx context.Context, q firn.Query) iter.Seq2[record.Stored, error] {
	return s.records(ctx, q, (*engine.Engine).Records)
}

// recordReader is a method of the engine.
type recordReader func(*engine.Engine, context.Context, firn.Query, time.Time) iter.Seq2[record.Stored, error]

func (s *Service) records(ctx context.Context, q firn.Query, from recordReader) iter.Seq2[record.Stored, error] {
	return read(ctx, s, &q, func(e *engine.Engine, sh *shapes, asked firn.Query, again bool) iter.Seq2[record.Stored, error] {
		records := from(e, ctx, asked, s.options.Now())
		if q.Raw || !sh.any {
			return records
		}
		p := shaper{sh: sh}
		return shown(&q, again, records, func(stored *record.Stored) (wanted bool, err error) {
			var typ string
			*stored, typ, err = p.record(ctx, *stored)
			return wantsStored(&q, typ, stored), err
		})
	})
}

// Read is [firn.Store.Read].
func (s *Service) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	q = q.Clone()
	return read(ctx, s, &q, func(e *engine.Engine, sh *shapes, asked firn.Query, again bool) iter.Seq2[firn.Event, error] {
		return sh.upcast(ctx, &q, again, e.Read(ctx, asked, s.options.Now()))
	})
}

// readAt is like Read, as of a sight.
func (s *Service) readAt(ctx context.Context, at engine.Sight, q firn.Query) iter.Seq2[firn.Event, error] {
	return read(ctx, s, &q, func(_ *engine.Engine, sh *shapes, asked firn.Query, again bool) iter.Seq2[firn.Event, error] {
		return sh.upcast(ctx, &q, again, at.Read(ctx, asked))
	})
}

// upcast yields what q selects of the engine's events, which may be more.
func (sh *shapes) upcast(ctx context.Context, q *firn.Query, again bool, events iter.Seq2[firn.Event, error]) iter.Seq2[firn.Event, error] {
	if q.Raw || !sh.any {
		return events
	}
	return shown(q, again, events, func(e *firn.Event) (wanted bool, err error) {
		err = sh.event(ctx, e)
		return wants(q, cmp.Or(sh.renamed(e), e)), err
	})
}

// shown yields events after upcasting them with show. If the engine was asked
// for more than q selects, it filters them, and applies the limit.
func shown[T any](q *firn.Query, again bool, all iter.Seq2[T, error], show func(*T) (wanted bool, err error)) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		left := q.Limit
		for event, err := range all {
			wanted := true
			if err == nil {
				wanted, err = show(&event)
			}
			if err == nil && again && !wanted {
				continue
			}
			if err == nil && again && left == 1 && q.Mark != nil && !q.Backwards {
				err = lowerMark(q.Mark, &event)
			}
			if !yield(event, err) || err != nil {
				return
			}
			if left--; again && left == 0 && q.Limit > 0 {
				return
			}
		}
	}
}

// lowerMark makes the mark of a read a checkpoint at its last event or record.
func lowerMark(m *firn.Mark, event any) error {
	m.Kind = firn.Checkpoint
	if stored, ok := event.(*record.Stored); ok {
		n, _, err := record.ParseNode(stored.Stream, stored.Bytes)
		m.At, m.Time = stored.Position, record.Time(n.Time)
		return err
	}
	e := event.(*firn.Event)
	m.At, m.Time = e.Position, e.Time
	return nil
}

// checkCheckpoint is [engine.Engine.CheckCheckpoint] on a replica that may lag.
func (s *Service) checkCheckpoint(ctx context.Context, e *engine.Engine, q *firn.Query) error {
	err := e.CheckCheckpoint(q)
	if !errors.Is(err, firn.ErrOtherHistory) {
		return err
	}
	// The checkpoint may be ahead of this node only, and not of the cluster.
	if _, err := s.consistent(ctx, firn.Consistency{}); err != nil {
		return err
	}
	return e.CheckCheckpoint(q)
}

func read[T any](ctx context.Context, s *Service, q *firn.Query, from func(e *engine.Engine, sh *shapes, asked firn.Query, again bool) iter.Seq2[T, error]) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var none T
		if err := q.Check(); err != nil {
			yield(none, err)
			return
		}
		r, err := s.serving(ctx, q)
		if err != nil {
			yield(none, err)
			return
		}
		if err := subscription.CheckHistory(r.Engine, q.History); err != nil {
			yield(none, err)
			return
		}
		if err := s.checkCheckpoint(ctx, r.Engine, q); err != nil {
			yield(none, err)
			return
		}
		s.reads.Add(1)
		sh := s.shapes.of(r.Engine)
		if _, err := sh.tags.Compile(q.Match); err != nil && !q.Raw {
			yield(none, err) // the engine may have the rule by now, but sh would not show its tags
			return
		}
		asked, again := sh.asked(*q)
		from(r.Engine, sh, asked, again)(yield)
	}
}

// Stream is [firn.Store].Stream with a consistency.
func (s *Service) Stream(ctx context.Context, name string, at firn.Point, c firn.Consistency) (firn.StreamInfo, error) {
	if err := firn.CheckStreamName(name); err != nil {
		return firn.StreamInfo{}, err
	}
	r, err := s.consistent(ctx, c)
	if err != nil {
		return firn.StreamInfo{}, err
	}
	return r.Engine.Stream(ctx, name, at, s.options.Now())
}

// Streams is [firn.Store.Streams].
func (s *Service) Streams(ctx context.Context, q firn.StreamQuery) iter.Seq2[firn.StreamInfo, error] {
	q = q.Clone()
	return func(yield func(firn.StreamInfo, error) bool) {
		if err := q.Check(); err != nil {
			yield(firn.StreamInfo{}, err)
			return
		}
		r, err := s.consistent(ctx, q.Consistency)
		if err != nil {
			yield(firn.StreamInfo{}, err)
			return
		}
		r.Engine.Streams(ctx, q, s.options.Now())(yield)
	}
}

// StreamNames is [engine.Engine.StreamNames].
func (s *Service) StreamNames(ctx context.Context, q firn.StreamQuery) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		r, err := s.consistent(ctx, q.Consistency)
		if err != nil {
			yield("", err)
			return
		}
		r.Engine.StreamNames(ctx, q)(yield)
	}
}

// Head is [firn.Store.Head].
func (s *Service) Head(ctx context.Context, c firn.Consistency) (firn.Position, time.Time, error) {
	r, err := s.consistent(ctx, c)
	if err != nil {
		return 0, time.Time{}, err
	}
	position, at := r.Engine.Head()
	return position, at, nil
}

// Resolve turns a position or a moment into a position, so that several calls
// can ask about the same past. open says that p is a moment, and that events
// with a time up to it may still be appended.
func (s *Service) Resolve(ctx context.Context, p firn.Point, c firn.Consistency) (position firn.Position, open bool, err error) {
	r, err := s.consistent(ctx, c)
	if err != nil {
		return 0, false, err
	}
	return r.Engine.Resolve(p, s.options.Now())
}

// Stats returns statistics of this node's store.
func (s *Service) Stats(ctx context.Context, c firn.Consistency) (engine.Stats, error) {
	r, err := s.consistent(ctx, c)
	if err != nil {
		return engine.Stats{}, err
	}
	stats, err := r.Engine.Stats()
	stats.Scavengeable = s.scavengeable()
	return stats, err
}

// Verify checks every invariant of this node's store.
func (s *Service) Verify(ctx context.Context, progress func(done, total uint64)) (engine.Report, error) {
	r, err := s.current()
	if err != nil {
		return engine.Report{}, err
	}
	return r.Engine.Verify(ctx, progress)
}

// FromArchive reports whether an error is the bucket's. Another node would answer the same.
func FromArchive(err error) bool { return engine.FromArchive(err) }
