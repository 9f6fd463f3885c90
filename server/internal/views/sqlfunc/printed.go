package sqlfunc

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// printf writes at most 16 digits, sees 2.675 as 2.67499…, which it rounds down, and writes 0 or nothing
// for what it does not understand. So it is wrapped in these functions, which SQLite calls in this order.
// Those of one printf share a place.
const (
	// Format(format, place, values) has %s for each %f that [Printed] writes itself.
	Format = "_firn_format"

	// Printed(place, i, value, places) is the i-th value, from 0, written or rounded as the format asks.
	// A decimal has its places.
	Printed = "_firn_printed"

	// PrintedAgain is Printed for a format that varies. SQLite calls it in each row, also for a constant.
	PrintedAgain = "_firn_printed_again"

	// Formatted(text, place) is the text, or NULL if a number in it is.
	Formatted = "_firn_formatted"
)

// conversionPattern matches a conversion's flags, width, places and verb.
var conversionPattern = regexp.MustCompile(`(?s)%([-+ #!,0]*)(\*|\d*)(\.\*|\.\d*)?l{0,2}(.)`)

type parsedFormat struct {
	given, passed string       // to Format, and by it to printf
	conversions   []conversion // one for each value
}

// conversion is a part of a format, such as %8.2f.
type conversion struct {
	flags, width, places string // the last with its point
	verb                 byte   // 0: none
	gotNull              bool   // as its last value
}

func format(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	f := s.formats[args[1].Int()]
	if f == nil || f.given != string(args[0].RawText()) {
		if s.formats == nil {
			s.formats = map[int]*parsedFormat{}
		}
		f = s.parseFormat(args[0].Text(), args[2].Int())
		s.formats[args[1].Int()] = f
	}
	if args[0].Type() != sqlite3.NULL {
		ctx.ResultText(f.passed)
	}
}

func (s *Statement) parseFormat(text string, values int) *parsedFormat {
	var all []conversion
	passed := conversionPattern.ReplaceAllStringFunc(text, func(match string) string {
		if strings.HasSuffix(match, "%") || match == "%n" || s.failure != nil {
			return match
		}
		m := conversionPattern.FindStringSubmatch(match)
		c := conversion{flags: m[1], width: m[2], places: m[3], verb: m[4][0]}
		all = append(append(all, slices.Repeat([]conversion{{verb: 'd'}}, strings.Count(match, "*"))...), c)
		switch {
		case !c.isNumeric() && strings.IndexByte("szcqQwjJ", c.verb) < 0:
			s.fail("the format %.40q has the unknown conversion %.20q; use %%s, %%d or %%.2f for each value in turn, and %%%% for a percent sign", text, match)
		case len(all) > values:
			s.fail("the format %.40q has no value for %.20q; pass one, or write %%%% for a percent sign", text, match)
		case c.isFixed():
			return "%s"
		}
		return match
	})
	return &parsedFormat{text, passed, append(all, make([]conversion, values)...)}
}

func printed(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	c := &s.formats[args[0].Int()].conversions[args[1].Int()]
	switch c.gotNull = c.isNumeric() && args[2].Type() == sqlite3.NULL; {
	case c.isFixed():
		width, _ := strconv.Atoi(c.width) // without digits it is 0
		ctx.ResultText(fixed(s.operand(args[2]), c.flags, width, c.precision()))
	case c.isNumeric():
		s.resultPrinted(ctx, *c, s.operand(args[2]).shortened())
	case args[3].Type() != sqlite3.NULL:
		decimalText(s, ctx, args[2:])
	default:
		toText(s, ctx, args[2:])
	}
}

func formatted(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if !slices.ContainsFunc(s.formats[args[1].Int()].conversions, func(c conversion) bool { return c.gotNull }) {
		ctx.ResultValue(args[0])
	}
}

// fixed writes a number as %f does, with all its digits.
func fixed(n number, flags string, width, places int) string {
	x := n.exact().Round(places, decimal.HalfAway)
	text, sign := WithPlaces(strings.TrimPrefix(Digits(x), "-"), places), x.Sign()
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
	padding := max(0, width-len(prefix+text))
	switch {
	case strings.Contains(flags, "-"):
		return prefix + text + strings.Repeat(" ", padding)
	case strings.Contains(flags, "0"):
		return prefix + strings.Repeat("0", padding) + text
	}
	return strings.Repeat(" ", padding) + prefix + text
}

// resultPrinted rounds a number as printf is going to.
func (s *Statement) resultPrinted(ctx sqlite3.Context, c conversion, n number) {
	const printedDigits = 16
	if n.sign() == 0 {
		s.resultNumber(ctx, n)
		return
	}
	x, knowsPrecision := n.exact(), c.places != ".*"
	if knowsPrecision {
		x = c.round(x)
	}
	if whole, fits := x.AsInt(); fits && !c.isReal() {
		ctx.ResultInt64(whole)
		return
	}
	f, isHeld := x.AsFloat()
	if isLost := !isHeld || !c.isReal() || x.Long().Len() > printedDigits; isLost && (!c.isReal() || n.typ != sqlite3.FLOAT && n.exact().Ends()) {
		s.fail("printf would write only 16 digits of %v; use a conversion such as %%.2f or %%s", n)
	}
	if _, isShort := decimal.Of(f); !knowsPrecision && isHeld && isShort { // the next float64 is on the right side of any half
		ctx.ResultFloat(math.Nextafter(f, 2*f))
		return
	}
	ctx.ResultFloat(x.Float())
}

// isFixed reports whether it is a %f that [fixed] can write.
func (c conversion) isFixed() bool {
	return c.verb == 'f' && len(c.width) <= len("999") && len(c.places) <= len(".99") && !strings.ContainsAny(c.flags+c.width+c.places, "#!*")
}

func (c conversion) isNumeric() bool { return c.isReal() || strings.IndexByte("diuxXopr", c.verb) >= 0 }
func (c conversion) isReal() bool    { return strings.IndexByte("feEgG", c.verb) >= 0 }

func (c conversion) precision() int {
	text, found := strings.CutPrefix(c.places, ".")
	if !found {
		return 6
	}
	precision, _ := strconv.Atoi(text) // without digits it is 0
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
