package definition

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
	"github.com/firndb/firn/internal/jq"
)

// makeExact makes the programs of a new plan exact, and notes what may be rounded.
func (p *Plan) makeExact() {
	d := *p.Definition
	p.Definition = &d
	for _, program := range []**jq.Program{&d.key, &d.each, &d.replace} {
		if former := *program; former != nil {
			*program = former.ForDefinition(d.Lenient)
			p.RoutesMayRound = p.RoutesMayRound || (*program).IsExact()
		}
	}
	upcastsExactly := slices.ContainsFunc(d.Categories, p.Shapes.UpcastsExactly)
	p.upcastsInBinary = slices.ContainsFunc(d.Categories, p.Shapes.UpcastsInBinary)
	p.storesQuotients = p.fold.Exact() && slices.ContainsFunc(d.Columns, func(c Column) bool { return c.Type == firn.DecimalColumn })
	if d.memory != nil && (d.memory.Exact() || upcastsExactly) {
		p.RoutesMayRound = true
	}
	p.MayRound = p.fold.Exact() || p.RoutesMayRound || upcastsExactly
	p.comparesZoned = p.fold.Exact() && d.NamesZones()
}

// columnValue is [Column.Value] for a target. Exact rules give an integer column numbers that fitted
// in earlier cluster versions, because the rule had rounded them. These are rounded, and do not fail
// the row. previous is the column's value before the event.
//
// The result must not depend on whether the row was in memory. If it was not, this is also called
// for a member that the event has left as it was.
func (p *Plan) columnValue(c *Column, member, previous any, t *Target) (any, error) {
	value, err := c.Value(member)
	if err == nil && c.Type == firn.DecimalColumn && value != previous && p.isUnrounded(member, t) {
		return nil, c.misfit(member, fmt.Sprintf("a quotient or a binary number must be rounded in the rule, as in (.total / 3 | round(%d)), or needs a column of another type", c.Places))
	}
	number, _ := member.(json.Number)
	if err == nil || !p.Lenient || !p.MayRound || c.Type != firn.IntegerColumn {
		return value, err
	}
	if f, notANumber := number.Float64(); notANumber == nil && isNearlyWhole(f) {
		t.RowRounded = true
		return int64(math.Round(f)), nil
	}
	return nil, err
}

// isNearlyWhole reports whether a number is whole to 15 digits, of which at least two are places.
func isNearlyWhole(f float64) bool {
	if math.Abs(f) < math.Pow10(decimal.Digits-2) {
		f, _ = strconv.ParseFloat(decimal.Text(f), 64) // Text wrote it
	}
	return f == math.Trunc(f) && math.Abs(f) < 1<<53
}

// isUnrounded reports whether a number is the float64 that was left of a quotient, a root or binary
// arithmetic. That fails the row, because only the rule can say how to round it.
func (p *Plan) isUnrounded(member any, t *Target) bool {
	mayComeRounded := t.RouteRounded || t.LostDigits || p.upcastsInBinary
	isBinary := p.fold.Numbers() == firn.BinaryNumbers
	if !t.RowRounded && !mayComeRounded && !isBinary {
		return false
	}
	text := fmt.Sprint(member)
	x, _ := decimal.ParseLong(text)
	if _, isFloat := decimal.FractionOfLong(x).AsFloat(); !isFloat || x.Len() <= decimal.Digits {
		return false
	}
	_, isText := member.(string)
	if isBinary || isText { // the rule does not tell which of these it has computed
		return mayComeRounded || !bytes.Contains(t.Data, []byte(text))
	}
	return mayComeRounded || slices.Contains(t.inexact, text)
}
