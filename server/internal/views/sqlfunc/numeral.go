package sqlfunc

import (
	"bytes"
	"strconv"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// NeedsParsing reports whether a text is a number that SQLite may not read exactly.
func NeedsParsing(text []byte) bool {
	if len(text) <= decimal.Digits && bytes.IndexByte(text, 'e') < 0 && bytes.IndexByte(text, 'E') < 0 {
		return false
	}
	text = bytes.Trim(text, spaces)
	return IsNumber(string(text)) && !isInteger(text)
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
	n, exact := parseNumeral(text)
	return n.typ != sqlite3.FLOAT || !exact
}

// parseNumeral reads a text for which [NeedsParsing] holds.
func parseNumeral(text []byte) (_ number, exact bool) {
	x, _ := decimal.ParseLong(string(bytes.Trim(text, spaces))) // an exponent that it cuts is out of range anyway
	n, exact := inRange(decimal.FractionOfLong(x.Shortened(decimal.LongDigits)))
	return n.shortened(), exact && x.Len() <= decimal.LongDigits
}

// numeral is parseNumeral with a warning.
func (s *Statement) numeral(text []byte) number {
	n, exact := parseNumeral(text)
	if !exact && s.isNew(tooManyDigits) {
		s.warn(tooManyDigits, string(text[:min(len(text), 20)]))
	}
	if n.typ == longType {
		s.noteLong(n.long)
	}
	return n
}

// compareNumerals compares two numbers by all their digits.
func compareNumerals(a, b []byte) int {
	x, _ := decimal.ParseLong(string(a))
	y, _ := decimal.ParseLong(string(b))
	return x.Cmp(y)
}
