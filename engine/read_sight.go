package engine

import (
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// Sight is the store at one head and one time, for callers that keep something derived
// from the visible events. Its answers agree with each other while the store moves on. It
// holds no resources of Pebble.
type Sight struct {
	engine *Engine
	state  *lookup.State
	now    time.Time
}

// Sight returns the store as it is. now is the caller's clock, from which ages are calculated.
func (e *Engine) Sight(now time.Time) Sight { return Sight{e, e.store.State(), now} }

// Head returns the last position.
func (s Sight) Head() firn.Position { return s.state.Progress.Head }

// Now returns the time from which ages are calculated.
func (s Sight) Now() time.Time { return s.now }

// MayHide reports whether any event may be hidden.
func (s Sight) MayHide() bool { return s.state.MayHide() }

// DefinedAt returns the position of the newest change of any definition.
func (s Sight) DefinedAt() firn.Position { return s.state.Definitions.At }

// TimeAt returns the time of the event at a position, which must not be after the head.
func (s Sight) TimeAt(p firn.Position) (at time.Time, err error) {
	if p == s.Head() {
		return record.Time(s.state.Progress.Time), nil
	}
	err = s.withReader(func(l *lookup.Reader) error {
		micros, err := l.TimeAt(p)
		at = record.Time(micros)
		return err
	})
	return at, err
}

// Visible says where the visible part of a stream begins, and for how long.
type Visible struct {
	First   firn.Revision // the first visible revision; the next one if none is visible
	Deleted firn.Revision // the revisions before it were deleted or tombstoned; those from it to First were truncated or have expired
	Expires time.Time     // when the first visible event gets too old; zero: never
}

// Visible returns the visible part of each stream.
func (s Sight) Visible(streams []string) ([]Visible, error) {
	all := make([]Visible, len(streams))
	if !s.MayHide() {
		return all, nil
	}
	return all, s.withReader(func(l *lookup.Reader) (err error) {
		for i := 0; i < len(streams) && err == nil; i++ {
			all[i], err = s.visible(l, streams[i])
		}
		return err
	})
}

func (s Sight) visible(l *lookup.Reader, stream string) (v Visible, err error) {
	b := lookup.Bound{Position: s.Head(), Time: record.Micros(s.now)}
	at, err := l.Beginning(stream, b)
	v.First, v.Deleted = firn.Revision(at.First), firn.Revision(at.Deleted)
	if err != nil || at.MaxAge == 0 {
		return v, err
	}
	micros, err := l.TimeOfRevision(stream, at.First)
	if err != nil { // a scavenge after this sight may have removed it; the caller asks again
		v.Expires = s.now
		return v, nil
	}
	v.Expires = record.Time(micros).Add(duration(at.MaxAge))
	return v, nil
}

// Read returns what [Engine.Read] would have returned at the time of the sight. It ends with
// ErrConflict at an event that was scavenged or erased since, or if upcasters have changed. The
// caller must not hand the events out long after the sight, because they may have been hidden since.
func (s Sight) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	return decodedEvents(func(visit visitor) error {
		if err := checkUpcasters(s.engine.store.State(), &q, s.Head()); err != nil {
			return err
		}
		c, err := s.openQuery(ctx, &q, onlyVisible, failOnRemoval)
		if err != nil {
			return err
		}
		return c.each(ctx, visit)
	})
}

// Outdated reports whether there was a scavenge or an erasure since the sight. Each Read of several
// streams then begins with a search for what it has lost.
func (s Sight) Outdated() bool { return removedBetween(s.state, s.engine.store.State()) }

// Kept yields the events of a stream from one revision to before another, and up to a
// position, whether or not they are visible. It leaves out those that a scavenge has removed.
func (s Sight) Kept(ctx context.Context, stream string, from, end firn.Revision, until firn.Position) iter.Seq2[record.Stored, error] {
	return func(yield func(record.Stored, error) bool) {
		c, err := s.engine.openCursor(ctx, s.state, &firn.Query{Stream: stream}, skipLost, func(l *lookup.Reader) (source, lookup.Bound, error) {
			next, err := l.NextAt(stream, until)
			src := &storedSource{stream: stream, next: uint64(from), end: min(next, uint64(end))}
			return src, lookup.Bound{Position: until, WithHidden: true}, err
		})
		if err == nil {
			err = c.each(ctx, func(found *lookup.Event) bool {
				return found.Stored == nil || yield(record.Stored{Stream: stream, Position: found.Node.Position, Bytes: found.Stored}, nil)
			})
		}
		if err != nil {
			yield(record.Stored{}, err)
		}
	}
}

// Positions is like Kept, but yields only positions, and also those of removed events. It needs no
// network.
func (s Sight) Positions(stream string, from, end firn.Revision, until firn.Position) iter.Seq2[firn.Position, error] {
	return func(yield func(firn.Position, error) bool) {
		for stretch := (lookup.Stretch{End: uint64(from)}); stretch.End < uint64(end); {
			var some []firn.Position
			err := s.withReader(func(l *lookup.Reader) error {
				next, err := l.NextAt(stream, until)
				if err != nil || stretch.End >= next {
					return err
				}
				if stretch, err = l.Stretch(stream, stretch.End); err != nil {
					return err
				}
				stretch.End = max(stretch.First, min(stretch.End, next, uint64(end)))
				some, err = l.PositionsOf(stream, stretch)
				return err
			})
			if err != nil {
				yield(0, err)
				return
			}
			if len(some) == 0 {
				return
			}
			for _, position := range some {
				if !yield(position, nil) {
					return
				}
			}
		}
	}
}

func (s Sight) withReader(use func(*lookup.Reader) error) error {
	return s.engine.store.WithReader(context.Background(), s.state, use)
}
