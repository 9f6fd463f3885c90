package sqlfunc

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/times"
)

// The functions that convert text by its value. What they cannot convert fails with To…, and
// stays as it is with Try….
const (
	TryNumber  = "_firn_try_number"
	TryBoolean = "_firn_try_boolean" // also converts numbers
	ToTime     = "_firn_time"        // to the stored form
	TryTime    = "_firn_try_time"
)

// ToTruth converts a condition to 1 or 0, or fails.
const ToTruth = "_firn_truth"

// CastTime is [ToTime] for timestamps of every form. A comparison reads only those that begin like
// 2026-03-01, because [DayBound] must bound them.
const CastTime = "_firn_cast_time"

// OrderTime is [TryTime] for a comparison by order. It fails on a number and on a misspelt time, but
// not on a word such as 'never'.
const OrderTime = "_firn_order_time"

// The functions that write a time so that it compares rightly, as text, with the results of datetime
// or date. They keep the digits that these lack, unless all are zero.
const (
	LikeDatetime = "_firn_like_datetime"
	LikeDate     = "_firn_like_date"
)

// DayBound(time, extreme, days) is the date so many days from a time, as an upper bound of texts if days
// is positive, and else as a lower one. extreme is the greatest or least text that is to be bounded.
const DayBound = "_firn_day_bound"

// LikeTime writes a time of day such as '9:30' as the function time does.
const LikeTime = "_firn_like_time"

// SubDays subtracts Julian days. Each is a whole millisecond, which a real misses by microseconds.
const SubDays = "_firn_sub_days"

// IsNumber reports whether SQLite reads a whole text as a number.
func IsNumber(text string) bool {
	_, err := parseNumber(text)
	return err == nil
}

func parseNumber(text string) (float64, error) {
	text = strings.Trim(text, spaces)
	if text == "" || strings.TrimLeft(text, digits+"+-.eE") != "" {
		return 0, strconv.ErrSyntax
	}
	return strconv.ParseFloat(text, 64)
}

// ParseTruth reads the words that PostgreSQL takes for booleans.
func ParseTruth(text string) (truth, ok bool) {
	if len(text) > len("false") {
		return false, false
	}
	switch strings.ToLower(text) {
	case "true", "t", "yes", "y", "on":
		return true, true
	case "false", "f", "no", "n", "off":
		return false, true
	}
	return false, false
}

// IsTimePrefix reports whether a text is the beginning of a valid time, such as "2026-03".
func IsTimePrefix(text string) bool {
	const earliest = "0000-01-01T00:00:00.000000"
	if len(text) > len(earliest) {
		return false
	}
	for i, c := range []byte(text) {
		isDigit := beginsWithDigit([]byte{c}) && beginsWithDigit([]byte{earliest[i]})
		if isSeparator := c == earliest[i] || c == ' ' && earliest[i] == 'T'; !isDigit && !isSeparator {
			return false
		}
	}
	r, ok := parseDateAndClock([]byte(text + earliest[len(text):]))
	return ok && r.excessDays == 0
}

func tryNumber(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if n, ok := s.read(args[0]); ok {
		s.resultNumber(ctx, n)
	} else if text := args[0].RawText(); isBoolean(text) { // which another use has spelled out
		ctx.ResultBool(text[0] == 't')
	} else {
		ctx.ResultValue(args[0])
	}
}

func tryBoolean(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if n, ok := s.read(args[0]); ok {
		s.resultNumber(ctx, n)
	} else if truth, ok := ParseTruth(args[0].Text()); ok {
		ctx.ResultBool(truth)
	} else {
		ctx.ResultValue(args[0])
	}
}

func convertToTruth(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if args[0].Type() == sqlite3.NULL {
		return
	}
	truth, ok := truthIn(args[0])
	if ctx.ResultBool(truth); !ok {
		s.fail("the text %s is used as a boolean, but is neither true nor false; compare it with a value, or keep only the rows WHERE pg_input_is_valid(x, 'boolean')", shown(args[0]))
	}
}

func truthIn(v sqlite3.Value) (truth, ok bool) {
	if n, isNumber := numberIn(v); isNumber {
		return n.sign() != 0, true
	}
	text := strings.Trim(v.Text(), spaces)
	if text == "0" || text == "1" {
		return text == "1", true
	}
	return ParseTruth(text)
}

// convertToTime makes a function that fails on what is no time, unless it tolerates that text.
func convertToTime(stored func(string) (string, bool), tolerates func(string) bool) scalar {
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		v := args[0]
		typ := v.Type()
		if typ == sqlite3.NULL {
			return
		}
		if r, ok := parseReading(v.RawText()); ok && r.excessDays == 0 && r.inRange() { // without allocating
			s.resultText(ctx, r.appendStored(s.buffer[:0]))
			return
		}
		switch text, isTime := stored(v.Text()); {
		case isTime && typ == sqlite3.TEXT:
			ctx.ResultText(text)
		case !tolerates(text):
			s.failNoTime(v)
		case typ == sqlite3.TEXT && IsTimePrefix(text):
			ctx.ResultText(strings.Replace(text, " ", "T", 1))
		default:
			ctx.ResultValue(v)
		}
	}
}

func isPartOfTime(text string) bool { return len(text) >= len("2006") && IsTimePrefix(text) }

// sortsBesideTimes reports whether a text that is no time has a meaningful place among times: it is a
// word, the beginning of a time, or a date followed by words.
func sortsBesideTimes(text string) bool {
	if !beginsWithDigit(withoutSign([]byte(text))) && !isKey(text) || IsTimePrefix(text) {
		return true
	}
	date := len(time.DateOnly)
	return len(text) > date && IsTimePrefix(text[:date]) && strings.Trim(text, digits+"+-:.TZ ") != ""
}

func storedIfISO(text string) (string, bool) {
	if len(text) > timeBytesMax || !times.IsPlainISO(text) {
		return text, false
	}
	return StoredTime(text)
}

// shortenTime leaves out the end of a stored time if it is zeros.
func shortenTime(zeros string) scalar {
	return func(_ *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		text, isTime := storedIfISO(args[0].Text())
		if isTime {
			text = strings.TrimSuffix(strings.TrimSuffix(text, "Z"), zeros)
		}
		ctx.ResultText(strings.Replace(text, "T", " ", 1))
	}
}

func likeTime(_ *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	for _, layout := range []string{"15:04", time.TimeOnly} {
		if t, err := time.Parse(layout, args[0].Text()); err == nil {
			ctx.ResultText(t.Format(time.TimeOnly + ".999999"))
			return
		}
	}
	ctx.ResultValue(args[0])
}

func subtractDays(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	const millisPerDay = day / millisecond
	if a, b, ok := s.operands(args); ok {
		millis := realNumber(math.Round((a.real() - b.real()) * millisPerDay))
		decimalDivision.compute(calculator{s, Quotients}, ctx, millis, integerNumber(millisPerDay))
	}
}

// dayBound bounds nothing if the column has a text that is no time, which the comparison must see in order to fail.
func dayBound(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	r, ok := parseReading(args[0].RawText())
	r.micros += args[2].Int64() * day
	switch _, areTimes := parseReading(args[1].RawText()); {
	case ok && areTimes && r.excessDays == 0 && year0 <= r.micros && r.micros < year10000:
		s.resultText(ctx, r.appendDate(s.buffer[:0]))
	case args[2].Int() > 0:
		ctx.ResultText("\xff")
	default:
		ctx.ResultText("")
	}
}
