package snapshot

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/jq"
)

// Refusal is the error of [Declared.Check] for a new event that must not be stored.
type Refusal struct {
	Constraint string // "": the fold's rule has failed on the event
	Cause      error  // nil if the constraint gave false. Its text may quote values of the state
}

func (r *Refusal) Error() string {
	switch {
	case r.Constraint == "":
		return r.Cause.Error()
	case r.Cause == nil:
		return fmt.Sprintf("the constraint %s does not hold", r.Constraint)
	}
	return fmt.Sprintf("the constraint %s cannot be evaluated: %v", r.Constraint, r.Cause)
}

var errUpcasterRounded = errors.New("an upcaster has lost digits of its data; round in the upcaster, as in (… | round(2))")

// Check applies a new event to a state, and returns the next state if all constraints hold for it.
// A nil state is the initial one. The event must be upcast, and needs no time and no position. The
// next state has the same bytes as [Compute] gives, and state is not changed.
//
// In a fold with constraints, the rule and the constraints are evaluated strictly: a missing field, a
// comparison of different types or a loss of digits refuses the event. See docs/reference/folds.md.
//
// The error is a [*Refusal], unless the event is not at fault: ctx has ended, the machine was too
// slow (ErrUnavailable), the state cannot be read (ErrDamaged), or [Declared.CheckNumbers] fails.
func (d *Declared) Check(ctx context.Context, state []byte, e *firn.Event) ([]byte, error) {
	if err := d.CheckNumbers(); err != nil {
		return nil, err
	}
	switch {
	case e.Fault != nil:
		return nil, refusal(ctx, "", errors.New(e.Fault.Message)) // without its position
	case e.LostDigits:
		return nil, refusal(ctx, "", errUpcasterRounded)
	case state == nil:
		state = d.initial
	}
	if err := checkUnambiguous(e); err != nil {
		return nil, refusal(ctx, "", err)
	}
	value, err := d.decodeState(state)
	if err != nil {
		return nil, err
	}

	// The rule and all constraints share one decoded event and one decoded state.
	r, variables := d.rule(e), make([]any, 2) // $event and $before
	if r.event != nil {
		record := jq.NewRecord()
		defer record.Release()
		if variables[0], err = eventWithin(record, r.event, e); err != nil {
			return nil, refusal(ctx, "", err)
		}
	}
	if slices.ContainsFunc(d.constraints, func(c constraint) bool { return c.program.Uses("$before") }) {
		record := jq.NewRecord()
		defer record.Release()
		variables[1] = value.ValueIn(record)
	}

	var next []byte
	if d.jq {
		next, err = d.nextValue(ctx, &value, &r, e, variables[:1])
	} else {
		next, err = d.nextTree(ctx, &value, state, e)
	}
	if errors.Is(err, errRuleFails) {
		err = fmt.Errorf("the fold does not allow events of type %.64q", e.Type)
	}
	if err != nil {
		return nil, refusal(ctx, "", err)
	}
	for _, c := range d.constraints {
		if !c.appliesTo(e) {
			continue
		}
		if holds, err := value.Satisfies(ctx, c.program, variables...); !holds {
			return nil, refusal(ctx, c.Name, err)
		}
	}
	return next, nil
}

// checkUnambiguous refuses a field that is given twice. jq takes the last value, and SQL the first.
func checkUnambiguous(e *firn.Event) error {
	for _, text := range [][]byte{e.Data, e.Metadata} {
		if name, found := jsonline.RepeatedName(text); found {
			return fmt.Errorf("the field %.64q occurs twice in one object, and readers may disagree on its value; remove the duplicate", name)
		}
	}
	return nil
}

// Broken returns a refusal for each constraint that does not hold after a stored event, which has
// led from one state to another. before is nil for the initial state. Errors are as for [Declared.Check].
func (d *Declared) Broken(ctx context.Context, before, after []byte, e *firn.Event) (broken []*Refusal, _ error) {
	if before == nil {
		before = d.initial
	}
	previous, err := d.decodeState(before)
	if err != nil {
		return nil, err
	}
	state, err := d.decodeState(after)
	if err != nil {
		return nil, err
	}
	for _, c := range d.constraints {
		if !c.appliesTo(e) {
			continue
		}
		holds := false
		event, err := EventFor(c.program, e)
		if err == nil {
			holds, err = state.Satisfies(ctx, c.program, event, previous.Value())
		}
		if holds {
			continue
		}
		err = refusal(ctx, c.Name, err)
		refused, ok := errors.AsType[*Refusal](err)
		if !ok {
			return nil, err
		}
		broken = append(broken, refused)
	}
	return broken, nil
}

// refusal returns a *Refusal, unless the cause is not the event's fault.
func refusal(ctx context.Context, constraint string, cause error) error {
	switch {
	case cause == nil:
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(cause, firn.ErrUnavailable), errors.Is(cause, firn.ErrDamaged):
		return cause
	}
	return &Refusal{Constraint: constraint, Cause: cause}
}

// nextValue applies a new event to the state of a fold with jq rules, and returns its JSON.
func (d *Declared) nextValue(ctx context.Context, value *jq.State, r *rule, e *firn.Event, event []any) (_ []byte, err error) {
	staysEnded := false
	if value.IsNull() && d.restarts() {
		if staysEnded, err = d.restartUnlessEnded(ctx, value, e, nil); err != nil {
			return nil, err
		}
	}
	switch {
	case staysEnded:
	case r.strict != nil:
		err = value.Run(ctx, r.strict, event...)
	default:
		err = r.apply(ctx, value, e, nil)
	}
	if err != nil {
		return nil, err
	}
	if value.Rounded() {
		return nil, fmt.Errorf("the rule for %.64q loses digits, as 10 / 3 does; round its result, as in (… | round(2))", e.Type)
	}
	if err := value.Check(); err != nil {
		return nil, fmt.Errorf("the next state cannot be stored: %w", err)
	}
	return d.encodeState(value)
}

// nextTree is nextValue for a fold without jq rules. It replaces value with the next state.
func (d *Declared) nextTree(ctx context.Context, value *jq.State, state []byte, e *firn.Event) ([]byte, error) {
	tree, err := d.StartRow(state)
	if err != nil {
		return nil, err
	}
	if err := tree.Step(ctx, e); err != nil {
		return nil, err
	}
	next := tree.Text()
	if *value, err = jq.DecodeState(next); err != nil {
		return nil, fmt.Errorf("the next state cannot be stored: %w", err)
	}
	return next, nil
}
