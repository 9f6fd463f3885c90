package history

import (
	"cmp"
	"context"
	"iter"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/snapshot"
)

// Source loads states and events of a past.
type Source interface {
	// State returns the fold's state at an end. It should be cheap: a snapshot and
	// the events after it. It sets Partial if the state lacks hidden events.
	State(ctx context.Context, end uint64) (snapshot.Computed, error)

	// Events yields the visible events with from <= revision < end, in order.
	Events(ctx context.Context, from, end uint64) iter.Seq2[firn.Event, error]
}

// Past is the past of one stream, as seen by one fold.
type Past struct {
	Fold   snapshot.Fold
	Source Source

	// The visible events are those with Begin <= revision < End. Events before
	// Begin were truncated or have expired; only snapshots may include them.
	Begin, End uint64
}

// step is an event with the states before and after it.
type step struct {
	event         *firn.Event
	before, after rawjson.Value
	partial       bool
}

// replay calls visit for each event in a range, with the states before and
// after it. The text of these states does not change later, so visit may keep
// parts of it.
func (p *Past) replay(ctx context.Context, from, end uint64, visit func(*step) error) error {
	return p.apply(ctx, from, end, visit, func(state snapshot.State, begin []byte) applier {
		last := begin
		return func(ctx context.Context, e *firn.Event) (before, after rawjson.Value, err error) {
			if err := state.Apply(ctx, e); err != nil {
				return before, after, err
			}
			text, err := state.JSON()
			if err != nil {
				return before, after, err
			}
			// Both are parsed again, so that equal parts are recognised by their text.
			if before, err = parse(last); err != nil {
				return before, after, err
			}
			last = text
			after, err = parse(text)
			return before, after, err
		}
	})
}

// changes is like replay, for a visit that only compares the two states: they can
// lack members that are equal in both.
func (p *Past) changes(ctx context.Context, from, end uint64, visit func(*step) error) error {
	if state, err := p.Fold.Start(nil); err != nil {
		return err
	} else if _, ok := state.(changer); !ok {
		return p.replay(ctx, from, end, visit)
	}
	return p.apply(ctx, from, end, visit, func(state snapshot.State, _ []byte) applier { return state.(changer).Change })
}

// changer is a state that knows what an event changes in it. Declared folds have such.
type changer interface {
	Change(ctx context.Context, e *firn.Event) (before, after rawjson.Value, err error)
}

// applier applies an event and returns the states before and after it.
type applier func(ctx context.Context, e *firn.Event) (before, after rawjson.Value, err error)

func (p *Past) apply(ctx context.Context, from, end uint64, visit func(*step) error, with func(state snapshot.State, begin []byte) applier) error {
	if from >= end {
		return nil
	}
	begin, err := p.Source.State(ctx, from)
	if err != nil {
		return err
	}
	state, err := p.Fold.Start(begin.State)
	if err != nil {
		return err
	}
	apply := with(state, begin.State)
	for e, err := range p.foldable(ctx, from, end) {
		if err != nil {
			return err
		}
		s := step{event: &e, partial: begin.Partial}
		if s.before, s.after, err = apply(ctx, &e); err != nil {
			return err
		}
		if err := visit(&s); err != nil {
			return err
		}
	}
	return nil
}

// foldable yields the events of a range, and ends with an error at a gap or a failed upcast.
func (p *Past) foldable(ctx context.Context, from, end uint64) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		for e, err := range p.gapless(ctx, from, end) {
			if err == nil && e.Fault != nil {
				err = e.Fault
			}
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}

// gapless yields the events of a range, and ends with an error at a gap.
func (p *Past) gapless(ctx context.Context, from, end uint64) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		next := firn.Revision(from)
		for e, err := range p.Source.Events(ctx, from, end) {
			if err == nil && e.Revision > next {
				err = snapshot.GapError(e.Stream, next, e.Revision-1)
			}
			if !yield(e, err) || err != nil {
				return
			}
			next = e.Revision + 1
		}
		if uint64(next) < end {
			yield(firn.Event{}, snapshot.GapError("", next, firn.Revision(end-1)))
		}
	}
}

func parse(state []byte) (rawjson.Value, error) {
	v, err := rawjson.Parse(state, firn.SnapshotBytesMax)
	if err != nil {
		return v, firn.Errorf(firn.ErrInternal, "a state is not valid JSON: %v", err)
	}
	return v, nil
}

// ClaimedActor returns [firn.EventInfo].ClaimedActor for an event.
func ClaimedActor(e *firn.Event) string {
	if len(e.Metadata) > 0 {
		if v, err := rawjson.Parse(e.Metadata, firn.EventBytesMax); err == nil {
			if actor := v.Member(rawjson.NewName("actor")); actor != nil && actor.Kind() == rawjson.String && actor.Text() != e.Actor {
				return shortened(actor.Text())
			}
		}
	}
	return ""
}

// Author names who caused an event: the authenticated user, and beside it the name that
// the event claims. That one is quoted, so that it cannot imitate the rest of a line.
func Author(actor, claimed string) string {
	if claimed == "" {
		return actor
	}
	if actor == claimed { // see [firn.EventInfo]
		actor = ""
	}
	return strings.TrimSpace(actor + " (claimed: " + strconv.Quote(claimed) + ")")
}

func shortened(s string) string {
	if len(s) <= firn.ActorBytesMax {
		return s
	}
	return strings.ToValidUTF8(s[:firn.ActorBytesMax-len("…")], "") + "…"
}

func described(e *firn.Event) *firn.EventInfo {
	claimed := ClaimedActor(e)
	return &firn.EventInfo{Revision: e.Revision, Position: e.Position, Time: e.Time, ID: e.ID, Type: e.Type, Actor: cmp.Or(e.Actor, claimed), ClaimedActor: claimed}
}
