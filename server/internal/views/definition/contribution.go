package definition

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/server/internal/views/past"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
	"github.com/firndb/firn/snapshot"
)

// unassigned is a value that no event has. A field that still has it after a rule was not assigned.
var unassigned = "unassigned " + rand.Text()

// Contribution returns what an event does to any row. It reports false if the rule fails or loses digits,
// or if a value does not fit. An error is not the event's fault.
func (a *Additive) Contribution(ctx context.Context, t *Target) (c past.Total, ok bool, _ error) {
	if t.Fault != nil || t.RouteRounded || t.joined != nil {
		return c, false, nil
	}
	if len(a.discarding) > 0 && a.discarding[a.plan.fold.Program(&t.Event)] {
		if state, err := a.stateAfter(ctx, a.zeros, t); state == nil {
			return c, false, err
		}
	}
	var needed []string
	state, err := a.stateAfter(ctx, a.blank, t)
	if state == nil && err == nil {
		if m, subtracts := a.minuends[a.plan.fold.Program(&t.Event)]; subtracts {
			needed = m.names
			state, err = a.stateAfter(ctx, m.blank, t)
		}
	}
	if state == nil {
		return c, false, err
	}
	members := make([]any, len(a.fields))
	state.Members(a.members, members)
	c = past.Total{Cells: make([]past.Cell, len(members)), Exists: a.initial != nil, Partial: t.Partial}
	for i, member := range members {
		f := &a.fields[i]
		if c.Cells[i], ok = a.cellOf(f, member); !ok {
			return c, false, nil
		}
		if f.typ == firn.DecimalColumn && c.Cells[i].IsSet && a.plan.isUnrounded(member, t) {
			return c, false, nil
		}
		c.Cells[i].NeedsNumber = slices.Contains(needed, f.name)
		c.Exists = c.Exists || c.Cells[i].IsSet
	}
	if !c.Exists { // adding null to a field creates the row too
		if state, err = a.stateAfter(ctx, nil, t); state == nil {
			return c, false, err
		}
		c.Exists, _ = state.Members(nil, nil)
	}
	return c, true, nil
}

// stateAfter returns nil if the rule fails or is not exact.
func (a *Additive) stateAfter(ctx context.Context, before []byte, t *Target) (snapshot.Row, error) {
	state, err := a.plan.StartRow(before)
	if err != nil {
		return nil, err
	}
	failure := a.plan.step(ctx, state, t)
	if failure != nil && IsTransient(ctx, failure) {
		return nil, failure
	}
	if failure != nil || snapshot.Approximated(state) || snapshot.TakeRounded(state) {
		return nil, nil
	}
	return state, nil
}

func (a *Additive) cellOf(f *additiveField, member any) (c past.Cell, ok bool) {
	if f.isSum {
		return amountCell(member)
	}
	if member == unassigned {
		return c, true
	}
	if f.column >= 0 {
		if _, err := a.plan.Columns[f.column].Value(member); err != nil {
			return c, false
		}
	}
	c = past.Cell{IsSet: true, Text: assignedText(member)}
	return c, len(c.Text) <= len(`"`)+assignedBytesMax
}

// assignedText returns JSON, except that a string has only its first quote, and no escapes.
func assignedText(member any) string {
	switch member := member.(type) {
	case nil:
		return "null"
	case string:
		return `"` + member
	}
	return memberJSON(member)
}

func assignedMember(text string) any {
	switch text[0] {
	case 'n':
		return nil
	case '"':
		return text[1:]
	case 't', 'f':
		return text == "true"
	case '[', '{':
		return json.RawMessage(text)
	}
	return json.Number(text)
}

// amountCell accepts null, and a number that a cell holds exactly.
func amountCell(member any) (c past.Cell, ok bool) {
	const placesMax = 18
	number, isNumber := member.(json.Number)
	if !isNumber {
		return c, member == nil
	}
	mantissa, power, _ := strings.Cut(strings.ToLower(string(number)), "e")
	exponent, err := strconv.ParseInt(cmp.Or(power, "0"), 10, 8)
	if err != nil {
		return c, false
	}
	whole, fraction, _ := strings.Cut(mantissa, ".")
	fraction = strings.TrimRight(fraction, "0")
	places := len(fraction) - int(exponent)
	units, err := strconv.ParseInt(whole+fraction+strings.Repeat("0", max(0, -places)), 10, 61)
	c = past.Cell{IsSet: true, Units: units, Size: max(units, -units), Places: uint8(max(0, places))}
	return c, err == nil && places <= placesMax && c.Size < past.SizeMax
}

// IsExact reports whether a fold of the events in some consecutive totals succeeds at each event, with
// sums that fit their columns.
func (a *Additive) IsExact(totals ...*past.Total) bool {
	for i := range a.fields {
		f := &a.fields[i]
		sum := f.initial
		for _, t := range totals {
			if len(t.Cells) > 0 {
				sum = sum.Plus(t.Cells[i])
			}
		}
		if isFraction := f.typ == firn.IntegerColumn && sum.Places > 0; sum.NeedsNumber || sum.Size >= past.SizeMax || isFraction {
			return false
		}
	}
	return true
}

// Columns returns those of a row whose events have an exact total; nil if its state is null.
func (a *Additive) Columns(key string, t *past.Total) []any {
	if !t.Exists {
		return nil
	}
	values := slices.Clone(a.constants)
	for i := range a.fields {
		f := &a.fields[i]
		switch c := f.initial.Plus(t.Cells[i]); {
		case f.column < 0 || !c.IsSet:
		case !f.isSum:
			values[f.column], _ = a.plan.Columns[f.column].Value(assignedMember(c.Text)) // cellOf has tried it
		case f.typ == firn.IntegerColumn:
			values[f.column] = c.Units
		case f.typ == firn.DecimalColumn:
			values[f.column] = sqlfunc.StoredDecimal(decimal.FractionOfNumber(amountOf(c)))
		default:
			values[f.column] = amountOf(c).Float()
		}
	}
	if tenants := a.plan.Tenants; tenants != nil {
		values[len(values)-1], _, _ = strings.Cut(key, tenants.End)
	}
	return values
}

// State returns the state of such a row, for [Plan.StartRow].
func (a *Additive) State(t *past.Total) []byte {
	if !t.Exists {
		return nil
	}
	fields := make(map[string]json.RawMessage, len(a.fields))
	maps.Copy(fields, a.initial)
	for i, f := range a.fields {
		switch c := f.initial.Plus(t.Cells[i]); {
		case !c.IsSet:
		case f.isSum:
			fields[f.name] = []byte(decimal.FractionOfNumber(amountOf(c)).Long().Plain())
		case c.Text[0] == '"':
			fields[f.name] = jsonline.AppendString(nil, c.Text[1:])
		default:
			fields[f.name] = []byte(c.Text)
		}
	}
	var state jsonline.Object
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		state.JSON(name, fields[name])
	}
	return state.Bytes()
}

func amountOf(c past.Cell) decimal.Number {
	return decimal.Number{Units: c.Units, Exponent: -int(c.Places)}
}
