package sqlfunc

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
)

// The functions that prepare a number for becoming text.
const (
	// Fixed(options, value) is what printf writes for %f with these options, with all digits.
	Fixed = "_firn_fixed"

	// Printed(format, i, value) replaces any other i-th value of printf, from 1. It rounds the value as
	// the format is going to, because printf sees 2.675 as 2.67499… and rounds it down.
	Printed = "_firn_printed"

	// DecimalText(value, places) writes a number with at least so many places. SQLite would write
	// 100.1, 1.0e-05, and 94930382.484751001 for a decimal of 14 digits.
	DecimalText = "_firn_decimal_text"

	// Text(value) is for a value that need not be a number. It writes only the fractions that SQLite
	// might write with other digits.
	Text = "_firn_text"

	// Quote is quote for a value that may be long.
	Quote = "_firn_quote"
)

// Digits writes a number without an exponent. A quotient that never ends is rounded to [firn.LongScale]
// places, or to [decimal.Digits] digits if these reach further.
func Digits(x decimal.Fraction) string {
	if !x.Ends() {
		x = x.Round(max(firn.LongScale, decimal.Digits-int(x.Magnitude())), decimal.HalfAway)
	}
	return x.Long().Plain()
}

// WithFixedAsText replaces the conversion of the i-th value by %s, if [Fixed] can write it.
func WithFixedAsText(format string, i int) (changed, options string, ok bool) {
	c := conversionOf(format, i)
	if c.verb != 'f' || !fixedOptions.MatchString(c.options) {
		return format, "", false
	}
	end := len(format) - c.bytesAfter
	return format[:end-len(c.options+"f")] + "s" + format[end:], c.options, true
}

// fixedOptions has the flags, the width and the places.
var fixedOptions = regexp.MustCompile(`^([-+ 0,]*)(\d{0,3})(\.\d{0,2})?l*$`)

func fixed(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	options, _ := s.fixedOptions.get(args[0].RawText(), func(text string) ([]string, error) { return fixedOptions.FindStringSubmatch(text), nil })
	flags, places, n := options[1], conversion{options: options[3]}.precision(), s.operand(args[1])
	text, sign := "Inf", n.sign()
	if n.isFinite() {
		x := n.exact().Round(places, decimal.HalfAway)
		text, sign = WithPlaces(strings.TrimPrefix(Digits(x), "-"), places), x.Sign()
	}
	if whole, _, _ := strings.Cut(text, "."); strings.Contains(flags, ",") {
		for i := len(whole) - 3; i > 0; i -= 3 {
			text = text[:i] + "," + text[i:]
		}
	}
	prefix := ""
	if i := strings.LastIndexAny(flags, "+ "); sign < 0 {
		prefix = "-"
	} else if i >= 0 {
		prefix = flags[i : i+1]
	}
	width, _ := strconv.Atoi(options[2]) // without digits it is 0
	switch padding := max(0, width-len(prefix+text)); {
	case strings.Contains(flags, "-"):
		ctx.ResultText(prefix + text + strings.Repeat(" ", padding))
	case strings.Contains(flags, "0"):
		ctx.ResultText(prefix + strings.Repeat("0", padding) + text)
	default:
		ctx.ResultText(strings.Repeat(" ", padding) + prefix + text)
	}
}

// PrintsNumber reports whether a format of printf takes its i-th value, from 1, as a number.
func PrintsNumber(format string, i int) bool { return conversionOf(format, i).isNumeric() }

// conversion is a part of a format, such as %8.2f.
type conversion struct {
	options string // between % and the verb
	verb    byte   // 0: none

	bytesAfter int // in the format
}

// conversionOf returns the conversion that prints the i-th value.
func conversionOf(format string, i int) conversion {
	for i > 0 {
		_, format, _ = strings.Cut(format, "%")
		rest := strings.TrimLeft(format, digits+"-+ #!,.*l")
		if rest == "" {
			break
		}
		c := conversion{format[:len(format)-len(rest)], rest[0], len(rest) - 1}
		format = rest[1:]
		i -= strings.Count(c.options, "*")
		if c.verb == '%' || c.verb == 'n' {
			continue
		}
		if i == 1 {
			return c
		}
		i--
	}
	return conversion{}
}

func (c conversion) isNumeric() bool { return c.isReal() || strings.IndexByte("diuxXo", c.verb) >= 0 }
func (c conversion) isReal() bool    { return strings.IndexByte("feEgG", c.verb) >= 0 }

func (c conversion) precision() int {
	_, text, found := strings.Cut(c.options, ".")
	if !found {
		return 6
	}
	precision, _ := strconv.Atoi(strings.TrimRight(text, "l")) // without digits it is 0
	return min(precision, placesMax)
}

// round returns the number that printf should print for x.
func (c conversion) round(x decimal.Fraction) decimal.Fraction {
	switch c.verb {
	case 'f':
		return x.Round(c.precision(), decimal.HalfAway)
	case 'g', 'G':
		return x.Round(max(c.precision(), 1)-int(x.Magnitude()), decimal.HalfAway)
	case 'e', 'E':
		return x.Round(c.precision()+1-int(x.Magnitude()), decimal.HalfAway)
	}
	return x.Round(0, decimal.Truncate)
}

var roundedInPrintf = &cause{firn.WarnPrecision, "printf writes only 16 digits of %v; write the format into the statement, with %%.2f or %%s"}

func printed(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	const printedDigits = 16
	c := conversionOf(args[0].Text(), args[1].Int())
	if args[0].Type() == sqlite3.NULL { // the format is unknown
		if n, _ := numberIn(args[2]); n.typ == longType && n.long.Ends() {
			s.warn(roundedInPrintf, n)
		}
		ofLong(nearestReal)(s, ctx, args[2:])
		return
	}
	if !c.isNumeric() {
		toText(s, ctx, args[2:])
		return
	}
	n := s.operand(args[2]).shortened()
	if n.sign() == 0 || !n.isFinite() {
		s.resultNumber(ctx, n)
		return
	}
	x := n.exact()
	knowsPrecision := !strings.Contains(c.options, ".*")
	if knowsPrecision {
		x = c.round(x)
	}
	if whole, fits := x.AsInt(); fits && !c.isReal() {
		ctx.ResultInt64(whole)
		return
	}
	f, isHeld := x.AsFloat()
	if isLost := !isHeld || !c.isReal() || x.Long().Len() > printedDigits; isLost && n.typ != sqlite3.FLOAT && n.exact().Ends() {
		s.warn(roundedInPrintf, n)
	}
	if _, isShort := decimal.Of(f); !knowsPrecision && isHeld && isShort { // the next float64 is on the right side of any half
		ctx.ResultFloat(math.Nextafter(f, 2*f))
		return
	}
	ctx.ResultFloat(x.Float())
}

func decimalText(_ *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if n, isNumber := numberIn(args[0]); isNumber && n.isFinite() {
		ctx.ResultText(WithPlaces(Digits(n.exact()), args[1].Int()))
	} else {
		ctx.ResultValue(args[0])
	}
}

func toText(_ *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if text, ok := fractionText(args[0]); ok {
		ctx.ResultText(text)
	} else {
		ctx.ResultValue(args[0])
	}
}

func quote(_ *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	v := args[0]
	switch text, isFraction := fractionText(v); {
	case isFraction:
		ctx.ResultText(text)
	case v.Type() == sqlite3.TEXT:
		ctx.ResultText(sqlite3.Quote(v.Text()))
	case v.Type() == sqlite3.BLOB:
		ctx.ResultText(fmt.Sprintf("X'%X'", v.RawBlob()))
	case v.Type() == sqlite3.NULL:
		ctx.ResultText("NULL")
	default:
		ctx.ResultText(strings.Replace(v.Text(), "Inf", "9.0e+999", 1))
	}
}

// fractionText writes a long number, or a real for which SQLite would write no exponent.
func fractionText(v sqlite3.Value) (text string, ok bool) {
	switch n, _ := numberIn(v); {
	case n.typ == longType:
		return n.String(), true
	case 1e-4 <= math.Abs(n.float) && math.Abs(n.float) < 1e15:
		return WithPlaces(n.String(), 1), true
	}
	return "", false
}

// WithPlaces adds zeros until a decimal has so many digits after the point.
func WithPlaces(text string, places int) string {
	whole, fraction, _ := strings.Cut(text, ".")
	if len(fraction) >= places {
		return text
	}
	return whole + "." + fraction + strings.Repeat("0", places-len(fraction))
}
