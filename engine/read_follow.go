package engine

import (
	"context"
	"math"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/wakeup"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/internal/testing/planted"
)

// Follower reads the events that a subscription selects, in order of position,
// up to the head. It reads one layer after the other, and the open layer from
// memory. It leaves out events that are hidden before it returns them, and returns
// the change that hid them in its turn.
// Between two calls it holds no resources of Pebble, and at most
// one layer in memory, which [Follower.Rest] releases. It must be used by one
// goroutine at a time.
type Follower struct {
	// Set by Follow, then only read.
	engine    *Engine
	stream    string // "": scan selects the streams
	types     typeFilter
	match     firn.Match
	raw       bool
	floor     firn.Position // events below are not wanted, even if they are committed later
	floorTime int64         // µs; the same for times
	revision  uint64        // the first wanted revision of stream

	withDeleted bool  // set by FollowWithDeleted, then only read
	owed        *owed // set by FollowOwed

	// Set by FollowWithHidden, then only read.
	withHidden bool
	until      firn.Position // 0: there is no end

	at    firn.Position // everything wanted up to here was returned
	state *lookup.State // the store as the current pass sees it; nil: no pass is running
	end   firn.Position // of the pass: the end of a layer, or the head
	src   source        // of the pass
	scan  scanSource    // used as src, except for the sealed layers of a single stream or a match
	out   []Followed

	matching *match.Query // match, by the upcasters of the pass

	waiter    wakeup.Waiter
	hasWaited bool // Wakeup was called

	// What the newest pass has evaluated visibility by.
	evaluatedBy hiding
	evaluatedAt time.Time

	turn fair.Turn
}

// Followed is one event that a [Follower] returns.
type Followed struct {
	record.Stored
	Revision uint64
	Change   bool   // it is returned because it records a change of life
	End      bool   // it is the last event of its append
	typ      []byte // as stored

	// Missed ends a follower from [Engine.FollowOwed] at this event, which has no bytes.
	Missed *firn.Error
}

// Batch is the result of one call of [Follower.Next].
type Batch struct {
	Events  []Followed    // valid until the next call
	Through firn.Position // everything wanted up to here has been returned
	Whole   bool          // Through is known to be the end of an append
	Head    bool          // Through is the head, and there was nothing to return
}

// Follow returns a follower for what the query selects, starting at its From,
// which must not be after the next event. It ignores the query's history,
// checkpoint time, bound and consistency.
func (e *Engine) Follow(q firn.Query) (*Follower, error) {
	f := &Follower{
		engine: e, stream: q.Stream, types: typesOf(&q), match: q.Match, raw: q.Raw, floorTime: math.MinInt64,
		scan: scanSource{engine: e, types: typesOf(&q), follows: true},
	}
	if q.Stream == "" {
		f.scan.scope = scope{category: q.Category, prefixes: q.StreamPrefixes, system: q.System, changes: true}
	} else {
		f.scan.scope = scope{stream: q.Stream, changes: true}
	}
	f.scan.heads = f.scan.scope.heads()
	return f, e.store.WithNewest(func(l *lookup.Reader) error { return f.begin(l, &q) })
}

// begin sets the follower's start.
func (f *Follower) begin(l *lookup.Reader, q *firn.Query) error {
	var err error
	if f.matching, err = compile(l.State, f.match, f.raw); err != nil {
		return err
	}
	from, head := q.From, l.State.Progress.Head
	if planted.Is(planted.ResumedTooEarly) && from.Kind() == firn.PointPosition && from.Position() > 2 {
		from = firn.PositionPoint(from.Position() - 2) // the last two come again
	}
	switch from.Kind() {
	case firn.PointEnd:
		f.at = head
		return nil
	case firn.PointRevision:
		f.revision, f.at = uint64(from.Revision()), head
		next, err := l.NextAt(f.stream, head)
		if err == nil {
			err = q.CheckBeginning(head, firn.Revision(next))
		}
		if err != nil || next <= f.revision {
			return err
		}
		p, err := l.PositionOf(f.stream, f.revision)
		f.at = p - min(p, 1)
		return err
	case firn.PointPosition:
		if err := q.CheckBeginning(head, 0); err != nil {
			return err
		}
		f.floor = from.Position()
	case firn.PointMoment:
		f.floorTime = record.Micros(from.Moment())
	}
	left, err := l.RangeFrom(from, false, head)
	f.at = min(left.From-1, head)
	return err
}

// Next returns the next events, or how far the follower has read without
// finding any. It does not wait at the head. now is the caller's clock, which
// is used to calculate ages. After an error, the next call continues where the
// last successful one ended.
func (f *Follower) Next(ctx context.Context, now time.Time) (Batch, error) {
	if f.state == nil && !f.beginPass(now) {
		if err := f.engine.store.Interrupted(ctx); err != nil {
			return Batch{}, err
		}
		return Batch{Through: f.at, Whole: true, Head: true}, nil
	}
	found, err := f.fill(ctx, now)
	through := f.reached(found)
	if err == nil && f.wantsGone() && f.src == source(&f.scan) {
		found, err = f.withGone(ctx, found, f.at, through)
	}
	if err != nil {
		f.endPass()
		return Batch{}, pebbledb.WrapDamage(err)
	}
	b := Batch{Events: f.out[:0]}
	for i := range found {
		if b.Events, err = f.appendWanted(b.Events, &found[i]); err != nil {
			f.endPass()
			return Batch{}, err
		}
	}
	if f.isOwed() {
		if b.Events, err = f.withMissed(ctx, b.Events, through); err != nil {
			f.endPass()
			return Batch{}, pebbledb.WrapDamage(err)
		}
		f.evaluatedBy = hidingOf(f.state)
		if f.owed.mayMissAfter(f.state, f.at) {
			f.evaluatedBy = hiding{} // the source has not left out what is removed
		}
	}
	if !f.withHidden && f.evaluatedBy != hidingOf(f.engine.store.State()) {
		if b.Events, err = f.StillVisible(b.Events, now); err != nil {
			f.endPass()
			return Batch{}, err
		}
	}
	f.out = b.Events
	f.at = through
	if f.at >= f.end {
		f.endPass()
	}
	b.Through, b.Whole = f.at, f.state == nil
	if n := len(b.Events); n > 0 && !b.Whole {
		b.Whole = b.Events[n-1].Position == f.at && b.Events[n-1].End
	}
	return b, nil
}

// beginPass begins a pass, unless the follower is at the head.
func (f *Follower) beginPass(now time.Time) bool {
	s := f.engine.store.State()
	f.skipQuiet() // after s was taken, so that no pass begins unless the follower was woken
	last := s.Progress.Head
	if f.until > 0 {
		last = min(last, f.until)
	}
	if o := f.owed; o != nil {
		o.inForce = o.inForce || o.wasAtHead && s.Version >= command.VersionHolds
		o.wasAtHead = f.at >= last
	}
	if f.at >= last {
		f.Rest()
		return false
	}
	if began := f.BeganAfter(f.at); !began.IsZero() { // the next pass has another bound
		last = min(last, began.Position)
	}
	if planted.Is(planted.HandOverLosesOne) && f.at > 0 && f.at+1 == s.Tail.First { // the first event after the sealed layers
		f.at++
	}
	f.state, f.end = s, s.Progress.Head
	f.evaluatedBy, f.evaluatedAt = hidingOf(s), now
	if f.withHidden && f.stream != "" && last-f.at > batchEvents {
		f.src = nil // a group reads a stream that catches up in many small pieces
	} else if f.at+1 >= s.Tail.First {
		f.src = &f.scan
	} else if f.stream != "" || f.matching != nil {
		f.src, f.end = nil, s.Tail.First-1
	} else if layer, ok := layers.Find(s.Sealed, f.at+1); ok {
		f.src, f.end = &f.scan, layer.Last
	}
	f.end = min(f.end, last)
	f.scan.restart(lookup.Positions{From: f.at + 1, To: f.end})
	return true
}

// endPass ends the current pass. A failed pass starts again, because what it
// found was not returned.
func (f *Follower) endPass() {
	f.state, f.src = nil, nil
	f.scan.rest()
}

// fill returns the next events of the pass, or none at its end.
func (f *Follower) fill(ctx context.Context, now time.Time) ([]lookup.Event, error) {
	matching, err := compile(f.state, f.match, f.raw)
	if err != nil {
		return nil, err
	}
	f.matching = matching
	b := lookup.Bound{Position: f.state.Progress.Head, Time: record.Micros(now), WithHidden: f.withHidden, WithDeleted: f.withDeleted}
	if !f.BeganAfter(f.at).IsZero() {
		b = f.owed.excused()
	} else if f.isOwed() {
		b.WithHidden = true
	}
	if f.src == nil {
		src, err := f.past(ctx, b)
		if err != nil {
			return nil, err
		}
		f.src = src
	}
	f.scan.bound = b
	return f.engine.readBatch(ctx, &f.turn, f.state, f.src, batchEvents)
}

// reached returns the position up to which a call of fill has read.
func (f *Follower) reached(found []lookup.Event) firn.Position {
	switch {
	case len(found) == 0 && planted.Is(planted.HighWaterMark): // what was committed during the pass counts as looked at
		return f.engine.store.State().Progress.Head
	case len(found) == 0:
		return f.end
	case f.src == source(&f.scan):
		return f.scan.reached()
	}
	return found[len(found)-1].Node.Position
}

// appendWanted adds an event to the result if it is wanted.
func (f *Follower) appendWanted(out []Followed, found *lookup.Event) ([]Followed, error) {
	n := &found.Node
	event := Followed{Stored: record.Stored{Stream: found.Stream, Position: n.Position, Bytes: found.Stored}, Revision: uint64(n.Revision)}
	if found.Stored == nil {
		if f.wantsGone() {
			out = append(out, event)
		}
		return out, nil
	}
	d, err := record.ParseDraft(found.Client)
	if err != nil {
		return nil, keys.DamagedRecord(&found.Node, found.Stream, err)
	}
	if n.Position < f.floor || n.Time < f.floorTime {
		return out, nil
	}
	change := f.scan.scope.isChange(found.Stream)
	if !change && (!f.types.wants(d.Type) || !f.matching.Matches(found.Stream, &d) || f.stream != "" && uint64(n.Revision) < f.revision) {
		return out, nil
	}
	event.Change, event.End, event.typ = change, n.Index+1 == n.Count, d.Type
	return append(out, event), nil
}

// Rest releases the memory that the follower holds, so that others may use it.
// It may be called at any time between two calls of Next, and must be called at
// the end. Callers also use it when they have to wait long for a consumer. The
// next call of Next then continues in the same layer.
func (f *Follower) Rest() {
	f.scan.spent = 0 // a slow consumer needs a few events, not a layer
	f.state, f.src = nil, nil
	f.scan.rest()
	f.scan.out, f.out = nil, nil
}

// Behind reports whether there are committed events that the follower has not
// read yet.
func (f *Follower) Behind() bool {
	return f.state != nil || f.at < f.engine.store.State().Progress.Head
}

// At returns the position up to which all wanted events were returned.
func (f *Follower) At() firn.Position { return f.at }
