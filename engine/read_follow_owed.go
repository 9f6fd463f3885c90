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
	counts  func(stream, typ string) bool // reports whether such a missed event ends the subscription
	expired skipper                       // as of began

	// A follower that was opened below VersionHolds has no beginning, so it must reach the head first.
	inForce, wasAtHead bool
}

// FollowOwed is like Follow, with the rules of [firn.Store.Subscribe] for hidden events. anew gives the
// follower its beginning; otherwise it has that of the query. An event can be missed only if
// counts accepts its stream and stored type; "" is any type. Below [command.VersionHolds], the follower
// returns only visible events.
func (e *Engine) FollowOwed(q firn.Query, anew bool, now time.Time, counts func(stream, typ string) bool) (*Follower, error) {
	f, err := e.Follow(q)
	s := e.store.State()
	if err != nil {
		return nil, err
	}
	f.owed = &owed{
		began: q.Began, inForce: s.Version >= command.VersionHolds,
		counts:  func(stream, typ string) bool { return !q.AcceptMissed && counts(stream, typ) },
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

// missedEnd returns the revision below which a stream's events are missed, if they are owed.
func (o *owed) missedEnd(l *lookup.Reader, stream string) (firn.Revision, error) {
	_, life, err := l.Life(stream, l.State.Progress.Head)
	if isTombstoned := life != nil && life.Tombstoned > 0; isTombstoned || err != nil || !o.counts(stream, "") {
		return 0, err
	}
	end, err := l.FirstVisible(stream, removedAsOf(l.State))
	return firn.Revision(end), err
}

// withMissed ends a batch at the first missed event that its source may have left out.
func (f *Follower) withMissed(ctx context.Context, events []Followed, through firn.Position) ([]Followed, error) {
	s := f.engine.store.State() // it has every scavenge whose sweep the source can have met
	if f.at+1 >= f.state.Tail.First || !f.owed.mayMissAfter(s, f.at) {
		return events, nil
	}
	var first *Followed
	err := f.engine.store.WithReader(ctx, s, func(l *lookup.Reader) (err error) {
		if f.stream != "" {
			from, err := l.NextAt(f.stream, f.at)
			if err == nil {
				first, err = f.missedInStream(ctx, l, f.stream, from, through)
			}
			return err
		}
		if s.ScavengedAt() > max(f.at, f.owed.began.Position) {
			first, err = f.missedInLayers(ctx, l, min(through, s.ScavengedAt()))
		}
		return err
	})
	if first != nil {
		events = append(slices.DeleteFunc(events, func(e Followed) bool { return e.Position >= first.Position }), *first)
	}
	return events, err
}

// missedInLayers searches the layers' chunks, because the indexes have no swept events.
func (f *Follower) missedInLayers(ctx context.Context, l *lookup.Reader, through firn.Position) (first *Followed, _ error) {
	streams, searched := f.scan.scope, map[string]bool{}
	streams.changes = false
	gone := lookup.Ranks{Bound: lookup.Bound{Position: l.State.Progress.Head, WithHidden: true}}
	for p := f.at + 1; p <= through; {
		chunk, next, err := f.chunkAt(ctx, l, &streams, p)
		if err != nil {
			return nil, err
		}
		for p = next; chunk != nil && chunk.Covers(p) && p <= through; p++ {
			stream, revision := chunk.At(p)
			if !streams.wants(stream) || searched[stream] {
				continue
			}
			var missed *Followed
			isGone, err := gone.HidesAt(l, stream, revision, p)
			if isGone && err == nil {
				searched[stream] = true
				missed, err = f.missedInStream(ctx, l, stream, revision, through)
			}
			if err != nil {
				return nil, err
			}
			if missed != nil {
				first, through = missed, missed.Position-1
			}
		}
	}
	return first, nil
}

// chunkAt returns a position and its chunk, or else nil and a later position before which nothing is owed.
func (f *Follower) chunkAt(ctx context.Context, l *lookup.Reader, streams *scope, p firn.Position) (*keys.Chunk, firn.Position, error) {
	if err := f.engine.store.Interrupted(ctx); err != nil {
		return nil, p, err
	}
	expired, err := f.owed.expired.knownExpired(l, f.owed.excused(), lookup.Positions{From: p, To: f.owed.began.Position})
	if err != nil || !expired.IsEmpty() {
		return nil, expired.To + 1, err
	}
	layer, _ := layers.Find(l.State.Sealed, p)
	sum, err := readSummary(l, layer)
	if err != nil || !mayHold(&sum, streams, &f.types) {
		return nil, layer.Last + 1, err
	}
	chunk, err := layers.ReadChunk(l.DB, layer, p)
	return chunk, p, err
}

// missedInStream returns the first missed event of a stream from a revision on and up to a position, or nil.
func (f *Follower) missedInStream(ctx context.Context, l *lookup.Reader, stream string, from uint64, through firn.Position) (*Followed, error) {
	end, err := f.owed.missedEnd(l, stream)
	if err != nil {
		return nil, err
	}
	excused, err := l.FirstVisible(stream, f.owed.excused())
	if from = max(from, excused, f.revision); err != nil || from >= uint64(end) {
		return nil, err
	}
	next, err := l.NextAt(stream, l.State.Progress.Head)
	if err != nil {
		return nil, err
	}
	for src := (&storedSource{stream: stream, next: from, end: min(uint64(end), next)}); ; {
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
				return &Followed{Stream: stream, Position: n.Position, Missed: firn.Missed(stream, n.Revision, end-1, n.Position)}, err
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
		d, err := record.ParseDraft(e.Client)
		if err != nil {
			return false, keys.DamagedRecord(&e.Node, e.Stream, err)
		}
		return f.types.wants(d.Type) && f.matching.Matches(e.Stream, &d) && f.owed.counts(e.Stream, string(d.Type)), nil
	}
	typ := remnants.Events[uint64(e.Node.Revision)-remnants.First].Type
	hasType := func(item match.Item) bool {
		return len(item.StoredTypes) == 0 || slices.Contains(item.StoredTypes, typ)
	}
	mayMatch := f.matching == nil || slices.ContainsFunc(f.matching.Items, hasType)
	return typ == "" || f.types.wants([]byte(typ)) && mayMatch && f.owed.counts(e.Stream, typ), nil
}
