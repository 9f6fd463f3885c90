package views

import (
	"context"
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

var errNoObject = errors.New("the state is neither an object nor null; a rule gives the whole new state, as .total += 1 does")

// valuesAfter applies an event, and returns the columns; nil if the state is null. previous has the
// columns of the state before the event, or is nil. It is not changed.
func (p *plan) valuesAfter(ctx context.Context, state snapshot.Row, t *target, previous []any) (values []any, err error) {
	if t.Fault != nil {
		return nil, t.Fault
	}
	var before []any // an earlier amount may happen to have the text of a join
	if t.joined != nil {
		before = make([]any, len(p.columns))
		state.Members(p.members, before)
	}
	if err := p.step(t.joined.In(ctx), state, t); err != nil {
		return nil, err
	}
	if object, null := state.Members(nil, nil); null {
		return nil, nil
	} else if !object {
		return nil, errNoObject
	}
	values = make([]any, len(p.columns))
	if p.each != nil { // the state may have ended and begun again between two items
		previous = nil
	}
	if previous == nil {
		state.Members(p.members, values)
	}
	bytes := 0
	for i := range values {
		if p.columns[i].name == tenantColumn {
			values[i], _ = p.tenants.of(t.Stream)
			continue
		}
		member, changed := values[i], true
		if previous != nil {
			member, changed = snapshot.ChangedMember(state, &p.members[i])
		}
		if err := t.joined.Check(member); err != nil && p.columns[i].typ == firn.DecimalColumn && member != before[i] {
			return nil, err
		}
		if !changed {
			values[i] = previous[i]
		} else if values[i], err = p.columns[i].value(member); err != nil {
			return nil, err
		}
		text, _ := values[i].(string)
		bytes += len(text)
	}
	if bytes > rowBytesMax {
		return nil, fmt.Errorf("its columns have %d bytes; at most %d are allowed, so keep long lists as rows of a view with a key", bytes, rowBytesMax)
	}
	return values, nil
}
