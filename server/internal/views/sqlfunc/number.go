package sqlfunc

import (
	"bytes"
	"math"
	"strconv"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

var (
	textAsNumber = &cause{firn.WarnType, "the text %s is not a number, and is treated as %v; write numbers like 1234.50, or filter out such rows"}
	timeAsNumber = &cause{firn.WarnType, "the time %s is not a number, and is treated as %v; use datetime(t, '+1 hour') to shift a time, or unixepoch(t) for its seconds"}
)

// number is a value as arithmetic sees it.
type number struct {
	typ     sqlite3.Datatype // INTEGER, FLOAT or NULL
	integer int64
	float   float64 // also of an integer
}

func (n number) String() string {
	switch size := math.Abs(n.float); {
	case n.typ == sqlite3.INTEGER:
		return strconv.FormatInt(n.integer, 10)
	case size > 1e-20 && size < 1e20:
		return strconv.FormatFloat(n.float, 'f', -1, 64)
	}
	return strconv.FormatFloat(n.float, 'g', -1, 64)
}

// numberAs reads a value of a known type. It is NULL unless that is INTEGER or FLOAT.
func numberAs(typ sqlite3.Datatype, v sqlite3.Value) number {
	switch typ {
	case sqlite3.INTEGER:
		n := v.Int64()
		return number{typ, n, float64(n)}
	case sqlite3.FLOAT:
		return number{typ: typ, float: v.Float()}
	}
	return number{typ: sqlite3.NULL}
}

// operand converts a value as SQLite's operators do. Text that is no number counts as the number
// with which it begins, or as 0, with a warning.
func (s *Statement) operand(v sqlite3.Value) number {
	typ := s.numericType(v)
	if typ != sqlite3.TEXT && typ != sqlite3.BLOB {
		return numberAs(typ, v)
	}
	n := numberAs(sqlite3.FLOAT, v)
	if math.Abs(n.float) < 1<<63 && !beginsWithReal(v.RawText()) {
		n = numberAs(sqlite3.INTEGER, v)
	}
	s.warnNoNumber(v, n)
	return n
}

func (s *Statement) warnNoNumber(v sqlite3.Value, countsAs any) {
	if !s.isNew(textAsNumber) || !s.isNew(timeAsNumber) {
		return
	}
	if _, isTime := ParseTime(v.Text()); isTime {
		s.warn(timeAsNumber, shown(v), countsAs)
		return
	}
	s.warn(textAsNumber, shown(v), countsAs)
}

const (
	spaces = " \t\n\v\f\r"
	digits = "0123456789"
)

// beginsWithReal reports whether a text begins with a number that has a point or an exponent.
func beginsWithReal(text []byte) bool {
	text = withoutSign(bytes.TrimLeft(text, spaces))
	rest := bytes.TrimLeft(text, digits)
	hasDigits := len(rest) < len(text)
	switch {
	case len(rest) == 0:
		return false
	case rest[0] == '.':
		return hasDigits || beginsWithDigit(rest[1:])
	case rest[0] == 'e' || rest[0] == 'E':
		return hasDigits && beginsWithDigit(withoutSign(rest[1:]))
	}
	return false
}

func withoutSign(text []byte) []byte {
	if len(text) > 0 && (text[0] == '+' || text[0] == '-') {
		return text[1:]
	}
	return text
}

func beginsWithDigit(text []byte) bool { return len(text) > 0 && '0' <= text[0] && text[0] <= '9' }
