package sqlfunc

import (
	"bytes"
	"math"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// A real stands for the shortest digits that identify it, so the real nearest to 0.1 is 0.1. A number
// that neither an integer nor a real holds is long: a text of keyMark and its key in package decimal.
// Functions give each number in this one form, so SQLite's own equality is exact, in joins, groups and
// UNION too.
//
// SQLite's order is not, because it puts text after numbers. So short numbers get keys too where the
// order matters, and a view stores its decimals that way.
const (
	keyMark = "\x01\xff" // begins no UTF-8

	textMark    = keyMark + "\xff\xff" // before a text that would not sort after every key
	integerMark = 'i'                  // after the key of an integer, in a result of [Sortable]
)

// The functions that change the form of a number. They leave other values as they are.
const (
	// Key(x) sorts as x does. Equal numbers have the same key.
	Key = "_firn_key"

	// Sortable(x) is [Key], but tells 1 from 1.0 unless it is compared by [ByNumber].
	Sortable = "_firn_sortable"

	// Value(x) undoes [Key] and [Sortable].
	Value = "_firn_value"

	// Plain(x) is the nearest real of a long number, for SQLite's own functions.
	Plain = "_firn_plain"

	// Bound(x, up) rounds a long number down or up, for its comparison with integers.
	Bound = "_firn_bound"
)

// ByNumber is the collation for results of [Sortable].
const ByNumber = "_firn_by_number"

// StoredDecimal returns a number as a view stores it.
func StoredDecimal(x decimal.Fraction) string {
	return string(x.AppendKey(append(make([]byte, 0, 64), keyMark...)))
}

// StoredDigits returns the digits of a result of [StoredDecimal].
func StoredDigits(stored string) string {
	n, _ := keyed([]byte(stored))
	return Digits(n.long)
}

func isKey[T string | []byte](text T) bool {
	return len(text) > len(keyMark) && string(text[:len(keyMark)]) == keyMark
}

// keyed reads a long number, or a result of [Key] or [Sortable].
func keyed(text []byte) (_ number, ok bool) {
	if !isKey(text) {
		return number{}, false
	}
	x, rest, ok := decimal.CutKey(text[len(keyMark):])
	switch {
	case !ok:
		return number{}, false
	case len(rest) > 0:
		n, isInteger := x.AsInt()
		return integerNumber(n), isInteger && len(rest) == 1 && rest[0] == integerMark
	}
	return number{typ: longType, long: x}, true
}

// Decode is [Value] for the text in an answer. It returns an int64, a float64, a string, or a long
// number as a [decimal.Fraction].
func Decode(text []byte) any {
	n, ok := keyed(text)
	if !ok {
		return string(bytes.TrimPrefix(text, []byte(textMark)))
	}
	switch n = n.shortened(); n.typ {
	case sqlite3.INTEGER:
		return n.integer
	case sqlite3.FLOAT:
		return n.float
	}
	return n.long
}

func toKey(marksIntegers bool) scalar {
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		key := append(s.buffer[:0], keyMark...)
		if x, typ := (calculator{s, Real}).readFast(args[0]); typ == sqlite3.FLOAT {
			s.resultText(ctx, x.AppendKey(key))
			return
		}
		n, isNumber := numberIn(args[0])
		switch {
		case n.typ == sqlite3.INTEGER && marksIntegers:
			s.resultText(ctx, append(n.exact().AppendKey(key), integerMark))
		case isNumber:
			s.resultText(ctx, n.exact().AppendKey(key))
		case args[0].Type() == sqlite3.TEXT && sortsAmongKeys(args[0].RawText()):
			ctx.ResultText(textMark + args[0].Text())
		default:
			ctx.ResultValue(args[0])
		}
	}
}

func sortsAmongKeys(text []byte) bool { return len(text) == 0 || text[0] <= keyMark[0] }

func toValue(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if n, isNumber := numberIn(args[0]); isNumber {
		s.resultNumber(ctx, n)
	} else if args[0].Type() == sqlite3.TEXT && bytes.HasPrefix(args[0].RawText(), []byte(textMark)) {
		ctx.ResultText(args[0].Text()[len(textMark):])
	} else {
		ctx.ResultValue(args[0])
	}
}

// ofLong makes a function that changes only long numbers.
func ofLong(change func(x decimal.Fraction, args []sqlite3.Value) number) scalar {
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		if n, _ := numberIn(args[0]); n.typ == longType {
			s.resultNumber(ctx, change(n.long, args))
		} else {
			ctx.ResultValue(args[0])
		}
	}
}

// nearestReal keeps the sign of a tiny number, and so its truth.
func nearestReal(x decimal.Fraction, _ []sqlite3.Value) number {
	if f := x.Float(); f != 0 {
		return realNumber(f)
	}
	return realNumber(float64(x.Sign()) * math.SmallestNonzeroFloat64)
}

func integerBound(x decimal.Fraction, args []sqlite3.Value) number {
	how := decimal.Floor
	if args[1].Bool() {
		how = decimal.Ceiling
	}
	if n, ok := x.Round(0, how).AsInt(); ok {
		return integerNumber(n)
	}
	return realNumber(math.Inf(x.Sign()))
}

// Scaled(x, places, areWhole) is x × 10^places, so that SQLite computes the bounds of a RANGE frame
// exactly. If the frame's distances are whole, it may have six more places. Each millionth then becomes
// 2^-20, which keeps the order, and to which binary arithmetic adds whole numbers exactly.
const Scaled = "_firn_scaled"

func scaled(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	const million, steps, wholeMax = 1_000_000, 1 << 20, 1 << 32
	n := s.operand(args[0])
	if n.typ == sqlite3.NULL {
		return
	}
	times := func(exponent int) (int64, bool) {
		x, _ := n.exact().Mul(decimal.FractionOfNumber(decimal.Number{Units: 1, Exponent: exponent}))
		return x.AsInt()
	}
	if units, fits := times(args[1].Int()); fits {
		ctx.ResultInt64(units)
		return
	}
	millionths, fits := times(args[1].Int() + 6)
	rest := (millionths%million + million) % million
	whole := float64((millionths - rest) / million)
	ctx.ResultFloat(whole + float64(rest)/steps)
	if !fits || !args[2].Bool() || math.Abs(whole) >= wholeMax {
		s.fail("RANGE cannot compute exact bounds from %v; order by round(x, 6) and give the distance as a plain number, or order by CAST(x AS real)", n)
	}
}

// numbersFirst makes a collation for texts among which there may be keys.
func numbersFirst(compare func(a, b []byte) int) func(a, b []byte) int {
	withoutMark := func(key []byte) []byte {
		if key[len(key)-1] == integerMark && !bytes.HasPrefix(key, []byte(textMark)) {
			return key[:len(key)-1]
		}
		return key
	}
	return func(a, b []byte) int {
		switch {
		case isKey(a) && isKey(b):
			return bytes.Compare(withoutMark(a), withoutMark(b))
		case isKey(a):
			return -1
		case isKey(b):
			return 1
		}
		return compare(a, b)
	}
}
