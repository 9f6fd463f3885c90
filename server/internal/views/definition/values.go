package definition

import (
	"context"
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

const rowBytesMax = 256 << 10 // of the columns of one row

var errNoObject = errors.New("the state is neither an object nor null; a rule must return the whole new state, as .total += 1 does")

// StartRow returns the state of a row from its JSON, or the initial state for nil.
func (p *Plan) StartRow(state []byte) (snapshot.Row, error) { return p.fold.StartRow(state) }

// ValuesAfter applies an event, and returns the columns; nil if the state is null. previous has the
// columns of the state before the event, or is nil. It is not changed.
func (p *Plan) ValuesAfter(ctx context.Context, state snapshot.Row, t *Target, previous []any) (values []any, err error) {
	if t.Fault != nil {
		return nil, t.Fault
	}
	var before []any // an earlier amount may happen to have the text of a join
	if t.joined != nil {
		before = make([]any, len(p.Columns))
		state.Members(p.members, before)
	}
	var misread *misreadTimes
	if p.comparesZoned {
		misread = &misreadTimes{columns: p.Columns}
		ctx = jq.WithCompared(ctx, misread.note)
	}
	if t.inexact = nil; p.storesQuotients {
		ctx = jq.WithRounded(ctx, func(number string) { t.inexact = append(t.inexact, number) })
	}
	if err := p.step(t.joined.In(ctx), state, t); err != nil {
		return nil, err
	}
	t.RowRounded = snapshot.TakeRounded(state) || t.RouteRounded
	if object, null := state.Members(nil, nil); null {
		return nil, misread.check(previous, nil)
	} else if !object {
		return nil, errNoObject
	}
	values = make([]any, len(p.Columns))
	stored := previous
	if p.each != nil { // the state may have ended and begun again between two items
		previous = nil
	}
	if previous == nil {
		state.Members(p.members, values)
	}
	bytes := 0
	for i := range values {
		if p.Columns[i].Name == TenantColumn {
			values[i], _ = p.Tenants.of(t.Stream)
			continue
		}
		member, changed := values[i], true
		if previous != nil {
			member, changed = snapshot.ChangedMember(state, &p.members[i])
		}
		if err := t.joined.Check(member); err != nil && p.Columns[i].Type == firn.DecimalColumn && member != before[i] {
			return nil, err
		}
		if !changed {
			values[i] = previous[i]
		} else if values[i], err = p.columnValue(&p.Columns[i], member, columnOf(stored, i), t); err != nil {
			return nil, err
		}
		text, _ := values[i].(string)
		bytes += len(text)
	}
	if bytes > rowBytesMax {
		return nil, fmt.Errorf("its columns total %d bytes; the limit is %d, so keep long lists as rows of a view with a key", bytes, rowBytesMax)
	}
	if err := misread.check(stored, values); err != nil {
		return nil, err
	}
	return values, nil
}

// columnOf returns nil for a row that has no columns.
func columnOf(values []any, i int) any {
	if values == nil {
		return nil
	}
	return values[i]
}
