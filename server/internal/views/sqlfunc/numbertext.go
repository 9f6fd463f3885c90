package sqlfunc

import (
	"fmt"
	"math"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
)

// The functions that turn a number into text.
const (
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

func decimalText(_ *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if n, isNumber := numberIn(args[0]); isNumber {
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
		ctx.ResultText(v.Text())
	}
}

// fractionText writes a long number, or a real for which SQLite would write no exponent. A quotient of
// such a size that never ends is written as its real.
func fractionText(v sqlite3.Value) (text string, ok bool) {
	n, _ := numberIn(v)
	switch isReal := n.typ == sqlite3.FLOAT || !n.long.Ends(); {
	case isReal && isOfPlainSize(n.real()):
		return WithPlaces(realNumber(n.real()).String(), 1), true
	case n.typ == longType:
		return n.String(), true
	}
	return "", false
}

func isOfPlainSize(f float64) bool { return 1e-4 <= math.Abs(f) && math.Abs(f) < 1e15 }

// WithPlaces adds zeros until a decimal has so many digits after the point.
func WithPlaces(text string, places int) string {
	whole, fraction, _ := strings.Cut(text, ".")
	if len(fraction) >= places {
		return text
	}
	return whole + "." + fraction + strings.Repeat("0", places-len(fraction))
}
