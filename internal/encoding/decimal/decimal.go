// Package decimal computes exactly with decimal numbers that are held in a float64.
//
// No two decimals of up to 15 significant digits have the same nearest float64, and they keep
// their order. So a float64 can store, index and compare them, and only arithmetic needs care:
//
//	If both operands and the exact result have at most 15 digits, the result is exact.
//
// If only the result is longer, it is the nearest float64. If an operand is, arithmetic is binary.
//
// A [Long] keeps any digit, but gojq cannot compare it. Rules use it for what is longer. SQL uses a
// [Fraction], which is either of the two or a quotient, and has a key that SQLite can compare.
//
// Snapshots of folds depend on these results. They are the same on every processor, and must
// never change.
package decimal

import (
	"bytes"
	"math"
	"strconv"
	"strings"
)

// Digits is how many significant digits a decimal has at most.
const Digits = 15

const (
	unitsLimit = 1e15    // the first whole number with more than Digits digits
	wholeLimit = 1 << 53 // up to here, a float64 holds every whole number

	// Numbers outside this range are binary, which bounds the cost of an operation.
	smallest, largest = 1e-60, 1e60

	exactPowerMax = 22 // 1e22 is the last power of ten that a float64 holds
)

// Number is the decimal Units × 10^Exponent.
type Number struct {
	Units    int64
	Exponent int
}

// Of returns the decimal that f represents, if there is one. Its Units have at most Digits digits,
// and may end in zeros.
func Of(f float64) (Number, bool) {
	if n, ok := withPlaces(f, 2); ok { // most amounts
		return n, true
	}
	size := math.Abs(f)
	if size >= 1e-7 && size < unitsLimit {
		// The estimate from the binary exponent is right, or one place too many.
		_, bits := math.Frexp(size)
		places := Digits - 1 - (bits-1)*1233>>12
		if size*math.Pow10(places) >= unitsLimit {
			places--
		}
		n, ok := withPlaces(f, places)
		return n.trimmed(), ok
	}
	if size >= smallest && size <= largest {
		n := leadingDigits(f)
		return n, n.Float() == f
	}
	return Number{}, false
}

func withPlaces(f float64, places int) (Number, bool) {
	scale := math.Pow10(places)
	units := math.RoundToEven(f * scale)
	if math.Abs(units) < unitsLimit && units/scale == f {
		return Number{int64(units), -places}, true
	}
	return Number{}, false
}

// leadingDigits rounds a finite number to Digits digits.
func leadingDigits(f float64) Number { return digitsOf(f, Digits-1) }

// digitsOf returns the first digit of a finite number and so many more; for -1, as many as identify it.
func digitsOf(f float64, more int) Number {
	var buffer [32]byte
	mantissa, power, _ := bytes.Cut(strconv.AppendFloat(buffer[:0], math.Abs(f), 'e', more, 64), []byte("e"))
	exponent, _ := strconv.Atoi(string(power)) // AppendFloat wrote it
	n := Number{Exponent: exponent + 1}
	for _, c := range mantissa {
		if c != '.' {
			n.Units, n.Exponent = n.Units*10+int64(c-'0'), n.Exponent-1
		}
	}
	if f < 0 {
		n.Units = -n.Units
	}
	return n.trimmed()
}

// trimmed returns the same number with Units that do not end in zero.
func (n Number) trimmed() Number {
	if n.Units == 0 {
		return Number{}
	}
	for n.Units%10 == 0 {
		n.Units /= 10
		n.Exponent++
	}
	return n
}

// Fits reports whether the number has at most Digits significant digits.
func (n Number) Fits() bool {
	return below(n.Units, unitsLimit) || below(n.trimmed().Units, unitsLimit)
}

func below(n, limit int64) bool { return -limit < n && n < limit }

// Float returns the nearest float64.
func (n Number) Float() float64 {
	switch {
	case !below(n.Units, wholeLimit) || !below(int64(n.Exponent), exactPowerMax+1):
		return nearest(strconv.FormatInt(n.Units, 10), n.Exponent)
	case n.Exponent < 0:
		return float64(n.Units) / math.Pow10(-n.Exponent)
	}
	return float64(float64(n.Units) * math.Pow10(n.Exponent)) // see Mul
}

func nearest(units string, exponent int) float64 {
	f, _ := strconv.ParseFloat(units+"e"+strconv.Itoa(exponent), 64) // out of range, it is infinite
	return f
}

// Parse reads a decimal such as -12.50 or 1e3, of a size between 1e-30 and 1e30, or zero.
func Parse(text string) (float64, bool) {
	mantissa, _, _ := strings.Cut(strings.ToLower(text), "e")
	digits := strings.Replace(strings.TrimLeft(mantissa, "+-"), ".", "", 1)
	f, err := strconv.ParseFloat(text, 64)
	plain := err == nil && strings.Trim(digits, "0123456789") == ""
	significant := len(strings.Trim(digits, "0"))
	inRange := significant == 0 || math.Abs(f) > 1e-30 && math.Abs(f) < 1e30
	return f, plain && significant <= Digits && inRange
}

// Text returns the first Digits digits of a number, without an exponent.
func Text(f float64) string {
	if _, ok := Of(f); !ok {
		f, _ = strconv.ParseFloat(strconv.FormatFloat(f, 'e', Digits-1, 64), 64) // FormatFloat wrote it
	}
	return strconv.FormatFloat(f, 'f', -1, 64)
}
