package snapshot

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn/internal/encoding/decimal"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/jq"
)

// ClaimsMax is the most values that one unique constraint gives for a state.
const ClaimsMax = 1000

// Claim is a value that a stream holds under a unique constraint.
type Claim struct {
	Constraint string
	Value      string // JSON, in which equal values have equal text
	HasTime    bool   // Value has a timestamp, of which a lenient fold takes the text instead of the instant
}

func compareClaims(a, b Claim) int {
	return cmp.Or(cmp.Compare(a.Constraint, b.Constraint), cmp.Compare(a.Value, b.Value))
}

// Claims is sorted, and has each claim once.
type Claims []Claim

// Has reports whether a claim is among them.
func (c Claims) Has(claim Claim) bool {
	_, found := slices.BinarySearchFunc(c, claim, compareClaims)
	return found
}

// Unique returns the fold's unique constraints, sorted by name.
func (d *Declared) Unique() []Constraint { return textsOf(d.unique) }

// Claims returns the values that a stream holds in a state. nil is that of a stream without events,
// which holds none. Errors are as for [Declared.Check]. With a [*Refusal] it still returns the
// values of the other constraints.
func (d *Declared) Claims(ctx context.Context, state []byte) (all Claims, refused error) {
	if state == nil || len(d.unique) == 0 {
		return nil, nil
	}
	value, err := d.decodeState(state)
	if err != nil {
		return nil, err
	}
	for i := range d.unique {
		c := &d.unique[i]
		values, err := c.valuesOf(ctx, &value)
		if err != nil {
			err = refusal(ctx, c.Name, err)
			if _, ok := errors.AsType[*Refusal](err); !ok {
				return nil, err
			}
			refused = cmp.Or(refused, err)
		}
		for _, v := range values {
			if !lacksPart(v) {
				claim := Claim{Constraint: c.Name}
				text := jq.Encode(d.canonical(v, &claim.HasTime))
				claim.Value = string(text)
				all = append(all, claim)
			}
		}
	}
	slices.SortFunc(all, compareClaims)
	return slices.Compact(all), refused
}

// valuesOf returns all results of a unique constraint's expression.
func (c *constraint) valuesOf(ctx context.Context, state *jq.State) ([]any, error) {
	result, err := state.Evaluate(ctx, c.program)
	switch {
	case err == nil:
		return []any{result}, nil
	case jq.GaveNoValue(err):
		return nil, nil
	case !jq.GaveSeveralValues(err):
		return nil, err
	}
	if result, err = state.Evaluate(ctx, c.collected); err != nil {
		return nil, err
	}
	values, _ := result.([]any)
	if len(values) > ClaimsMax {
		return nil, fmt.Errorf("it gives %d values; at most %d are allowed", len(values), ClaimsMax)
	}
	return values, nil
}

// lacksPart reports whether a value is null, or combines several of which one is, as in SQL.
func lacksPart(value any) bool {
	switch value := value.(type) {
	case []any:
		return slices.Contains(value, nil)
	case map[string]any:
		for _, part := range value {
			if part == nil {
				return true
			}
		}
	}
	return value == nil
}

// canonical returns a copy in which 1.0 and 1e0 are written as 1, and timestamps in UTC. So
// values have the same text if == takes them for equal. It sets hasTime if it meets a timestamp.
func (d *Declared) canonical(value any, hasTime *bool) any {
	switch value := value.(type) {
	case string:
		if written, isTime := times.ScanWritten(value); isTime && !d.Lenient() {
			*hasTime = true
			if written.ZoneName != "" { // rules do not know its offset
				return written.Wall.Format("2006-01-02T15:04:05.999999999 ") + written.ZoneName
			}
			return written.Instant().Format(time.RFC3339Nano)
		}
	case json.Number:
		if number, exact := decimal.ParseLong(string(value)); exact {
			return json.Number(number.String())
		}
	case []any:
		items := make([]any, len(value))
		for i, item := range value {
			items[i] = d.canonical(item, hasTime)
		}
		return items
	case map[string]any:
		fields := make(map[string]any, len(value))
		for name, field := range value {
			fields[name] = d.canonical(field, hasTime)
		}
		return fields
	}
	return value
}
