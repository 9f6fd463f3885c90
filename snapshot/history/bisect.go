package history

import (
	"context"
	"math/bits"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
)

// Bisect finds the first event after which the condition holds, assuming that
// it holds from then on. To notice conditions that change more than once, it
// first checks the first and the last event and a sample between them, about as
// many as the search itself needs. Then it does a binary search in the first
// interval in which the condition began to hold. It loads about twice the
// logarithm of the number of events in states.
func (p *Past) Bisect(ctx context.Context, c *Condition) (firn.Bisected, error) {
	return p.search(ctx, func(known *Past, _ uint64) (firn.Bisected, error) { return known.bisect(ctx, c) })
}

func (p *Past) bisect(ctx context.Context, c *Condition) (firn.Bisected, error) {
	var b firn.Bisected
	holds := func(revision uint64) (bool, error) {
		b.Loads++
		s, err := p.Source.State(ctx, revision+1)
		if err != nil {
			return false, err
		}
		state, err := jq.Decode(s.State)
		if err != nil {
			return false, err
		}
		return c.holds(ctx, revision, state, func() (firn.Event, error) { return p.event(ctx, revision) })
	}
	looked, err := p.sample(holds, &b)
	if err != nil {
		return b, err
	}
	last := len(looked) - 1
	b.AtStart, b.AtEnd = looked[0].holds, looked[last].holds
	first := 0 // the first look at which the condition held
	for i, l := range looked {
		if i > 0 && l.holds != looked[i-1].holds {
			b.Changes++
		}
		if l.holds && !looked[first].holds {
			first = i
		}
	}
	switch {
	case b.AtStart:
		return b, p.found(ctx, &b, p.Begin)
	case !looked[first].holds:
		return b, nil
	}
	low, high := looked[first-1].revision, looked[first].revision // at low it does not hold, at high it does
	for high-low > 1 {
		middle := low + (high-low)/2
		yes, err := holds(middle)
		if err != nil {
			return b, err
		}
		if yes {
			high = middle
		} else {
			low = middle
		}
	}
	return b, p.found(ctx, &b, high)
}

type look struct {
	revision uint64
	holds    bool
}

// sample checks the first event, the last one, and evenly spaced ones between
// them: as many as the number of events has binary digits.
func (p *Past) sample(holds func(uint64) (bool, error), b *firn.Bisected) ([]look, error) {
	n := p.End - p.Begin
	parts := min(uint64(bits.Len64(n))+1, max(n-1, 1))
	var looked []look
	for i := range parts + 1 {
		revision := p.Begin + (n-1)/parts*i + (n-1)%parts*i/parts
		if len(looked) > 0 && looked[len(looked)-1].revision == revision {
			continue
		}
		yes, err := holds(revision)
		if err != nil {
			return nil, err
		}
		looked = append(looked, look{revision, yes})
	}
	return looked, nil
}

// event returns the event with this revision.
func (p *Past) event(ctx context.Context, revision uint64) (e firn.Event, err error) {
	for e, err = range p.foldable(ctx, revision, revision+1) { // yields the event or an error
		break
	}
	return e, err
}

// found fills in the result for the event with this revision.
func (p *Past) found(ctx context.Context, b *firn.Bisected, revision uint64) error {
	e, err := p.event(ctx, revision)
	if err != nil {
		return err
	}
	b.Found, b.Event = true, described(&e)
	after, err := p.Source.State(ctx, revision+1)
	if err != nil {
		return err
	}
	b.HasState = after.State
	b.Loads++
	if revision > p.Begin {
		before, err := p.Source.State(ctx, revision)
		if err != nil {
			return err
		}
		b.Had = before.State
		b.Loads++
	}
	return nil
}
