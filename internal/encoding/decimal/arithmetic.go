package decimal

import (
	"math"
	"math/big"
	"math/bits"
	"strconv"
	"strings"
)

// Precision says how a result relates to the true one.
type Precision uint8

// The precisions of results.
const (
	Exact   Precision = iota
	Rounded           // the operands are decimals, and the result has more than Digits digits
	Binary            // an operand is no decimal
)

// Add returns a + b.
func Add(a, b float64) (float64, Precision) {
	x, y, ok := operands(a, b)
	if !ok {
		return a + b, Binary
	}
	exponent := min(x.Exponent, y.Exponent)
	if u, v, ok := aligned(x, y); ok {
		return Number{u + v, exponent}.result()
	}
	sum := x.bigUnits(exponent)
	return bigResult(sum.Add(sum, y.bigUnits(exponent)), exponent)
}

// Sub returns a - b.
func Sub(a, b float64) (float64, Precision) { return Add(a, -b) }

// Mul returns a × b.
func Mul(a, b float64) (float64, Precision) {
	x, y, ok := operands(a, b)
	if !ok {
		return float64(a * b), Binary // the conversion keeps the compiler from fusing it with an addition
	}
	exponent := x.Exponent + y.Exponent
	if math.Abs(float64(x.Units)*float64(y.Units)) < 1<<62 {
		return Number{x.Units * y.Units, exponent}.result()
	}
	product := big.NewInt(x.Units)
	return bigResult(product.Mul(product, big.NewInt(y.Units)), exponent)
}

// Div returns a ÷ b. Most quotients never end, so it reports no precision.
func Div(a, b float64) float64 {
	x, y, ok := operands(a, b)
	if !ok || b == 0 {
		return a / b
	}
	return divide(x, y)
}

func divide(x, y Number) float64 {
	if x.Units == 0 {
		return 0 // a decimal zero has no sign
	}
	if u, v, ok := aligned(x, y); ok {
		return float64(u) / float64(v)
	}
	exponent := min(x.Exponent, y.Exponent)
	quotient, _ := new(big.Rat).SetFrac(x.bigUnits(exponent), y.bigUnits(exponent)).Float64()
	return quotient
}

// Quo is like Div for a b that is not zero. The quotient is Rounded only if it never ends, and Binary
// if it ends after more than Digits digits.
func Quo(a, b float64) (float64, Precision) {
	x, y, ok := operands(a, b)
	if !ok {
		return a / b, Binary
	}
	quotient, divisor := divide(x, y), y.Units>>bits.TrailingZeros64(uint64(y.Units))
	for divisor%5 == 0 {
		divisor /= 5
	}
	if x.Units%divisor != 0 {
		return quotient, Rounded
	}
	if product, precision := Mul(quotient, b); precision != Exact || product != a {
		return quotient, Binary
	}
	return quotient, Exact
}

// Rem is like Mod for a b that is not zero.
func Rem(a, b float64) (float64, Precision) {
	if _, _, ok := operands(a, b); !ok {
		return math.Mod(a, b), Binary
	}
	return Mod(a, b), Exact
}

// Mod returns the remainder of a ÷ b, with the sign of a. That of decimals is always exact.
func Mod(a, b float64) float64 {
	x, y, ok := operands(a, b)
	if !ok || b == 0 {
		return math.Mod(a, b)
	}
	exponent := min(x.Exponent, y.Exponent)
	if u, v, ok := aligned(x, y); ok {
		return Number{u % v, exponent}.Float()
	}
	rest := x.bigUnits(exponent)
	return nearest(rest.Rem(rest, y.bigUnits(exponent)).String(), exponent)
}

// Round rounds to so many places after the point, halves away from zero. Negative places round to
// tens, hundreds and so on. Of a number that is no decimal it takes Digits digits first, so that
// 0.10 ÷ 12 × 3 counts as the half that it is.
func Round(f float64, places int) float64 {
	if math.IsInf(f, 0) || math.IsNaN(f) {
		return f
	}
	places = max(-400, min(places, 400)) // beyond the range of float64
	n, ok := Of(f)
	if !ok {
		if math.Abs(f) >= math.Pow10(Digits-1-places) { // the deciding digit is not among the first Digits
			return roundLong(f, places)
		}
		n = leadingDigits(f)
	}
	dropped := -places - n.Exponent
	switch {
	case dropped <= 0:
		return n.Float()
	case dropped > Digits:
		return 0
	}
	unit := int64(math.Pow10(dropped))
	return Number{n.Units/unit + n.Units%unit*2/unit, -places}.Float()
}

// roundLong rounds the shortest digits that identify a number.
func roundLong(f float64, places int) float64 {
	scaled, _ := new(big.Rat).SetString(strconv.FormatFloat(f, 'f', -1, 64) + "e" + strconv.Itoa(places)) // f is finite
	return nearest(scaled.FloatString(0), -places)
}

func operands(a, b float64) (x, y Number, ok bool) {
	if x, ok = Of(a); ok {
		y, ok = Of(b)
	}
	return x, y, ok
}

// aligned returns the units of both numbers at the lower exponent, if a float64 holds them.
func aligned(x, y Number) (u, v int64, ok bool) {
	if x.Exponent == y.Exponent {
		return x.Units, y.Units, true
	}
	exponent := min(x.Exponent, y.Exponent)
	a, b := float64(x.Units)*math.Pow10(x.Exponent-exponent), float64(y.Units)*math.Pow10(y.Exponent-exponent)
	return int64(a), int64(b), math.Abs(a) < wholeLimit && math.Abs(b) < wholeLimit
}

// bigUnits returns the units at an exponent that is not above the number's own.
func (n Number) bigUnits(exponent int) *big.Int {
	units := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n.Exponent-exponent)), nil)
	return units.Mul(units, big.NewInt(n.Units))
}

func (n Number) result() (float64, Precision) {
	if n.Fits() {
		return n.Float(), Exact
	}
	return n.Float(), Rounded
}

func bigResult(units *big.Int, exponent int) (float64, Precision) {
	digits := units.String()
	if len(strings.Trim(digits, "-0")) <= Digits {
		return nearest(digits, exponent), Exact
	}
	return nearest(digits, exponent), Rounded
}
