package definition

import (
	"context"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// eventVariables returns those that each and replace see.
func (d *Definition) eventVariables() []string {
	if d.memory != nil {
		return []string{"$event", "$remembered"}
	}
	return []string{"$event"}
}

// variables returns those that the key and the rules see.
func (d *Definition) variables() []string {
	names := d.eventVariables()
	if d.hasEach {
		names = append(names, "$item")
	}
	if d.hasIndex {
		names = append(names, "$index")
	}
	return names
}

// eventValues returns the values of the eventVariables.
func (d *Definition) eventValues(event any, e *Entry) []any {
	values := append(make([]any, 0, 4), event)
	if d.memory != nil {
		values = append(values, e.Memory.Value)
	}
	return values
}

// values returns the values of the variables.
func (d *Definition) values(event any, e *Entry, item, index any) []any {
	values := d.eventValues(event, e)
	if d.hasEach {
		values = append(values, item)
	}
	if d.hasIndex {
		values = append(values, index)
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
		var err error
		if items, err = decodeItems(t.Items); err != nil {
			return err
		}
	}
	if t.forRule == nil {
		t.forRule = new(ruleEvent)
	}
	for ; len(items) > 0; items = items[1:] {
		var index any
		if p.hasIndex {
			index, items = items[0], items[1:]
		}
		if err := p.stepItem(ctx, state, t, items[0], index); err != nil {
			return err
		}
	}
	return nil
}

func (p *Plan) stepItem(ctx context.Context, state snapshot.Row, t *Target, item, index any) error {
	e := t.Entry
	if rule := p.fold.Program(&e.Event); rule != nil {
		event, err := t.forRule.get(rule, &e.Event)
		if err != nil {
			return err
		}
		return snapshot.StepWith(ctx, state, &e.Event, p.values(event, e, item, index))
	}
	merged := e.Event
	if p.each != nil {
		merged.Data, merged.ContentType = jq.Encode(item), firn.JSON
	}
	return state.Step(ctx, &merged)
}
