package dryrun

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// checkedReplay folds one stream, and checks each stored event as if it were new.
type checkedReplay struct {
	fold    *snapshot.Declared
	refused *refusedEvents // nil: they are not counted

	before, state []byte     // around the last event; nil: the initial state
	last          firn.Event // its Stream is "" before the first one
	failure       error      // of the fold at the last event
	hasErased     bool
}

// apply takes an event that is upcast. An error is not the event's fault.
func (r *checkedReplay) apply(ctx context.Context, e *firn.Event) error {
	if r.failure != nil {
		return nil
	}
	r.before, r.last, r.hasErased = r.state, *e, r.hasErased || e.Erased
	next, err := r.fold.Check(ctx, r.state, e)
	refusal, isRefused := errors.AsType[*snapshot.Refusal](err)
	switch {
	case errors.Is(err, firn.ErrDamaged): // an earlier event has left a state that no rule can read
		r.failure = err
		return nil
	case !isRefused:
		r.state = next
		return err
	}
	computed, err := snapshot.Computed{State: r.before}.Continue(ctx, r.fold, func(yield func(firn.Event, error) bool) { yield(*e, nil) })
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, firn.ErrUnavailable):
		return err
	case err != nil:
		r.failure = err
	default:
		r.state = computed.State
		r.refused.add(e, refusal)
	}
	return nil
}

// refusedEvents counts the stored events that a fold would refuse if they were new. The application
// that wrote them may still write such events.
type refusedEvents struct {
	mu      sync.Mutex
	count   uint64
	first   firn.Event
	refusal *snapshot.Refusal // of first
}

func (r *refusedEvents) add(e *firn.Event, refusal *snapshot.Refusal) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.count++; r.count == 1 || e.Position < r.first.Position {
		r.first, r.refusal = *e, refusal
	}
}

func (r *refusedEvents) notes(noValues bool) []string {
	if r.count == 0 {
		return nil
	}
	note := Count(r.count, "stored event") + " would be refused if appended today"
	if !noValues {
		note += fmt.Sprintf("; the first is %s: %v", nameOf(&r.first), r.refusal)
	}
	return []string{note}
}
