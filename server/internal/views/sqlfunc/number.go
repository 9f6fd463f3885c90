package sqlfunc

import (
	"bytes"
	"cmp"
	"math"
	"strconv"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// number is a value as arithmetic sees it.
type number struct {
	typ     sqlite3.Datatype // INTEGER, FLOAT, longType or NULL
	integer int64
	float   float64
	long    decimal.Fraction // may be short, until the number is shortened
}

// longType is the type that a long number has in SQLite.
const longType = sqlite3.TEXT

var null = number{typ: sqlite3.NULL}

func integerNumber(n int64) number { return number{typ: sqlite3.INTEGER, integer: n} }
func realNumber(f float64) number  { return number{typ: sqlite3.FLOAT, float: f} }

// exact returns the value of a number that is not NULL.
func (n number) exact() decimal.Fraction {
	switch n.typ {
	case sqlite3.INTEGER:
		return decimal.FractionOfNumber(decimal.Number{Units: n.integer})
	case sqlite3.FLOAT:
		return decimal.FractionOf(n.float)
	}
	return n.long
}

// real returns the nearest float64.
func (n number) real() float64 {
	switch n.typ {
	case sqlite3.INTEGER:
		return float64(n.integer)
	case longType:
		return n.long.Float()
	}
	return n.float
}

func (n number) sign() int {
	return cmp.Or(cmp.Compare(n.integer, 0), cmp.Compare(n.float, 0), n.long.Sign())
}

func (n number) compare(other number) int {
	if n.typ == other.typ && n.typ != longType {
		return cmp.Or(cmp.Compare(n.integer, other.integer), cmp.Compare(n.float, other.float))
	}
	return n.exact().Cmp(other.exact())
}

// shortened returns a number in the one form that it has in SQLite. That compares a real with an integer
// by its binary value, so a large whole number is a real only if that is its value too.
func (n number) shortened() number {
	if n.typ != longType {
		return n
	}
	f, isReal := n.long.AsFloat()
	if isReal && math.Abs(f) < 1<<53 {
		return realNumber(f)
	}
	switch whole, isWhole := n.long.AsInt(); {
	case isWhole && (!isReal || int64(f) != whole):
		return integerNumber(whole)
	case isReal:
		return realNumber(f)
	}
	return n
}

func (n number) String() string {
	switch size := math.Abs(n.float); {
	case n.typ == sqlite3.INTEGER:
		return strconv.FormatInt(n.integer, 10)
	case n.typ == longType:
		return Digits(n.long)
	case size > 1e-20 && size < 1e20:
		return strconv.FormatFloat(n.float, 'f', -1, 64)
	}
	return strconv.FormatFloat(n.float, 'g', -1, 64)
}

func (s *Statement) resultNumber(ctx sqlite3.Context, n number) {
	switch n = n.shortened(); n.typ {
	case sqlite3.INTEGER:
		ctx.ResultInt64(n.integer)
	case sqlite3.FLOAT:
		ctx.ResultFloat(n.float)
	case longType:
		s.resultText(ctx, n.long.AppendUnorderedKey(append(s.buffer[:0], keyMark...)))
	}
}

// numberAs reads a value of a known type. It is NULL unless that is INTEGER, or FLOAT and finite.
func numberAs(typ sqlite3.Datatype, v sqlite3.Value) number {
	switch typ {
	case sqlite3.INTEGER:
		return integerNumber(v.Int64())
	case sqlite3.FLOAT:
		if f := v.Float(); !math.IsInf(f, 0) {
			return realNumber(f)
		}
	}
	return null
}

// numberIn reads a number in any form, and converts no other text.
func numberIn(v sqlite3.Value) (n number, isNumber bool) {
	if typ := v.Type(); typ != sqlite3.TEXT {
		n = numberAs(typ, v)
		return n, n.typ != sqlite3.NULL
	}
	if n, isNumber = keyed(v.RawText()); !isNumber {
		return null, false
	}
	return n, true
}

// read also converts text that spells a number. It reports false for other text, blobs and numbers
// that are out of range, but not for NULL.
func (s *Statement) read(v sqlite3.Value) (n number, ok bool) {
	typ := v.Type()
	if typ == sqlite3.TEXT {
		text := v.RawText()
		if n, ok = keyed(text); ok {
			return n, true
		}
		if NeedsParsing(text) {
			return s.readNumeral(text)
		}
		if bytes.IndexByte(text, 0) >= 0 { // at which SQLite would stop
			return null, false
		}
		typ = v.NumericType()
	}
	n = numberAs(typ, v)
	return n, n.typ == typ
}

// operand reads a value that must be a number or NULL. After a failure it returns NULL.
func (s *Statement) operand(v sqlite3.Value) number {
	n, ok := s.read(v)
	if !ok {
		s.failNoNumber(v.RawText())
		return null
	}
	return n
}

func (s *Statement) failNoNumber(text []byte) {
	const guard = "skip such rows with WHERE pg_input_is_valid(x, 'decimal')"
	switch _, isTime := ParseTime(string(text)); {
	case isTime:
		s.fail("the time %.40q is not a number; use datetime(t, '+1 hour') to shift a time, or unixepoch(t) for its seconds", text)
	case NeedsParsing(text):
		s.fail("the number %.40s is out of range; use at most %d digits and a size from 1e-300 to 1e308, or "+guard, text, decimal.LongDigits)
	default:
		s.fail("the text %.40q is not a valid number; write numbers like 1234.50, or "+guard, text)
	}
}

const (
	spaces = " \t\n\v\f\r"
	digits = "0123456789"
)

func withoutSign(text []byte) []byte {
	if len(text) > 0 && (text[0] == '+' || text[0] == '-') {
		return text[1:]
	}
	return text
}

func beginsWithDigit(text []byte) bool { return len(text) > 0 && '0' <= text[0] && text[0] <= '9' }
