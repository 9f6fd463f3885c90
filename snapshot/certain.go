package snapshot

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
)

// CertainRefusal returns why [Declared.Check] refuses an event in every state and at every revision.
// It returns nil if some state may accept the event, or if that cannot be told.
func (d *Declared) CertainRefusal(ctx context.Context, e *firn.Event) *Refusal {
	_, err := d.Check(ctx, nil, e)
	refused, ok := errors.AsType[*Refusal](err)
	r := d.rule(e)
	if !ok || e.Fault != nil || e.LostDigits || r.text == fail || checkUnambiguous(e) != nil {
		return refused
	}
	event, err := EventValue(e)
	if err != nil {
		return nil
	}
	foresight := jq.Foresight{Event: event, Unknown: []string{"id", "revision"}}
	if r.strict != nil {
		if err := foresight.Failure(ctx, r.strict); err != nil {
			return &Refusal{Cause: err}
		}
	}
	for _, c := range d.constraints {
		if !c.appliesTo(e) {
			continue
		}
		if never, cause := foresight.NeverHolds(ctx, c.program); never {
			return &Refusal{Constraint: c.Name, Cause: cause}
		}
	}
	return nil
}
