package sqlfunc

import (
	"math"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// The functions that prepare a number for becoming text.
const (
	// Printed(format, i, value) replaces the i-th value of printf, from 1. It rounds the value as
	// the format is going to, because printf sees 2.675 as 2.67499… and rounds it down.
	Printed = "_firn_printed"

	// DecimalText(value, places) writes a number with at least so many places. SQLite would write
	// 100.1, 1.0e-05, and 94930382.484751001 for a decimal of 14 digits.
	DecimalText = "_firn_decimal_text"
)

// PrintsNumber reports whether a format of printf takes its i-th value, from 1, as a number.
func PrintsNumber(format string, i int) bool { return conversionOf(format, i).isNumeric() }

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

// round returns a number that printf prints as it should print f, which is finite and not zero.
func (c conversion) round(f float64) float64 {
	precision := 6
	if _, text, found := strings.Cut(c.options, "."); strings.HasPrefix(text, "*") {
		// The precision is another value. The next float64 is on the right side of any half.
		if _, isDecimal := decimal.Of(f); isDecimal {
			return math.Nextafter(f, 2*f)
		}
		return f
	} else if found {
		precision, _ = strconv.Atoi(strings.TrimRight(text, "l")) // without digits it is 0
		precision = min(precision, placesMax)
	}
	switch c.verb {
	case 'f':
		return decimal.Round(f, precision)
	case 'g', 'G':
		precision = max(precision-1, 0)
	}
	return decimal.Round(f, precision-int(math.Floor(log10(math.Abs(f)))))
}

func printed(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	ctx.ResultValue(args[2])
	c := conversionOf(args[0].Text(), args[1].Int())
	if !c.isNumeric() {
		return
	}
	if n := s.operand(args[2]); c.isReal() && n.float != 0 && !math.IsInf(n.float, 0) {
		if c.verb == 'f' {
			s.checkPrinted(n)
		}
		ctx.ResultFloat(c.round(n.float))
	}
}

// checkPrinted warns of an amount with more digits than printf writes.
func (s *Statement) checkPrinted(n number) {
	const printedDigits = 16
	if math.Abs(n.float) < centsLimit || s.measures || !s.isNew(roundedNumber) {
		return
	}
	text := n.String()
	if n.typ == sqlite3.FLOAT {
		text = s.Decimal(n.float)
	}
	if len(readNumeral(nil, []byte(text)).digits) > printedDigits || !identifies(n.float, []byte(text)) {
		s.warn(roundedNumber, text)
	}
}

func decimalText(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	var text string
	switch n := numberAs(args[0].Type(), args[0]); {
	case n.typ == sqlite3.NULL || math.IsInf(n.float, 0):
		ctx.ResultValue(args[0])
		return
	case n.typ == sqlite3.INTEGER:
		text = n.String()
	default:
		text = s.Decimal(n.float)
	}
	ctx.ResultText(WithPlaces(text, args[1].Int()))
}

// WithPlaces adds zeros until a decimal has so many digits after the point.
func WithPlaces(text string, places int) string {
	whole, fraction, _ := strings.Cut(text, ".")
	if len(fraction) >= places {
		return text
	}
	return whole + "." + fraction + strings.Repeat("0", places-len(fraction))
}
