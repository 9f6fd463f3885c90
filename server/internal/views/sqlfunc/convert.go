package sqlfunc

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

// The functions that convert text by its value. What they cannot convert stays as it is: with a
// warning from To…, and without one from Try….
const (
	TryNumber  = "_firn_try_number"
	ToBoolean  = "_firn_boolean" // also converts numbers
	TryBoolean = "_firn_try_boolean"
	ToTime     = "_firn_time" // to the stored form
	TryTime    = "_firn_try_time"
)

// ToTruth is [ToBoolean] for a condition, which gets no long number.
const ToTruth = "_firn_truth"

// CastTime is [ToTime] for timestamps of every form. A comparison reads only those that begin like
// 2026-03-01, because [TextBefore] and [TextAfter] must bound them.
const CastTime = "_firn_cast_time"

// The functions that write a time so that it compares rightly, as text, with the results of datetime
// or date. They keep the digits that these lack, unless all are zero.
const (
	LikeDatetime = "_firn_like_datetime"
	LikeDate     = "_firn_like_date"
)

// The functions that give a text before and after all ways to write a time.
const (
	TextBefore = "_firn_text_before"
	TextAfter  = "_firn_text_after"
)

// LikeTime writes a time of day such as '9:30' as the function time does.
const LikeTime = "_firn_like_time"

// SubDays subtracts Julian days. Each is a whole millisecond, which a real misses by microseconds.
const SubDays = "_firn_sub_days"

var (
	usedAsBoolean = &cause{firn.WarnType, "the text %s is used as a boolean, but is neither true nor false; compare it with a value, or filter out such rows"}
	usedAsTime    = &cause{firn.WarnType, "the value %s is not a valid time; write times like 2026-03-01T14:30:00Z, convert seconds with datetime(x, 'unixepoch'), or filter out such rows"}
)

// IsNumber reports whether SQLite reads a whole text as a number.
func IsNumber(text string) bool {
	_, ok := parseNumber(text)
	return ok
}

func parseNumber(text string) (float64, bool) {
	text = strings.Trim(text, spaces)
	if text == "" || strings.TrimLeft(text, digits+"+-.eE") != "" {
		return 0, false
	}
	f, err := strconv.ParseFloat(text, 64)
	return f, err == nil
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

// IsTimePrefix reports whether a text has the shape of a time's beginning, such as "2026-03".
func IsTimePrefix(text string) bool {
	const shape = "0000-00-00T00:00:00.000000"
	if len(text) > len(shape) {
		return false
	}
	for i, c := range []byte(text) {
		switch {
		case c == ' ':
			c = 'T'
		case '0' <= c && c <= '9':
			c = '0'
		}
		if c != shape[i] {
			return false
		}
	}
	return true
}

// keep returns a value that could not be converted. A nil cause gives no warning.
func (s *Statement) keep(ctx sqlite3.Context, v sqlite3.Value, c *cause) {
	ctx.ResultValue(v)
	if c != nil {
		s.warnOf(c, v)
	}
}

func convertToNumber(otherwise *cause) scalar {
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		if n, ok := s.read(args[0]); ok {
			s.resultNumber(ctx, n)
		} else {
			s.keep(ctx, args[0], otherwise)
		}
	}
}

func convertToBoolean(otherwise *cause) scalar {
	toNumber := convertToNumber(otherwise)
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		if args[0].Type() == sqlite3.TEXT {
			if truth, ok := ParseTruth(args[0].Text()); ok {
				ctx.ResultBool(truth)
				return
			}
		}
		toNumber(s, ctx, args)
	}
}

func convertToTruth(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if n, ok := s.read(args[0]); !ok {
		convertToBoolean(usedAsBoolean)(s, ctx, args)
	} else if n.typ != sqlite3.NULL {
		ctx.ResultBool(n.sign() != 0)
	}
}

func convertToTime(stored func(string) (string, bool), otherwise *cause) scalar {
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		switch v := args[0]; v.Type() {
		case sqlite3.NULL:
		case sqlite3.TEXT:
			if r, ok := parseReading(v.RawText()); ok && r.excessDays == 0 && r.inRange() { // without allocating
				s.resultText(ctx, r.appendStored(s.buffer[:0]))
				return
			}
			switch text, isTime := stored(v.Text()); {
			case isTime:
				ctx.ResultText(text)
			case len(text) >= len("2006") && IsTimePrefix(text):
				ctx.ResultText(strings.Replace(text, " ", "T", 1))
			default:
				s.keep(ctx, v, otherwise)
			}
		default:
			s.keep(ctx, v, otherwise)
		}
	}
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

// dayBound gives the date some days from a time, or else a text that bounds nothing.
func dayBound(days int64, unbounded string) scalar {
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		r, ok := parseReading(args[0].RawText())
		r.micros += days * day
		if ok && r.excessDays == 0 && year0 <= r.micros && r.micros < year10000 {
			s.resultText(ctx, r.appendDate(s.buffer[:0]))
		} else {
			ctx.ResultText(unbounded)
		}
	}
}
