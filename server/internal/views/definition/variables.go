package definition

import (
	"context"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// variables returns those that the key and the rules see. each sees all but $item.
func (d *Definition) variables() []string {
	names := []string{"$event"}
	if d.memory != nil {
		names = append(names, "$remembered")
	}
	if d.hasEach {
		names = append(names, "$item")
	}
	return names
}

// values returns the values of the variables.
func (d *Definition) values(event any, e *Entry, item any) []any {
	values := append(make([]any, 0, 3), event)
	if d.memory != nil {
		values = append(values, e.Memory.Value)
	}
	if d.hasEach {
		values = append(values, item)
	}
	return values
}

// ruleEvent is $event for the rule of an event. All its rows share it, and may ask at the same time.
type ruleEvent struct {
	once  sync.Once
	value any
	err   error
}

func (r *ruleEvent) get(rule *jq.Program, e *firn.Event) (any, error) {
	r.once.Do(func() { r.value, r.err = snapshot.EventFor(rule, e) })
	return r.value, r.err
}

// step applies an event's rule to a state: once, or once for each of the target's items.
func (p *Plan) step(ctx context.Context, state snapshot.Row, t *Target) error {
	seesOnlyEvent := p.each == nil && (p.memory == nil || p.Fold != "")
	if seesOnlyEvent {
		return state.Step(ctx, &t.Event)
	}
	items := []any{nil}
	if p.each != nil {
		decoded, err := jq.Decode(t.Items)
		if err != nil {
			return err
		}
		items = decoded.([]any)
	}
	if t.forRule == nil {
		t.forRule = new(ruleEvent)
	}
	for _, item := range items {
		if err := p.stepItem(ctx, state, t, item); err != nil {
			return err
		}
	}
	return nil
}

func (p *Plan) stepItem(ctx context.Context, state snapshot.Row, t *Target, item any) error {
	e := t.Entry
	if rule := p.fold.Program(&e.Event); rule != nil {
		event, err := t.forRule.get(rule, &e.Event)
		if err != nil {
			return err
		}
		return snapshot.StepWith(ctx, state, &e.Event, p.values(event, e, item))
	}
	merged := e.Event
	if p.each != nil {
		merged.Data, merged.ContentType = jq.Encode(item), firn.JSON
	}
	return state.Step(ctx, &merged)
}
