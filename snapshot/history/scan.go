package history

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// Scan checks every event. So it finds the first one after which the condition
// holds, however often the condition changes.
func (p *Past) Scan(ctx context.Context, c *Condition) (firn.Bisected, error) {
	return p.search(ctx, func(known *Past, anchor uint64) (firn.Bisected, error) { return known.scan(ctx, c, anchor) })
}

func (p *Past) scan(ctx context.Context, c *Condition, anchor uint64) (firn.Bisected, error) {
	b := firn.Bisected{Exact: true, Loads: 1}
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
		holds, err := c.holds(ctx, uint64(e.Revision), value, func() (firn.Event, error) { return e, nil })
		if err != nil {
			return b, err
		}
		if seen && holds != b.AtEnd {
			b.Changes++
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
