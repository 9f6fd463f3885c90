package jq

import (
	"encoding/json"
	"math"
	"math/big"
	"strings"

	"github.com/itchyny/gojq"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// An exact program (see Program.Exact) holds its numbers in the types that gojq knows:
//
//	int, *big.Int   an integer
//	float64         a decimal of up to 15 digits, NaN or infinity
//	json.Number     any number, with all its digits; but see inexact.go
//
// gojq computes with a json.Number as with the nearest float64. So the rewriter replaces each
// function that looks at the value of a number (exactfuncs.go).

// fitsFloat reports whether f, which is nearest to the number v, stands for all digits of v.
func fitsFloat(v any, f float64) bool {
	switch v := v.(type) {
	case json.Number:
		return textFitsFloat(string(v), f)
	case int:
		return math.Abs(f) < 1e15
	case float64:
		return true
	}
	return false
}

func textFitsFloat(text string, f float64) bool {
	digits := len(text)
	if digits > decimal.Digits {
		digits -= strings.Count(text, ".") + strings.Count(text, "-")
	}
	size := math.Abs(f)
	isInRange := 1e-300 < size && size < 1e300 || !strings.ContainsAny(text, "eE")
	return digits <= decimal.Digits && isInRange
}

// computeShort computes with numbers that need no decimal.Long, and are not inexact. It reports false
// for others, and if the result needs one.
func (m *machine) computeShort(op *operator, l, r any) (any, bool) {
	a, ok := numberOf(l)
	b, also := numberOf(r)
	switch {
	case !ok, !also, op.divides && b.float == 0:
		return nil, false
	case a.isFloat || b.isFloat:
	case op != division || a.integer%b.integer == 0:
		return op.integers(a.integer, b.integer)
	}
	if !fitsFloat(l, a.float) || !fitsFloat(r, b.float) {
		return nil, false
	}
	switch result, precision := op.short(a.float, b.float); {
	case precision == decimal.Exact:
		return result, true
	case precision == decimal.Rounded && op == division:
		return m.remember(AsText(result), operand{result, slackOf(result), l, r}), true
	}
	return nil, false
}

// computeExactly is compute for an exact program.
func (m *machine) computeExactly(op *operator, l, r any) any {
	isInexact := m.isInexact(l) || m.isInexact(r)
	if !isInexact {
		if result, ok := m.computeShort(op, l, r); ok {
			return result
		}
	}
	switch {
	case !isNumber(l) || !isNumber(r):
		return m.computeOthers(op, l, r)
	case op.divides && m.sign(r) == 0:
		return op.other(l, 0)
	case !isFinite(l) || !isFinite(r):
		return m.computeInfinite(op, l, r)
	case isInexact:
		return m.computeInexact(op, m.operand(l), m.operand(r))
	case op == division:
		return m.divideLong(l, r)
	}
	result, exact := m.computeLong(op, l, r)
	m.rounded = m.rounded || !exact && !m.shortensMeasurement(l, r, result)
	return result
}

// computeOthers takes operands that are not both numbers.
func (m *machine) computeOthers(op *operator, l, r any) any {
	if op == addition && l == nil {
		l, r = r, nil
	}
	if text, ok := l.(json.Number); ok && op == addition && r == nil {
		return m.normalized(text)
	}
	left, isList := l.([]any)
	if right, also := r.([]any); isList && also && op == subtraction {
		return m.without(left, right)
	}
	return m.leaveToLibrary(op, l, r)
}

// computeInfinite takes numbers of which one is infinite or NaN.
func (m *machine) computeInfinite(op *operator, l, r any) any {
	if op == modulo && isFinite(l) && !isNaN(r) {
		return l
	}
	signOrSpecial := func(v any) float64 {
		if isFinite(v) {
			return float64(m.sign(v))
		}
		return v.(float64)
	}
	return op.decimal(signOrSpecial(l), signOrSpecial(r))
}

// computeLong is any operator but division, for finite numbers.
func (m *machine) computeLong(op *operator, l, r any) (_ any, exact bool) {
	if isInteger(l) && isInteger(r) {
		return op.other(l, r), true
	}
	result, exact := op.long(m.paidLong(l), m.paidLong(r))
	return valueOf(result), exact
}

// paidLong is long for an operand, whose cost grows with the square of its digits. A measurement is
// free, so that a rule can add as many of them as of short numbers.
func (m *machine) paidLong(v any) decimal.Long {
	x := m.long(v)
	_ = m.budget.pay(x.Len() * x.Len() / 1024) // the run ends at its next instruction
	return x
}

// long returns the digits of a finite number.
func (m *machine) long(v any) decimal.Long {
	if f, ok := v.(float64); ok {
		return decimal.LongOf(f)
	}
	x, exact := decimal.ParseLong(AsText(v))
	m.rounded = m.rounded || !exact
	return x
}

func valueOf(x decimal.Long) any {
	const floatMagnitude = 300
	if size := x.Magnitude(); x.Len() <= decimal.Digits && -floatMagnitude < size && size < floatMagnitude {
		return x.Float()
	}
	return json.Number(x.String())
}

// parse returns the value of a valid number, such as +.50.
func (m *machine) parse(text string) any {
	n, ok := parseNumber(text)
	switch {
	case ok && n.isFloat && textFitsFloat(text, n.float):
		return n.float
	case ok && !n.isFloat && int64(int(n.integer)) == n.integer:
		return int(n.integer)
	}
	if integer, ok := new(big.Int).SetString(text, 10); ok {
		return integer
	}
	return valueOf(m.paidLong(json.Number(text)))
}

// normalized is null + v, with which 1.50 becomes 1.5.
func (m *machine) normalized(v json.Number) any {
	if m.isInexact(v) {
		return v
	}
	return m.parse(string(v))
}

func isFinite(v any) bool {
	f, ok := v.(float64)
	return !ok || math.Abs(f) <= math.MaxFloat64
}

func isNaN(v any) bool {
	f, ok := v.(float64)
	return ok && math.IsNaN(f)
}

// sign takes a number. That of NaN is -1, because jq sorts it first.
func (m *machine) sign(v any) int {
	if n, ok := numberOf(v); ok && n.float > 0 {
		return 1
	}
	if text, ok := v.(json.Number); ok {
		return m.long(text).Sign()
	}
	return gojq.Compare(v, 0)
}

// negate is -v.
func (m *machine) negate(v any) any {
	switch n := v.(type) {
	case int:
		return m.compute(subtraction, 0, v)
	case float64:
		return -n
	case json.Number:
		if m.isInexact(v) {
			return m.compute(subtraction, 0, v)
		}
		if size, ok := strings.CutPrefix(string(n), "-"); ok {
			return json.Number(size)
		}
		return "-" + n
	}
	return library("-.")(v, nil)
}

// unsigned returns the absolute value of a number, and any other value as it is.
func (m *machine) unsigned(v any) any {
	if isNumber(v) && m.sign(v) < 0 {
		return m.negate(v)
	}
	return v
}
