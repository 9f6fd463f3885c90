package erasure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// replay folds a stream with constraints twice: as it is, and as an erasure would leave it. If the
// fold has only unique values, states may change, but a fold that works must not begin to fail: the
// stream would lose its other values.
type replay struct {
	stream    string
	fold      *snapshot.Declared
	reads     jq.Reads // of fold
	changed   map[firn.Revision]bool
	scheduled []eventPair
	cause     string // the change that a refusal names

	// Set by run.
	stored, erased snapshot.State
}

// eventPair is an upcast event before and after the erasure.
type eventPair struct {
	stored, erased firn.Event
	cause          string // "": they are the same
}

func (r *replay) run(ctx context.Context, t *target, s engine.Sight) error {
	visible, err := s.Visible([]string{r.stream})
	if err != nil {
		return err
	}
	if visible[0].First > visible[0].Deleted {
		if r.fold.HasOnlyUnique() {
			return nil
		}
		return r.refuse("cannot be checked, because the stream is truncated")
	}
	if r.stored, err = r.fold.Start(nil); err != nil {
		return err
	}
	if r.erased, err = r.fold.Start(nil); err != nil {
		return err
	}
	for kept, err := range s.Kept(ctx, r.stream, visible[0].First, ^firn.Revision(0), s.Head()) {
		if err != nil {
			return err
		}
		e, err := t.decoder.Stored(&kept)
		if err != nil {
			return err
		}
		upcast := t.balances.upcast(ctx, e)
		pair := eventPair{stored: upcast, erased: upcast}
		if r.changed[e.Revision] {
			c, _ := t.erase(&e)
			pair = t.balances.pairOf(ctx, &c)
		}
		if err := r.apply(ctx, &pair); errors.Is(err, errFailsAlready) {
			return nil
		} else if err != nil {
			return err
		}
	}
	for i := range r.scheduled {
		if err := r.applyScheduled(ctx, &r.scheduled[i]); err != nil {
			return err
		}
	}
	return r.compare()
}

var errFailsAlready = errors.New("the fold fails on a stored event")

// apply compares after each changed event, because a restore can return to any earlier state.
func (r *replay) apply(ctx context.Context, e *eventPair) error {
	r.cause = cmp.Or(e.cause, r.cause)
	if err := applyUpcast(ctx, r.stored, &e.stored); err != nil {
		if r.fold.HasOnlyUnique() && errors.Is(err, firn.ErrProgram) {
			return errFailsAlready
		}
		return r.refuseFailure(err, "cannot be checked, because the fold fails on a stored or scheduled event")
	}
	if err := applyUpcast(ctx, r.erased, &e.erased); err != nil {
		return r.refuseFailure(err, "would make the fold fail")
	}
	if e.cause == "" {
		return nil
	}
	return r.compare()
}

// applyScheduled also compares the constraints, which have yet to check the event.
func (r *replay) applyScheduled(ctx context.Context, e *eventPair) error {
	storedBefore, erasedBefore, err := r.states()
	if err != nil {
		return err
	}
	if err := r.apply(ctx, e); err != nil {
		return err
	}
	stored, erased, err := r.states()
	if err != nil {
		return err
	}
	was, err := r.fold.Broken(ctx, storedBefore, stored, &e.stored)
	if err != nil {
		return err
	}
	is, err := r.fold.Broken(ctx, erasedBefore, erased, &e.erased)
	if err != nil {
		return err
	}
	if !slices.EqualFunc(was, is, func(a, b *snapshot.Refusal) bool { return a.Constraint == b.Constraint }) {
		return r.refuse("would change whether a scheduled event satisfies the constraints")
	}
	return nil
}

func applyUpcast(ctx context.Context, state snapshot.State, e *firn.Event) error {
	if e.Fault != nil {
		return e.Fault
	}
	return state.Apply(ctx, e)
}

func (r *replay) states() (stored, erased []byte, err error) {
	if stored, err = r.stored.JSON(); err == nil {
		erased, err = r.erased.JSON()
	}
	return stored, erased, r.refuseFailure(err, "cannot be checked, because the state is too large")
}

func (r *replay) compare() error {
	if r.fold.HasOnlyUnique() {
		return nil
	}
	stored, erased, err := r.states()
	if err != nil {
		return err
	}
	was, err := r.protected(stored)
	if err != nil {
		return err
	}
	is, err := r.protected(erased)
	if err == nil && !maps.Equal(was, is) {
		return r.refuse("would change the state: a number, a boolean, or a field that a rule or constraint reads")
	}
	return err
}

// protected returns the values of a state that must not change, by their paths. Only text that nothing
// reads may.
func (r *replay) protected(state []byte) (map[string]string, error) {
	root, err := jq.Decode(state)
	if err != nil {
		return nil, err
	}
	values := r.reads.Of(root)
	var add func(path string, value any)
	add = func(path string, value any) {
		switch value := value.(type) {
		case []any:
			for i, item := range value {
				add(fmt.Sprintf("%s[%d]", path, i), item)
			}
		case map[string]any:
			for name, field := range value {
				add(fmt.Sprintf("%s[%q]", path, name), field)
			}
		case nil, string:
		default:
			values[path] = string(jq.Encode(value))
		}
	}
	add(".", root)
	return values, nil
}

// refuseFailure replaces an error of the fold, whose text may quote personal values. It returns others.
func (r *replay) refuseFailure(err error, effect string) error {
	if errors.Is(err, firn.ErrProgram) || errors.Is(err, firn.ErrTooLarge) {
		return r.refuse(effect)
	}
	return err
}

func (r *replay) refuse(effect string) error {
	advice := "Limit the personal rules to fields that no balance depends on"
	if r.fold.HasOnlyUnique() {
		advice = "Replace the field with a value that the fold accepts"
	}
	err := firn.Errorf(firn.ErrConflict, "nothing was erased: the fold %s has constraints, and in stream %q, erasing %s %s. %s, or force the erasure",
		r.fold.Name(), r.stream, r.cause, effect, advice)
	err.Stream = r.stream
	return err
}
