package definition

import (
	"bytes"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"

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
			*program = former.Exact()
			p.RoutesMayRound = p.RoutesMayRound || *program != former
		}
	}
	p.upcastsExactly = slices.ContainsFunc(d.Categories, p.Shapes.UpcastsExactly)
	if d.memory != nil && (d.memory.Exact() || p.upcastsExactly) {
		p.RoutesMayRound = true
	}
	p.MayRound = p.fold.Exact() || p.RoutesMayRound || p.upcastsExactly
	p.comparesZoned = p.fold.Exact() && d.NamesZones()
}

// columnValue is [Column.Value] for a target. Exact rules give numbers that are longer than a
// column, and that may have fitted in earlier cluster versions because the rule had rounded them.
// These mark the row instead of failing it. previous is the column's value before the event.
//
// The result must not depend on whether the row was in memory. If it was not, this is also called
// for a member that the event has left as it was.
func (p *Plan) columnValue(c *Column, member, previous any, t *Target) (any, error) {
	value, err := c.Value(member)
	if !p.MayRound || err == nil {
		return value, err
	}
	number, _ := member.(json.Number)
	if text, isText := member.(string); isText && c.Type == firn.DecimalColumn && json.Valid([]byte(text)) {
		number = json.Number(text)
	}
	f, notANumber := number.Float64()
	switch {
	case notANumber != nil || math.Abs(f) >= 1e30:
		return nil, err
	case c.Type == firn.IntegerColumn && isNearlyWhole(f):
		value = int64(math.Round(f))
	case c.Type == firn.DecimalColumn:
		value, _ = strconv.ParseFloat(decimal.Text(f), 64) // Text wrote it
		if value != f && value != previous && !p.mayShorten(c, f, string(number), t) {
			return nil, err
		}
	default:
		return nil, err
	}
	t.RowRounded = true
	return value, nil
}

// isNearlyWhole reports whether a number is whole to 15 digits, of which at least two are places.
func isNearlyWhole(f float64) bool {
	if math.Abs(f) < math.Pow10(decimal.Digits-2) {
		f, _ = strconv.ParseFloat(decimal.Text(f), 64) // Text wrote it
	}
	return f == math.Trunc(f) && math.Abs(f) < 1<<53
}

// mayShorten reports whether a decimal column takes the first digits of a number. That is for sums and
// products, and never changes a place that the column shows. A quotient, or a number that is too long
// in the event already, fails the row, because only the rule can say how to round it.
func (p *Plan) mayShorten(c *Column, f float64, number string, t *Target) bool {
	inexact := t.ruleRounded || p.fold.Numbers() == firn.BinaryNumbers
	isQuotient := inexact && isHeldBy(f, number)
	isCopied := !p.upcastsExactly && bytes.Contains(t.Data, []byte(number))
	return math.Abs(f) < math.Pow10(decimal.Digits-c.Places) && !isQuotient && !isCopied
}

// isHeldBy reports whether a number is written with the same digits as f, its nearest float64.
func isHeldBy(f float64, number string) bool {
	if len(number) <= decimal.Digits && (f != 0 || number == "0") {
		return true
	}
	const floatDigitsMax = 17
	digits := significantDigits(number)
	return len(digits) <= floatDigitsMax && digits == significantDigits(strconv.FormatFloat(f, 'e', -1, 64))
}

func significantDigits(number string) string {
	if i := strings.IndexAny(number, "eE"); i >= 0 {
		number = number[:i]
	}
	return strings.Replace(strings.Trim(number, "-0."), ".", "", 1)
}
