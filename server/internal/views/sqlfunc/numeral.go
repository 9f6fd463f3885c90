package sqlfunc

import (
	"bytes"
	"errors"
	"strconv"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// NeedsParsing reports whether a text is a number that SQLite may not read exactly.
func NeedsParsing(text []byte) bool {
	if len(text) <= decimal.Digits && bytes.IndexByte(text, 'e') < 0 && bytes.IndexByte(text, 'E') < 0 {
		return false
	}
	_, err := parseNumber(string(text))
	return !errors.Is(err, strconv.ErrSyntax) && !isInteger(bytes.Trim(text, spaces)) // it may be too large for a real
}

func isInteger(text []byte) bool {
	if bytes.IndexByte(text, '.') >= 0 { // an error would allocate
		return false
	}
	_, err := strconv.ParseInt(string(text), 10, 64)
	return err == nil
}

// IsLong reports whether a text is a number that SQLite does not read as what it says. What a program
// has printed from a float64, such as 0.30000000000000004, is not.
func IsLong(text []byte) bool {
	if !NeedsParsing(text) {
		return false
	}
	n, _ := parseNumeral(text)
	return n.typ != sqlite3.FLOAT
}

// parseNumeral reads a text for which [NeedsParsing] holds. It is NULL if it is out of range, or too long.
func parseNumeral(text []byte) (_ number, ok bool) {
	long, _ := decimal.ParseLong(string(bytes.Trim(text, spaces))) // an exponent that it cuts is out of range anyway
	if x := decimal.FractionOfLong(long); long.Len() <= decimal.LongDigits && inRange(x) {
		return number{typ: longType, long: x}.shortened(), true
	}
	return null, false
}

// readNumeral is parseNumeral for a value of the statement.
func (s *Statement) readNumeral(text []byte) (n number, ok bool) {
	n, ok = parseNumeral(text)
	s.HasReadLong = s.HasReadLong || n.typ == longType
	return n, ok
}

// resultNumeral sets a number of JSON. One that is out of range remains text, so that it fails only
// where it is used as a number.
func (s *Statement) resultNumeral(ctx sqlite3.Context, text []byte) {
	if n, ok := s.readNumeral(text); ok {
		s.resultNumber(ctx, n)
	} else {
		ctx.ResultText(string(text))
	}
}

// compareNumerals compares two numbers by all their digits.
func compareNumerals(a, b []byte) int {
	x, _ := decimal.ParseLong(string(a))
	y, _ := decimal.ParseLong(string(b))
	return x.Cmp(y)
}
