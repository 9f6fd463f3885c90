package sqlfunc

import (
	"bytes"
	"cmp"
	"math"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"
)

// The functions for values whose type only each row tells, such as those of JSON. A place is a number
// from 1 that the calls share whose values meet.
const (
	// Compare(a, b, place) is -1, 0 or 1. Text beside a number is converted, and two times are instants.
	Compare = "_firn_compare"

	// Differ(a, b) is Compare for equality, so it does not fail on values that have no order.
	Differ = "_firn_differ"

	// Between(x, low, high, place) is BETWEEN in the order of Compare.
	Between = "_firn_between"

	// BooleanText(x) turns 1 and 0, which ->> gives for booleans, into 'true' and 'false'.
	BooleanText = "_firn_boolean_text"

	// CheckOrder(x, place) is x. It fails if the place has both numbers and text that begins like one.
	CheckOrder = "_firn_check_order"

	// Refuse(x, message) fails, for a fault that matters only if a row reaches it.
	Refuse = "_firn_refuse"
)

const castAdvice = "write CAST(x AS decimal) for amounts, or CAST(x AS text) for codes"

func refuse(s *Statement, _ sqlite3.Context, args []sqlite3.Value) { s.fail("%s", args[1].Text()) }

func compareUntyped(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if order, known := s.compareValues(args[0], args[1], args[2:]); known {
		ctx.ResultInt(order)
	}
}

func between(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	low, hasLow := s.compareValues(args[0], args[1], args[3:])
	high, hasHigh := s.compareValues(args[0], args[2], args[3:])
	if low < 0 || high > 0 {
		ctx.ResultBool(false)
	} else if hasLow && hasHigh {
		ctx.ResultBool(true)
	}
}

func booleanText(_ *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if v := args[0]; v.Type() == sqlite3.INTEGER && (v.Int64() == 0 || v.Int64() == 1) {
		ctx.ResultText(strconv.FormatBool(v.Bool()))
		return
	}
	ctx.ResultValue(args[0])
}

// compareValues returns 0 and false if a value is NULL. Without a place, only equality matters.
func (s *Statement) compareValues(x, y sqlite3.Value, place []sqlite3.Value) (order int, known bool) {
	switch a, b := x.Type(), y.Type(); {
	case a == sqlite3.NULL || b == sqlite3.NULL:
		return 0, false
	case a == sqlite3.FLOAT && (b == a || b == sqlite3.INTEGER && math.Abs(y.Float()) < 1<<53):
		return cmp.Compare(x.Float(), y.Float()), true
	case a == b && (a == sqlite3.BLOB || a == sqlite3.TEXT && !isKey(x.RawText()) && !isKey(y.RawText())):
		return s.compareTexts(x, y, place), true
	case len(place) > 0 && (a == sqlite3.TEXT) != (b == sqlite3.TEXT):
		s.noteOrdered(place[0], true, nil)
	}
	switch a, b := s.comparand(x), s.comparand(y); {
	case a.typ != sqlite3.NULL && b.typ != sqlite3.NULL:
		return a.compare(b), true
	case len(place) > 0:
		s.fail("%s and %s have no order, because only one is a number; keep only the rows WHERE pg_input_is_valid(x, 'numeric'), or write CAST(x AS text)", shown(x), shown(y))
	}
	return 1, true
}

// compareTexts does not convert two numbers: they may be codes or versions.
func (s *Statement) compareTexts(x, y sqlite3.Value, place []sqlite3.Value) int {
	a, b := x.Text(), y.Text()
	first, isTime := ParseTime(a)
	other, isAlso := ParseTime(b)
	order := strings.Compare(a, b)
	switch {
	case isTime && isAlso:
		return first.Compare(other)
	case len(place) == 0:
	case isTime && !sortsBesideTimes(b):
		s.failNoTime(y)
	case isAlso && !sortsBesideTimes(a):
		s.failNoTime(x)
	case IsNumber(a) && IsNumber(b) && compareNumerals([]byte(a), []byte(b)) != order:
		s.noteOrdered(place[0], false, []byte(a))
	}
	return order
}

// comparand is NULL for text that is neither a number nor a boolean. It does not ask SQLite for
// the numeric type, which would turn a constant into a number for the later rows too.
func (s *Statement) comparand(v sqlite3.Value) number {
	if n, isNumber := numberIn(v); isNumber || v.Type() != sqlite3.TEXT {
		return n
	}
	switch text := v.Text(); {
	case text == "true":
		return integerNumber(1)
	case text == "false":
		return integerNumber(0)
	case NeedsParsing([]byte(text)):
		return s.operand(v)
	case IsNumber(text):
		if n, err := strconv.ParseInt(strings.Trim(text, spaces), 10, 64); err == nil {
			return integerNumber(n)
		}
		return realNumber(v.Float())
	}
	return null
}

// seenValues is what has met at one place of the statement.
type seenValues struct {
	hasNumbers bool
	someText   string // that would be ordered otherwise as a number

	// By the hash of a number or boolean in JSON, whether it was bare (1) or in quotes (2). A collision
	// can only refuse values that are of both kinds anyway.
	spellings *[4096]uint8
}

func (s *Statement) seenAt(place sqlite3.Value) *seenValues {
	n := place.Int()
	if n > len(s.places) {
		s.places = append(s.places, make([]seenValues, n-len(s.places))...)
	}
	return &s.places[n-1]
}

// noteOrdered fails once a place has ordered some values as numbers, and others like them as text.
func (s *Statement) noteOrdered(place sqlite3.Value, isNumber bool, text []byte) {
	seen := s.seenAt(place)
	if seen.hasNumbers = seen.hasNumbers || isNumber; seen.someText == "" {
		seen.someText = string(text)
	}
	if seen.hasNumbers && seen.someText != "" {
		s.fail("the text %.40q is ordered together with numbers; %s", seen.someText, castAdvice)
	}
}

func checkOrder(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	ctx.ResultValue(args[0])
	switch args[0].Type() {
	case sqlite3.INTEGER, sqlite3.FLOAT:
		s.noteOrdered(args[1], true, nil)
	case sqlite3.TEXT:
		if text := args[0].RawText(); beginsWithDigit(withoutSign(text)) {
			s.noteOrdered(args[1], false, text)
		} else if isKey(text) && !bytes.HasPrefix(text, []byte(textMark)) {
			s.noteOrdered(args[1], true, nil)
		}
	}
}

// checkMatch fails once a place has had the same JSON with and without quotes.
func (s *Statement) checkMatch(json []byte, place []sqlite3.Value) {
	if len(place) == 0 || len(json) == 0 {
		return
	}
	var spelling uint8 = 1
	if json[0] == '"' {
		json, spelling = json[1:len(json)-1], 2
	}
	hash := 0
	for _, c := range json {
		if isNumeric := c-'0' <= 9 || c == '.' || c == '-' && hash == 0; !isNumeric && string(json) != "true" && string(json) != "false" {
			return
		}
		hash = 31*hash + int(c)
	}
	seen := s.seenAt(place[0])
	if seen.spellings == nil {
		seen.spellings = new([4096]uint8)
	}
	both := &seen.spellings[hash&(len(seen.spellings)-1)]
	if *both |= spelling; *both == 1|2 {
		s.fail("values such as %.40s occur in JSON both with and without quotes, and would not match each other; %s", json, castAdvice)
	}
}
