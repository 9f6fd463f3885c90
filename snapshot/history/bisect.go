package history

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// Bisection also has the latest events at which the condition began or ceased to hold.
type Bisection struct {
	firn.Bisected
	Turns []Turn // oldest first; the first event searched is one if the condition holds after it
}

// Turn is an event that changed whether a condition holds.
type Turn struct {
	Event *firn.EventInfo
	Holds bool // after the event
}

const turnsMax = 20

// Bisect finds the first event after which the condition holds. It checks every event, because a
// binary search would miss a condition that held only for a while.
func (p *Past) Bisect(ctx context.Context, c *Condition) (Bisection, error) {
	if p.Begin >= p.End {
		return Bisection{}, firn.Errorf(firn.ErrNotFound, "there are no events to inspect")
	}
	known, err := p.anchored(ctx, p.Begin)
	if err != nil {
		return Bisection{}, err
	}
	anchor := known.Begin
	if anchor > p.Begin {
		known.Begin--
	}
	b, err := known.scan(ctx, c, anchor)
	b.Skipped = known.Begin - p.Begin
	b.Exact = b.Skipped == 0
	return b, err
}

// scan gets the first end whose state it may load. That is after the first event, if only the state
// after that one is whole.
func (p *Past) scan(ctx context.Context, c *Condition, anchor uint64) (b Bisection, _ error) {
	begin, err := p.Source.State(ctx, anchor)
	if err != nil {
		return b, err
	}
	state, err := p.Fold.Start(begin.State)
	if err != nil {
		return b, err
	}
	next, seen := valuesOf(state), false
	for e, err := range p.foldable(ctx, p.Begin, p.End) {
		if err != nil {
			return b, err
		}
		var value any
		if uint64(e.Revision) < anchor {
			value, err = jq.Decode(begin.State)
		} else {
			value, err = next(ctx, &e)
		}
		if err != nil {
			return b, err
		}
		holds, err := c.holds(ctx, value, &e)
		if err != nil {
			return b, err
		}
		if seen && holds != b.AtEnd {
			b.Changes++
		}
		if holds != b.AtEnd {
			b.Turns = append(b.Turns[max(0, len(b.Turns)+1-turnsMax):], Turn{described(&e), holds})
		}
		if holds && !b.Found {
			b.Found, b.Event, b.AtStart = true, described(&e), !seen
			if b.HasState, err = state.JSON(); err != nil {
				return b, err
			}
		}
		b.AtEnd, seen = holds, true
	}
	if b.Found && !b.AtStart { // to keep the state before each event would cost a pass over it
		before, err := p.Source.State(ctx, uint64(b.Event.Revision))
		b.Had = before.State
		return b, err
	}
	return b, nil
}

// valuer is a state that can show itself to jq without being written and read again.
// Declared folds have such.
type valuer interface {
	ApplyValue(ctx context.Context, e *firn.Event) (any, error)
}

// valuesOf returns a function that applies an event, and returns the state after it as jq's input.
func valuesOf(state snapshot.State) func(context.Context, *firn.Event) (any, error) {
	if v, ok := state.(valuer); ok {
		return v.ApplyValue
	}
	return func(ctx context.Context, e *firn.Event) (any, error) {
		if err := state.Apply(ctx, e); err != nil {
			return nil, err
		}
		text, err := state.JSON()
		if err != nil {
			return nil, err
		}
		return jq.Decode(text)
	}
}
