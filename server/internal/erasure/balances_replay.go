package erasure

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// replay folds a stream with constraints twice: as it is, and as an erasure would leave it.
type replay struct {
	stream    string
	fold      *snapshot.Declared
	changed   map[firn.Revision]bool
	scheduled []eventPair

	stored, erased snapshot.State
}

// eventPair is an upcast event before and after the erasure.
type eventPair struct{ stored, erased firn.Event }

// errNoState ends a replay whose fold fails even without the erasure, so there is nothing to protect.
var errNoState = errors.New("the fold fails on the stream")

// checkStates replays the streams that [balances.compare] could not decide.
func (t *target) checkStates(ctx context.Context, now time.Time) error {
	for _, stream := range slices.Sorted(maps.Keys(t.balances.toReplay)) {
		r := t.balances.toReplay[stream]
		delete(t.balances.toReplay, stream) // frees its states
		if err := r.run(ctx, t, t.engine.Sight(now)); err != nil && !errors.Is(err, errNoState) {
			return err
		}
	}
	return ctx.Err()
}

func (r *replay) run(ctx context.Context, t *target, s engine.Sight) error {
	visible, err := s.Visible([]string{r.stream})
	if err != nil {
		return err
	}
	if visible[0].First > visible[0].Deleted {
		return errChangesBalance(r.stream, "would change a value that the fold %s reads, and its effect is unknown because the stream is truncated", r.fold.Name())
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
		pair := eventPair{upcast, upcast}
		if r.changed[e.Revision] {
			c, _ := t.erase(&e)
			pair.erased = t.balances.upcast(ctx, c.Event)
		}
		if err := r.apply(ctx, &pair); err != nil {
			return err
		}
	}
	for i := range r.scheduled {
		if err := r.compare(); err != nil { // a schedule may never fire
			return err
		}
		if err := r.apply(ctx, &r.scheduled[i]); err != nil {
			return err
		}
	}
	return r.compare()
}

func (r *replay) apply(ctx context.Context, e *eventPair) error {
	if err := applyUpcast(ctx, r.stored, &e.stored); isFoldFailure(err) {
		return errNoState
	} else if err != nil {
		return err
	}
	err := applyUpcast(ctx, r.erased, &e.erased)
	if isFoldFailure(err) { // its text may quote personal values
		return errChangesBalance(r.stream, "would make the fold %s fail on an event of the type %q", r.fold.Name(), e.stored.Type)
	}
	return err
}

func applyUpcast(ctx context.Context, state snapshot.State, e *firn.Event) error {
	if e.Fault != nil {
		return e.Fault
	}
	return state.Apply(ctx, e)
}

func isFoldFailure(err error) bool {
	return errors.Is(err, firn.ErrProgram) || errors.Is(err, firn.ErrTooLarge)
}

func (r *replay) compare() error {
	was, err := r.protected(r.stored)
	if err != nil {
		return errNoState
	}
	if is, err := r.protected(r.erased); err != nil || !reflect.DeepEqual(was, is) {
		return errChangesBalance(r.stream, "would change the state of the fold %s: a number, a boolean, its key, or a field that a constraint names", r.fold.Name())
	}
	return nil
}

// protected returns the parts of a state that must not change, by their paths.
func (r *replay) protected(state snapshot.State) (map[string]any, error) {
	text, err := state.JSON()
	if err != nil {
		return nil, err
	}
	value, err := jq.Decode(text)
	fields, isObject := value.(map[string]any)
	if !isObject {
		return map[string]any{"": value}, err
	}
	parts, constraints := map[string]any{}, r.fold.Constraints()
	for name, field := range fields {
		namesField := func(c snapshot.Constraint) bool {
			return strings.Contains(c.Expression, "."+name) || strings.Contains(c.Expression, `"`+name+`"`)
		}
		if slices.ContainsFunc(constraints, namesField) {
			parts[name] = field
		} else {
			addAllButText(parts, name, field)
		}
	}
	return parts, nil
}

func addAllButText(parts map[string]any, path string, value any) {
	switch value := value.(type) {
	case nil, string:
	case []any:
		for i, item := range value {
			addAllButText(parts, fmt.Sprintf("%s[%d]", path, i), item)
		}
	case map[string]any:
		for name, field := range value {
			addAllButText(parts, fmt.Sprintf("%s[%q]", path, name), field)
		}
	default:
		parts[path] = value
	}
}
