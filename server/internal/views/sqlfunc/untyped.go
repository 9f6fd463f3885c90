package sqlfunc

import (
	"cmp"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// The functions for values whose type only each row tells, such as those of JSON.
const (
	// Compare(a, b) is -1, 0 or 1. Text beside a number is converted, and two times are instants.
	Compare = "_firn_compare"

	// Differ(a, b) is Compare without its warnings, which are about order.
	Differ = "_firn_differ"

	// Between(x, low, high) is BETWEEN in the order of Compare.
	Between = "_firn_between"

	// BooleanText(x) turns 1 and 0, which ->> gives for booleans, into 'true' and 'false'.
	BooleanText = "_firn_boolean_text"

	// CheckOrder(x, place) is x. It warns if the values at one place of the statement sort wrongly.
	CheckOrder = "_firn_check_order"

	// CheckAmounts is CheckOrder for a place that sorts times by instant.
	CheckAmounts = "_firn_check_amounts"

	// CheckMatch(x, place) is x. It warns if the place has both numbers and text that spells one.
	CheckMatch = "_firn_check_match"
)

// OrderAdvice ends a warning about a pair that is [Misordered].
const OrderAdvice = "write CAST(x AS decimal) for amounts, CAST(x AS timestamp) for times, or CAST(x AS text) if that order is meant"

var (
	orderedAsText = &cause{firn.WarnType, "%.40q and %.40q are text, and are not ordered by their values; " + OrderAdvice}
	matchedByType = &cause{firn.WarnType, "the text %.40q is matched with numbers, and equals none of them; CAST both sides to decimal, or both to text"}
	orderedByType = &cause{firn.WarnType, "the text %.40q is sorted with numbers, and comes after all of them; " + OrderAdvice}
)

func compareUntyped(warns bool) scalar {
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		if order, known := s.compareValues(args[0], args[1], warns); known {
			ctx.ResultInt(order)
		}
	}
}

func between(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	low, hasLow := s.compareValues(args[0], args[1], true)
	high, hasHigh := s.compareValues(args[0], args[2], true)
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

// compareValues returns 0 and false if a value is NULL.
func (s *Statement) compareValues(x, y sqlite3.Value, warns bool) (order int, known bool) {
	switch a, b := x.Type(), y.Type(); {
	case a == sqlite3.NULL || b == sqlite3.NULL:
		return 0, false
	case a == sqlite3.FLOAT && (b == a || b == sqlite3.INTEGER && math.Abs(y.Float()) < 1<<53):
		return cmp.Compare(x.Float(), y.Float()), true
	case a == b && (a == sqlite3.BLOB || a == sqlite3.TEXT && !isKey(x.RawText()) && !isKey(y.RawText())):
		return s.compareTexts(x.Text(), y.Text(), warns), true
	}
	return s.compareAsNumbers(x, y, warns), true
}

// compareTexts does not convert two numbers: they may be codes or versions.
func (s *Statement) compareTexts(a, b string, warns bool) int {
	if order, areTimes := compareAsTimes(a, b); areTimes {
		return order
	}
	if warns && s.isNew(orderedAsText) && Misordered(a, b) {
		s.warn(orderedAsText, a, b)
	}
	return strings.Compare(a, b)
}

func compareAsTimes(a, b string) (order int, ok bool) {
	x, ok := ParseTime(a)
	if !ok {
		return 0, false
	}
	y, ok := ParseTime(b)
	return x.Compare(y), ok
}

func (s *Statement) compareAsNumbers(a, b sqlite3.Value, warns bool) int {
	switch x, y := s.comparand(a, warns), s.comparand(b, warns); {
	case x.typ == sqlite3.NULL: // as in SQLite, text comes after numbers
		return 1
	case y.typ == sqlite3.NULL:
		return -1
	default:
		return x.compare(y)
	}
}

// comparand is NULL for text that is neither a number nor a boolean. It does not ask SQLite for
// the numeric type, which would turn a constant into a number for the later rows too.
func (s *Statement) comparand(v sqlite3.Value, warns bool) number {
	if n, isNumber := numberIn(v); isNumber || v.Type() != sqlite3.TEXT {
		return n
	}
	switch text := v.Text(); {
	case text == "true":
		return integerNumber(1)
	case text == "false":
		return integerNumber(0)
	case NeedsParsing([]byte(text)):
		return s.numeral([]byte(text))
	case IsNumber(text):
		if n, err := strconv.ParseInt(strings.Trim(text, spaces), 10, 64); err == nil {
			return integerNumber(n)
		}
		return realNumber(v.Float())
	case warns:
		s.failNoNumber(v.RawText())
	}
	return null
}

// Misordered reports whether two texts are numbers, or times, whose values have the opposite order.
func Misordered(a, b string) bool {
	byValue, ok := compareAsTimes(a, b)
	if !ok {
		x, isAmount := parseAmount(a)
		y, isAlso := parseAmount(b)
		if byValue, ok = cmp.Compare(x, y), isAmount && isAlso; ok && byValue == 0 {
			byValue = compareNumerals([]byte(a), []byte(b))
		}
	}
	return ok && byValue*strings.Compare(a, b) < 0
}

// parseAmount leaves out what is rather a code: 007, +4930123 or 12e4.
func parseAmount(text string) (float64, bool) {
	hasLeadingZero := len(text) > 1 && text[0] == '0' && text[1] != '.'
	if hasLeadingZero || strings.ContainsAny(text, "+eE") {
		return 0, false
	}
	return parseNumber(text)
}

// OrderCheck looks for texts that are [Misordered]. It compares each only with the one before, the
// least and the greatest, which finds any wrong minimum or maximum.
type OrderCheck struct{ last, least, greatest string }

// Add returns an earlier text that is misordered with this one, or "". hasValue is false if the
// text is neither an amount nor a time.
func (c *OrderCheck) Add(text string) (misordered string, hasValue bool) {
	if len(text) > timeBytesMax {
		return "", false
	}
	_, isAmount := parseAmount(text)
	if date := len(time.DateOnly); !isAmount && (len(text) < date || !IsTimePrefix(text[:date])) {
		return "", false
	}
	for _, earlier := range [...]string{c.last, c.least, c.greatest} {
		if !writtenAlike(earlier, text) && Misordered(earlier, text) {
			return earlier, true
		}
	}
	c.last, c.least, c.greatest = text, min(cmp.Or(c.least, text), text), max(c.greatest, text)
	return "", true
}

// writtenAlike saves parsing for most texts that sort rightly: they differ only in digits, and have
// neither a sign nor the offset of a zone.
func writtenAlike(a, b string) bool {
	if len(a) != len(b) {
		return false
	}
	isDigit := func(c byte) bool { return '0' <= c && c <= '9' }
	for i, c := range []byte(a) {
		isSign := c == '+' || c == '-' && (i == 0 || i > len(time.DateOnly))
		if isSign || c != b[i] && !(isDigit(c) && isDigit(b[i])) {
			return false
		}
	}
	return true
}

// sortedValues is what CheckOrder has seen at one place.
type sortedValues struct {
	texts      OrderCheck
	hasNumbers bool
	someText   string
}

func (s *Statement) seenAt(place int64) *sortedValues {
	if s.sorted == nil {
		s.sorted = map[int64]*sortedValues{}
	}
	if s.sorted[place] == nil {
		s.sorted[place] = &sortedValues{}
	}
	return s.sorted[place]
}

// checkValues makes a function that warns if numbers meet text. It looks only at the texts that matter.
func checkValues(mixed *cause, matters func(text string) bool) scalar {
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		v, seen := args[0], s.seenAt(args[1].Int64())
		ctx.ResultValue(v)
		switch v.Type() {
		case sqlite3.INTEGER, sqlite3.FLOAT:
			seen.hasNumbers = true
		case sqlite3.TEXT:
			raw := v.RawText()
			if isKey(raw) && !strings.HasPrefix(string(raw), textMark) {
				seen.hasNumbers = true
				break
			}
			if !beginsWithDigit(withoutSign(raw)) || len(raw) > timeBytesMax {
				return
			}
			text := string(raw)
			if !matters(text) {
				return
			}
			seen.someText = text
			if mixed == orderedByType && s.isNew(orderedAsText) {
				if earlier, _ := seen.texts.Add(text); earlier != "" {
					s.warn(orderedAsText, earlier, text)
				}
			}
		}
		if seen.hasNumbers && seen.someText != "" && s.isNew(mixed) {
			s.warn(mixed, seen.someText)
		}
	}
}
