package engine

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/record"
)

// A subscription is owed every selected event that was not hidden at its beginning. Its sources leave
// out only these, so they skip and use the indexes as for a read. An owed event can be missed in two ways:
//
//   - A source returns it, but it is truncated or gone. [Follower.StillVisible] finds those.
//   - No source returns it, because it is gone. That needs a search, after each batch.
//
// Neither happens without a truncation or a scavenge after both the beginning and the follower's position.

// owed is what a follower from [Engine.FollowOwed] keeps.
type owed struct {
	began   firn.Beginning
	counts  func(stream string) bool // reports whether its missed events end the subscription
	expired skipper                  // as of began

	// A follower that was opened below VersionHolds has no beginning, so it must reach the head first.
	inForce, wasAtHead bool
}

// FollowOwed is like Follow, with the rules of [firn.Store.Subscribe] for hidden events. anew gives the
// follower its beginning; otherwise it has that of the query. Only the events of readable streams can be
// missed. Below [command.VersionHolds], it returns only visible events.
func (e *Engine) FollowOwed(q firn.Query, anew bool, now time.Time, readable func(stream string) bool) (*Follower, error) {
	f, err := e.Follow(q)
	s := e.store.State()
	if err != nil {
		return nil, err
	}
	f.owed = &owed{
		began: q.Began, inForce: s.Version >= command.VersionHolds,
		counts:  func(stream string) bool { return !q.AcceptMissed && readable(stream) },
		expired: newSkipper(e, selection{scope: f.scan.scope}, false),
	}
	f.owed.expired.wasted = math.MaxInt32 // a jump is always cheaper than the search
	if anew && f.owed.inForce && s.MayHide() {
		f.owed.began = firn.Beginning{Position: s.Progress.Head, Time: record.Time(record.Micros(now))}
		if q.From.Kind() == firn.PointEnd { // the head may have moved since
			f.owed.began.Position = f.at
		}
	}
	return f, (&firn.Query{Began: q.Began}).CheckBeginning(s.Progress.Head, 0)
}

// BeganAfter returns the follower's beginning if that is after a position, or else zero.
func (f *Follower) BeganAfter(p firn.Position) firn.Beginning {
	if !f.isOwed() || f.owed.began.Position <= p {
		return firn.Beginning{}
	}
	return f.owed.began
}

func (f *Follower) isOwed() bool { return f.owed != nil && f.owed.inForce }

// excused returns the bound that hides what the follower neither gets nor misses. It applies up to its position.
func (o *owed) excused() lookup.Bound {
	return lookup.Bound{Position: o.began.Position, Time: record.Micros(o.began.Time), AsThen: true}
}

// removedAsOf returns the bound that hides what is truncated, tombstoned or gone.
func removedAsOf(s *lookup.State) lookup.Bound {
	return lookup.Bound{Position: s.Progress.Head, WithDeleted: true}
}

// mayMissAfter reports whether an owed event after a position may be truncated, tombstoned or gone.
func (o *owed) mayMissAfter(s *lookup.State, p firn.Position) bool {
	return max(s.ScavengedAt(), s.Lives.RemovedAt()) > max(p, o.began.Position)
}

// missedEnd returns the revision up to which the follower misses a stream's events, if it is owed them.
func (o *owed) missedEnd(l *lookup.Reader, stream string) (uint64, error) {
	_, life, err := l.Life(stream, l.State.Progress.Head)
	if isTombstoned := life != nil && life.Tombstoned > 0; isTombstoned || err != nil || !o.counts(stream) {
		return 0, err
	}
	return l.FirstVisible(stream, removedAsOf(l.State))
}

// miss sets Missed for an owed event that is hidden for good, if that ends the subscription.
func (o *owed) miss(l *lookup.Reader, e *Followed) error {
	end, err := o.missedEnd(l, e.Stream)
	if e.Revision < end {
		e.Bytes, e.Missed = nil, firn.Missed(e.Stream, firn.Revision(e.Revision), firn.Revision(end-1), e.Position)
	}
	return err
}

// withMissed ends a batch at the first missed event that its source has left out. found is all that
// the source has returned.
func (f *Follower) withMissed(ctx context.Context, events []Followed, found []lookup.Event, through firn.Position) ([]Followed, error) {
	s := f.engine.store.State() // it has every scavenge whose sweep the source can have met
	if f.at+1 >= f.state.Tail.First || !f.owed.mayMissAfter(s, f.at) {
		return events, nil
	}
	err := f.engine.store.WithReader(ctx, s, func(l *lookup.Reader) (err error) {
		var first *Followed
		if f.stream != "" {
			first, err = f.missedOfStream(ctx, l, through)
		} else if s.ScavengedAt() > max(f.at, f.owed.began.Position) {
			first, err = f.missedOfLayers(ctx, l, found, min(through, s.ScavengedAt()))
		}
		if first == nil || err != nil {
			return err
		}
		events = append(slices.DeleteFunc(events, func(e Followed) bool { return e.Position >= first.Position }), *first)
		return f.owed.miss(l, &events[len(events)-1])
	})
	return events, err
}

func (f *Follower) missedOfStream(ctx context.Context, l *lookup.Reader, through firn.Position) (*Followed, error) {
	from, err := l.NextAt(f.stream, f.at)
	if err != nil {
		return nil, err
	}
	excused := uint64(0)
	if f.at < f.owed.began.Position {
		if excused, err = l.FirstVisible(f.stream, f.owed.excused()); err != nil {
			return nil, err
		}
	}
	return f.missedFrom(ctx, l, f.stream, max(from, excused, f.revision), through)
}

// missedOfLayers searches the layers' chunks, because the index of tags has no swept events.
func (f *Follower) missedOfLayers(ctx context.Context, l *lookup.Reader, found []lookup.Event, through firn.Position) (first *Followed, err error) {
	streams, began := f.scan.scope, f.owed.began.Position
	streams.changes = false
	gone, excused := lookup.Ranks{Bound: lookup.Bound{Position: l.State.Progress.Head, WithHidden: true}}, lookup.Ranks{Bound: f.owed.excused()}
	searched := map[string]bool{}
	var chunk *keys.Chunk
	for p := f.at + 1; p <= through; p++ {
		for len(found) > 0 && found[0].Node.Position < p {
			found = found[1:]
		}
		if len(found) > 0 && found[0].Node.Position == p {
			continue
		}
		if chunk == nil || !chunk.Covers(p) {
			if chunk, p, err = f.nextChunk(ctx, l, &streams, lookup.Positions{From: p, To: through}); chunk == nil {
				return first, err
			}
		}
		stream, revision := chunk.At(p)
		if !streams.wants(stream) || searched[stream] {
			continue
		}
		isGone, err := gone.HidesAt(l, stream, revision, p)
		isExcused := false
		if isGone && err == nil && p <= began {
			isExcused, err = excused.HidesAt(l, stream, revision, p)
		}
		if err != nil {
			return nil, err
		}
		if !isGone || isExcused {
			continue
		}
		searched[stream] = true
		missed, err := f.missedFrom(ctx, l, stream, revision, through)
		if err != nil {
			return nil, err
		}
		if missed != nil {
			first, through = missed, missed.Position-1
		}
	}
	return first, nil
}

// nextChunk returns the first position of left that may have an owed event, and its chunk; nil if there is none.
func (f *Follower) nextChunk(ctx context.Context, l *lookup.Reader, streams *scope, left lookup.Positions) (*keys.Chunk, firn.Position, error) {
	for !left.IsEmpty() {
		if err := f.engine.store.Interrupted(ctx); err != nil {
			return nil, 0, err
		}
		if early := (lookup.Positions{From: left.From, To: f.owed.began.Position}); !early.IsEmpty() {
			expired, err := f.owed.expired.knownExpired(l, f.owed.excused(), early)
			if err != nil {
				return nil, 0, err
			}
			if !expired.IsEmpty() {
				left.From = expired.To + 1
				continue
			}
		}
		layer, _ := layers.Find(l.State.Sealed, left.From)
		sum, err := readSummary(l, layer)
		if err != nil {
			return nil, 0, err
		}
		if mayHold(&sum, streams, &f.types) {
			chunk, err := layers.ReadChunk(l.DB, layer, left.From)
			if err != nil {
				return nil, 0, err
			}
			return chunk, left.From, nil
		}
		left.From = layer.Last + 1
	}
	return nil, 0, nil
}

// missedFrom returns the first missed event of a stream from an owed revision on and up to a position, or nil.
func (f *Follower) missedFrom(ctx context.Context, l *lookup.Reader, stream string, from uint64, through firn.Position) (*Followed, error) {
	end, err := f.owed.missedEnd(l, stream)
	if from >= end {
		return nil, err
	}
	next, err := l.NextAt(stream, l.State.Progress.Head)
	if err != nil {
		return nil, err
	}
	for src := (&storedSource{stream: stream, next: from, end: min(end, next)}); ; {
		events, err := src.Fill(ctx, l, stepEvents)
		if err != nil || len(events) == 0 {
			return nil, err
		}
		for i := range events {
			n := &events[i].Node
			if n.Position > through {
				return nil, nil
			}
			if selected, err := f.maySelect(&events[i], src.remnants); selected || err != nil {
				return &Followed{Stream: stream, Position: n.Position, Revision: uint64(n.Revision)}, err
			}
		}
	}
}

// maySelect reports whether the query selects an event, as far as its bytes or else its remnants show.
func (f *Follower) maySelect(e *lookup.Event, remnants *keys.Removed) (bool, error) {
	if e.Node.Position < f.floor || e.Node.Time < f.floorTime {
		return false, nil
	}
	if e.Stored != nil {
		return isWanted(e, &f.types, f.matching)
	}
	typ := remnants.Events[uint64(e.Node.Revision)-remnants.First].Type
	hasType := func(item match.Item) bool {
		return len(item.StoredTypes) == 0 || slices.Contains(item.StoredTypes, typ)
	}
	return typ == "" || f.types.wants([]byte(typ)) && (f.matching == nil || slices.ContainsFunc(f.matching.Items, hasType)), nil
}
