package decimal

import (
	"cmp"
	"strconv"
	"strings"
)

// LongDigits is how many significant digits the result of an operation on [Long] numbers has at most.
// It holds 256-bit amounts, and ends the growth of a value such as a moving average.
const LongDigits = 100

// magnitudeMax bounds the exponent of a result, so that no sum of exponents overflows.
const magnitudeMax = 1e12

// Long is a decimal of any length: digits × 10^exponent. It keeps its digits as text, because most
// numbers are read from JSON, added or compared once, and written again. The zero Long is 0.
type Long struct {
	negative bool
	digits   string // neither begins nor ends with 0
	exponent int64
}

func newLong(negative bool, digits string, exponent int64) Long {
	trimmed := strings.TrimRight(digits, "0")
	if trimmed == "" {
		return Long{}
	}
	return Long{negative, strings.TrimLeft(trimmed, "0"), exponent + int64(len(digits)-len(trimmed))}
}

// ParseLong reads a valid number, such as -12.50, +.5 or 1e3. It is exact unless the exponent has
// more than 14 digits.
func ParseLong(text string) (_ Long, exact bool) {
	var exponent int64
	var err error
	if e := max(strings.IndexByte(text, 'e'), strings.IndexByte(text, 'E')); e >= 0 {
		exponent, err = strconv.ParseInt(text[e+1:], 10, 48) // out of range, it is the nearest
		text = text[:e]
	}
	whole, fraction, _ := strings.Cut(strings.TrimLeft(text, "+-"), ".")
	return newLong(strings.HasPrefix(text, "-"), whole+fraction, exponent-int64(len(fraction))), err == nil
}

// LongOf returns the shortest decimal that identifies a finite number.
func LongOf(f float64) Long {
	x, _ := ParseLong(strconv.FormatFloat(f, 'e', -1, 64))
	return x
}

// Len returns the number of significant digits.
func (x Long) Len() int { return len(x.digits) }

// Magnitude returns the number of digits before the point: 3 for 123.4, and -1 for 0.05.
func (x Long) Magnitude() int64 { return x.exponent + int64(len(x.digits)) }

// Sign returns -1, 0 or 1.
func (x Long) Sign() int {
	if x.negative {
		return -1
	}
	return min(len(x.digits), 1)
}

// Cmp returns the sign of x - y.
func (x Long) Cmp(y Long) int {
	if x.Sign() != y.Sign() {
		return cmp.Compare(x.Sign(), y.Sign())
	}
	return x.Sign() * x.cmpSize(y)
}

// cmpSize compares the absolute values of numbers that are not zero.
func (x Long) cmpSize(y Long) int {
	return cmp.Or(cmp.Compare(x.Magnitude(), y.Magnitude()), strings.Compare(x.digits, y.digits))
}

// Float returns the nearest float64, which may be zero or infinite.
func (x Long) Float() float64 {
	f, _ := strconv.ParseFloat(x.String(), 64)
	return f
}

// floatDigits is the most digits with which a float64 is written.
const floatDigits = 17

// String returns the number as JSON. One that could be a float64 is written as JavaScript writes it.
func (x Long) String() string {
	if len(x.digits) > floatDigits {
		return x.text(-LongDigits, int64(max(LongDigits, len(x.digits))))
	}
	return x.text(-5, 21)
}

// Plain returns the number without an exponent, however long that makes it.
func (x Long) Plain() string { return x.text(x.Magnitude(), x.Magnitude()) }

// text writes an exponent unless the magnitude is from lowest to highest.
func (x Long) text(lowest, highest int64) string {
	sign, point, length := "", x.Magnitude(), int64(len(x.digits))
	if x.negative {
		sign = "-"
	}
	switch {
	case length == 0:
		return "0"
	case point < lowest || point > highest:
		mantissa := strings.TrimSuffix(x.digits[:1]+"."+x.digits[1:], ".")
		if point > 0 {
			return sign + mantissa + "e+" + strconv.FormatInt(point-1, 10)
		}
		return sign + mantissa + "e" + strconv.FormatInt(point-1, 10)
	case point <= 0:
		return sign + "0." + strings.Repeat("0", int(-point)) + x.digits
	case point < length:
		return sign + x.digits[:point] + "." + x.digits[point:]
	}
	return sign + x.digits + strings.Repeat("0", int(point-length))
}

// Rounding says which of its two neighbours a number is rounded to.
type Rounding uint8

// The ways to round.
const (
	HalfAway Rounding = iota // the nearer one; of a half, the one further from zero
	HalfEven
	Floor
	Ceiling
	Truncate
)

// Round rounds to so many places after the point.
func (x Long) Round(places int64, how Rounding) Long {
	if x.digits == "" || x.exponent >= -places {
		return x
	}
	kept, fromHalf := "", -1
	if n := x.Magnitude() + places; n >= 0 {
		kept, fromHalf = x.digits[:n], strings.Compare(x.digits[n:], "5")
	}
	var grows bool
	switch how {
	case HalfAway:
		grows = fromHalf >= 0
	case HalfEven:
		isOdd := kept != "" && kept[len(kept)-1]%2 == 1
		grows = fromHalf > 0 || fromHalf == 0 && isOdd
	case Floor:
		grows = x.negative
	case Ceiling:
		grows = !x.negative
	case Truncate:
	}
	rounded := newLong(x.negative, kept, -places)
	if grows {
		return rounded.plus(Long{x.negative, "1", -places})
	}
	return rounded
}

// Shortened rounds to so many significant digits.
func (x Long) Shortened(digits int) Long { return x.Round(int64(digits)-x.Magnitude(), HalfEven) }

// limited makes a result of a true value.
func (x Long) limited() (_ Long, exact bool) {
	switch size := x.Magnitude(); {
	case size < -magnitudeMax:
		return Long{}, false
	case size > magnitudeMax:
		return Long{x.negative, "1", magnitudeMax}, false
	}
	return x.Shortened(LongDigits), len(x.digits) <= LongDigits
}
