package jq

import (
	"cmp"
	"encoding/json"
	"math"
	"math/big"
	"strings"

	"github.com/itchyny/gojq"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// No decimal is 10 / 3, or the root of 2. An exact program shows gojq the digits of the nearest
// float64, and remembers until the end of the run what they stand for. So 10 / 3 * 3 is 10, and
// round(2) is right for a quotient of any length. The run is rounded only if such digits are in its
// result, become text, or decide a comparison or a rounding that their error could turn.
//
// Products are converted with float64(…), so that no processor fuses them with a sum.

// operand is a finite number, as far as it is known.
type operand struct {
	near     float64
	slack    float64 // about the most by which near is wrong
	num, den any     // the true value is num / den; both are nil if it is unknown
}

// slackOf returns the error of a float64 that is nearest to the true value.
func slackOf(near float64) float64 { return float64(math.Abs(near)*0x1p-52) + 1e-300 }

func (m *machine) anyInexact() bool { return len(m.inexact) > 0 || len(m.stored) > 0 }

func (m *machine) isInexact(v any) bool {
	text, isText := v.(json.Number)
	if !isText || !m.anyInexact() {
		return false
	}
	_, is := m.inexact[idOf(string(text))]
	return is || m.stored.find(text) != nil
}

func (m *machine) operand(v any) operand {
	text, _ := v.(json.Number)
	if x, ok := m.inexact[idOf(string(text))]; ok {
		return x
	}
	near, _ := gojq.ToFloat64(v)
	if record := m.stored.find(text); len(record) > 0 {
		return recordedOperand(near, record)
	}
	return operand{near, slackOf(near), v, 1}
}

// inexactSteps pays for the memory of an inexact number.
const inexactSteps = 4

// remember returns the number that stands for x.
func (m *machine) remember(text string, x operand) any {
	if m.inexact == nil {
		m.inexact = map[stringID]operand{}
	}
	m.budget.steps -= inexactSteps
	text = strings.Clone(text) // its address tells it from an equal number
	m.inexact[idOf(text)] = x
	return json.Number(text)
}

func (m *machine) forgetInexact() {
	const kept = 8 // clearing a larger map would cost each later run
	if len(m.inexact) > kept {
		m.inexact = nil
	} else if len(m.inexact) > 0 {
		clear(m.inexact)
	}
}

// estimate returns a number whose true value is unknown.
func (m *machine) estimate(near, slack float64) any {
	if math.IsInf(near, 0) || math.IsNaN(near) {
		m.rounded = true
		return near
	}
	return m.remember(AsText(near), operand{near: near, slack: slack + slackOf(near)})
}

// quotientDigits is enough to find the nearest float64.
const quotientDigits = 30

// divideLong takes finite numbers that are not inexact. r is not zero.
func (m *machine) divideLong(l, r any) any {
	if isInteger(l) && isInteger(r) {
		if whole := division.other(l, r); isInteger(whole) {
			return whole
		}
	}
	quotient, exact := m.paidLong(l).Quo(m.paidLong(r), quotientDigits)
	if exact {
		return valueOf(quotient)
	}
	near := quotient.Float()
	text := AsText(near)
	if size := math.Abs(near); size < 1e-300 || size > 1e300 {
		text = quotient.Shortened(quotientDigits).String()
	}
	return m.remember(text, operand{near, slackOf(near), l, r})
}

// computeInexact takes operands of which one is inexact.
func (m *machine) computeInexact(op *operator, x, y operand) any {
	if x.num != nil && y.num != nil {
		if num, den, exact := m.computeFractions(op, x, y); exact {
			if quotient, ok := m.computeShort(division, num, den); ok {
				return quotient
			}
			return m.divideLong(num, den)
		}
	}
	a, b := math.Abs(x.near), math.Abs(y.near)
	switch op {
	case multiplication:
		return m.estimate(float64(x.near*y.near), float64(a*y.slack)+float64(b*x.slack))
	case division:
		return m.estimate(x.near/y.near, (x.slack+float64(a/b*y.slack))/b)
	case modulo:
		rest, slack := math.Mod(x.near, y.near), x.slack+float64(a/b*y.slack)
		if mayWrap := min(math.Abs(rest), b-math.Abs(rest)) <= slack; mayWrap {
			slack = b
		}
		return m.estimate(rest, slack)
	}
	return m.estimate(op.binary(x.near, y.near), x.slack+y.slack)
}

// computeFractions is not exact if a numerator or denominator gets too long.
func (m *machine) computeFractions(op *operator, x, y operand) (num, den any, exact bool) {
	exact = true
	compute := func(op *operator, l, r any) any {
		result, ok := m.computeShort(op, l, r)
		if !ok {
			result, ok = m.computeLong(op, l, r)
		}
		if integer, isBig := result.(*big.Int); isBig {
			m.budget.steps -= integer.BitLen() / 16
			ok = integer.BitLen() <= numberBits
		}
		exact = exact && ok
		return result
	}
	times := func(l, r any) any { return compute(multiplication, l, r) }
	switch {
	case op == multiplication:
		num, den = times(x.num, y.num), times(x.den, y.den)
	case op == division:
		num, den = times(x.num, y.den), times(x.den, y.num)
	case m.compareNumbers(x.den, y.den) == 0:
		num, den = compute(op, x.num, y.num), x.den
	default:
		if a, b := times(x.num, y.den), times(y.num, x.den); exact {
			num, den = compute(op, a, b), times(x.den, y.den)
		}
	}
	return num, den, exact
}

// compareInexact takes finite numbers of which one is inexact.
func (m *machine) compareInexact(l, r any) int {
	x, y := m.operand(l), m.operand(r)
	// A quotient that an earlier run has stored still ties with the same quotient.
	isStored := l == r && m.isInexact(l) != m.isInexact(r) && len(AsText(l)) > decimal.Digits
	isEstimate := x.num == nil || y.num == nil
	switch text, _ := l.(json.Number); {
	case math.Abs(x.near-y.near) > x.slack+y.slack:
	case isEstimate && l == r && m.stored.find(text) != nil: // a measurement has repeated
	case isEstimate, isStored:
		m.rounded = true
	default:
		return decimal.CmpQuotients(m.paidLong(x.num), m.paidLong(x.den), m.paidLong(y.num), m.paidLong(y.den))
	}
	return cmp.Compare(x.near, y.near)
}

// findInexact calls found with each inexact number in a value, whose size has been checked.
func (m *machine) findInexact(v any, found func(number string)) {
	if m.isInexact(v) {
		found(AsText(v))
	}
	for child := range children(v) {
		m.findInexact(child, found)
	}
}

func (m *machine) hasInexact(v any) (has bool) {
	switch v.(type) {
	case []any, map[string]any:
		if m.anyInexact() {
			m.findInexact(v, func(string) { has = true })
		}
		return has
	}
	return m.isInexact(v)
}

// written pays for a value that becomes text.
func (m *machine) written(v any) error {
	if err := m.budget.deep(v); err != nil {
		return err
	}
	m.rounded = m.rounded || m.hasInexact(v)
	return nil
}

// editsAreInexact is storesInexact for a state that a shortcut has edited, before it is settled. It looks
// at the whole state only if an edit may have been undone by a later one.
func (m *machine) editsAreInexact(s *State) bool {
	var edited []any // the objects and the ends of arrays that got an inexact number
	for _, r := range m.journal.replaced {
		if r.object != nil && m.hasInexact(r.object[r.name]) {
			edited = append(edited, r.object)
		}
	}
	for _, items := range m.journal.appended {
		if m.hasInexact(items) {
			edited = append(edited, items)
		}
	}
	for i := range s.fields {
		f := &s.fields[i]
		isInexact := f.unsettled && m.hasInexact(f.value) || len(edited) > 0 && endsWith(f.value, edited[len(edited)-1])
		if isInexact && !m.isMeasurement(f.name, f.extent()) {
			return true
		}
	}
	return len(edited) > 0 && m.storesInexact(s.newMap())
}

// endsWith reports whether part is the object v itself, or the end of the array v itself.
func endsWith(v, part any) bool {
	list, _ := v.([]any)
	if items, ok := part.([]any); ok && len(items) <= len(list) {
		v = list[len(list)-len(items):]
	}
	return Same(v, part)
}
