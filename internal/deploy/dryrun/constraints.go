package dryrun

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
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
		r.refused.add(e, nil)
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

// refusedEvents finds the types whose newest event a fold could not evaluate, if it were new. The application
// most likely still writes such events. Older ones, and those that only break a constraint, are history.
type refusedEvents struct {
	mu     sync.Mutex
	newest map[string]checkedEvent // by type
}

type checkedEvent struct {
	event   firn.Event        // only what names it
	refusal *snapshot.Refusal // nil: it would be accepted
}

func (r *refusedEvents) add(e *firn.Event, refusal *snapshot.Refusal) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.newest == nil {
		r.newest = map[string]checkedEvent{}
	}
	if known, isKnown := r.newest[e.Type]; e.Position > known.event.Position && (isKnown || len(r.newest) < metTypesMax) {
		r.newest[e.Type] = checkedEvent{firn.Event{Stream: e.Stream, Revision: e.Revision, Position: e.Position, Type: e.Type}, refusal}
	}
}

// notes leaves out the refusals for which isDeployed holds. It may be nil.
func (r *refusedEvents) notes(noValues bool, isDeployed func(*checkedEvent) bool) (notes []string) {
	for _, typ := range slices.Sorted(maps.Keys(r.newest)) {
		e := r.newest[typ]
		if e.refusal == nil || e.refusal.Cause == nil || isDeployed != nil && isDeployed(&e) {
			continue
		}
		note := "the newest event of the type " + typ + " would be refused if appended today"
		if !noValues {
			note += fmt.Sprintf(": %s: %v", nameOf(&e.event), e.refusal)
		}
		notes = append(notes, note+"; let the fold allow for such events, or first let the application append one that fits")
	}
	return notes
}
