package sqlfunc

import (
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// printf writes at most 16 digits, and sees 2.675 as 2.67499…, which it rounds down. So its arguments
// pass through these functions.
const (
	// Format(format) has %s for each %f that [Printed] writes itself.
	Format = "_firn_format"

	// Printed(format, i, value, places) is the i-th value, from 1, written or rounded as the format asks.
	// A decimal has its places. The format is NULL if it is unknown.
	Printed = "_firn_printed"
)

// fixedConversion matches a %f, with its flags, width and places. It also matches %%, to skip it.
var fixedConversion = regexp.MustCompile(`%%|%([-+ 0,]*)(\d{0,3})(\.\d{0,2})?l*f`)

func format(_ *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if args[0].Type() != sqlite3.NULL {
		ctx.ResultText(fixedConversion.ReplaceAllStringFunc(args[0].Text(), func(match string) string {
			if match == "%%" {
				return match
			}
			return "%s"
		}))
	}
}

const roundedInPrintf = "printf would write only 16 digits of %v; use a conversion such as %%.2f or %%s, in a format that is not computed"

func printed(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	c := conversionOf(args[0].Text(), args[1].Int())
	options, _ := s.fixedOptions.get([]byte("%"+c.options+"f"), func(text string) ([]string, error) { return fixedConversion.FindStringSubmatch(text), nil })
	switch n, _ := numberIn(args[2]); {
	case args[0].Type() == sqlite3.NULL:
		if n = n.shortened(); n.typ == longType && n.long.Ends() {
			s.fail(roundedInPrintf, n)
		}
		ofLong(nearestReal)(s, ctx, args[2:])
	case c.verb == 'f' && options != nil:
		width, _ := strconv.Atoi(options[2]) // without digits it is 0
		ctx.ResultText(fixed(s.operand(args[2]), options[1], width, c.precision()))
	case c.isNumeric():
		s.resultPrinted(ctx, c, s.operand(args[2]).shortened())
	case args[3].Type() != sqlite3.NULL:
		decimalText(s, ctx, args[2:])
	default:
		toText(s, ctx, args[2:])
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
	x, knowsPrecision := n.exact(), !strings.Contains(c.options, ".*")
	if knowsPrecision {
		x = c.round(x)
	}
	if whole, fits := x.AsInt(); fits && !c.isReal() {
		ctx.ResultInt64(whole)
		return
	}
	f, isHeld := x.AsFloat()
	if isLost := !isHeld || !c.isReal() || x.Long().Len() > printedDigits; isLost && (!c.isReal() || n.typ != sqlite3.FLOAT && n.exact().Ends()) {
		s.fail(roundedInPrintf, n)
	}
	if _, isShort := decimal.Of(f); !knowsPrecision && isHeld && isShort { // the next float64 is on the right side of any half
		ctx.ResultFloat(math.Nextafter(f, 2*f))
		return
	}
	ctx.ResultFloat(x.Float())
}

// conversion is a part of a format, such as %8.2f.
type conversion struct {
	options string // between % and the verb
	verb    byte   // 0: none

}

// conversionOf returns the conversion that prints the i-th value.
func conversionOf(format string, i int) conversion {
	for i > 0 {
		_, format, _ = strings.Cut(format, "%")
		rest := strings.TrimLeft(format, digits+"-+ #!,.*l")
		if rest == "" {
			break
		}
		c := conversion{format[:len(format)-len(rest)], rest[0]}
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
