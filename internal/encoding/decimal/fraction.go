package decimal

import (
	"cmp"
	"math"
	"math/big"
	"strconv"
	"strings"
)

// Fraction is a decimal of any length, or the true value of a quotient that never ends. Its
// arithmetic is that of [Long], and allocates nothing while the numbers fit into 64 bits. The zero
// Fraction is 0.
//
// A quotient is reduced: its divisor is whole, and has neither the factor 2, nor 5, nor one of the
// dividend's digits. So equal quotients have equal parts.
type Fraction struct {
	short   Number // its Units are not math.MinInt64
	divisor int64  // 0: it ends
	long    *longFraction
}

// longFraction replaces the other fields of a [Fraction].
type longFraction struct {
	dividend Long
	divisor  Long // 0: it ends
}

var longOne = Long{digits: "1"}

// FractionOfNumber returns a short decimal.
func FractionOfNumber(n Number) Fraction {
	if n.Units == math.MinInt64 {
		return FractionOfLong(n.long())
	}
	return Fraction{short: n}
}

// FractionOfLong returns a decimal.
func FractionOfLong(x Long) Fraction {
	if units, ok := x.word(); ok && below(x.exponent, math.MaxInt16) {
		return Fraction{short: Number{units, int(x.exponent)}}
	}
	return Fraction{long: &longFraction{dividend: x}}
}

// FractionOf returns the shortest decimal that identifies a finite number.
func FractionOf(f float64) Fraction {
	if n, ok := Of(f); ok {
		return Fraction{short: n}
	}
	return Fraction{short: digitsOf(f, -1)}
}

// word returns the digits with their sign, if they are few.
func (x Long) word() (units int64, ok bool) {
	if len(x.digits) > wordDigits {
		return 0, false
	}
	for i := range len(x.digits) {
		units = units*10 + int64(x.digits[i]-'0')
	}
	return units * int64(x.Sign()), true
}

func (n Number) long() Long {
	digits, negative := strings.CutPrefix(strconv.FormatInt(n.Units, 10), "-")
	return newLong(negative, digits, int64(n.Exponent))
}

// parts returns the dividend and the divisor, which is 1 for a decimal.
func (x Fraction) parts() (dividend, divisor Long) {
	switch {
	case x.long == nil && x.Ends():
		return x.short.long(), longOne
	case x.long == nil:
		return x.short.long(), Number{Units: x.divisor}.long()
	case x.Ends():
		return x.long.dividend, longOne
	}
	return x.long.dividend, x.long.divisor
}

// Ends reports whether the number is a decimal.
func (x Fraction) Ends() bool {
	if x.long != nil {
		return x.long.divisor.digits == ""
	}
	return x.divisor == 0
}

// Sign returns -1, 0 or 1.
func (x Fraction) Sign() int {
	if x.long != nil {
		return x.long.dividend.Sign()
	}
	return int(max(-1, min(x.short.Units, 1)))
}

// Long returns a decimal as it is, and a quotient with LongDigits digits.
func (x Fraction) Long() Long { return x.leading(LongDigits, HalfAway) }

// leading returns a decimal as it is, and rounds a quotient to so many significant digits.
func (x Fraction) leading(digits int, how Rounding) Long {
	dividend, divisor := x.parts()
	if x.Ends() {
		return dividend
	}
	quotient, _ := dividend.Quo(divisor, digits)
	return quotient.Round(int64(digits)-quotient.Magnitude(), how)
}

// Magnitude is like [Long.Magnitude].
func (x Fraction) Magnitude() int64 { return x.leading(1, Truncate).Magnitude() }

// Within reports whether the magnitude is at least lowest, and at most highest. These are beyond ±60.
func (x Fraction) Within(lowest, highest int64) bool {
	const ordinaryExponents = 40
	if x.long == nil && below(int64(x.short.Exponent), ordinaryExponents) {
		return true
	}
	size := x.Magnitude()
	return lowest <= size && size <= highest
}

// Float returns the nearest float64, which may be zero or infinite.
func (x Fraction) Float() float64 {
	if x.long == nil && x.Ends() {
		return x.short.Float()
	}
	if dividend, divisor, ok := aligned(x.short, Number{Units: x.divisor}); x.long == nil && ok && below(dividend, wholeLimit) && divisor < wholeLimit {
		return float64(dividend) / float64(divisor)
	}
	return x.leading(3*floatDigits, HalfAway).Float()
}

// AsFloat returns the float64 whose shortest digits are the number, if there is one.
func (x Fraction) AsFloat() (float64, bool) {
	const normalExponents = 290
	switch {
	case !x.Ends():
		return 0, false
	case x.long == nil && x.short.Fits() && below(int64(x.short.Exponent), normalExponents):
		return x.short.Float(), true
	case x.long == nil && !below(x.short.trimmed().Units, 1e17), x.long != nil && x.long.dividend.Len() > floatDigits:
		return 0, false
	}
	f := x.Float()
	return f, !math.IsInf(f, 0) && FractionOf(f).Cmp(x) == 0
}

// AsInt returns the number if it is whole, and fits into 64 bits.
func (x Fraction) AsInt() (int64, bool) {
	if !x.Ends() {
		return 0, false
	}
	if x.long == nil {
		n := x.short.trimmed()
		return scaled(n.Units, n.Exponent)
	}
	if n := x.long.dividend; n.exponent >= 0 && n.Magnitude() <= wordDigits+1 {
		whole, err := strconv.ParseInt(n.Plain(), 10, 64)
		return whole, err == nil
	}
	return 0, false
}

// Cmp returns the sign of x - y.
func (x Fraction) Cmp(y Fraction) int {
	if u, v, _, ok := alignShort(x, y); ok && x.divisor == y.divisor {
		return cmp.Compare(u, v)
	}
	if difference, ok := addShort(x, y.Neg()); ok {
		return difference.Sign()
	}
	a, b := x.parts()
	c, d := y.parts()
	if x.Ends() && y.Ends() {
		return a.Cmp(c)
	}
	return CmpQuotients(a, b, c, d)
}

// Neg returns -x.
func (x Fraction) Neg() Fraction {
	if x.long != nil {
		negated := *x.long
		negated.dividend.negative = negated.dividend.Sign() > 0
		return Fraction{long: &negated}
	}
	x.short.Units = -x.short.Units
	return x
}

// Add returns x + y, rounded to LongDigits.
func (x Fraction) Add(y Fraction) (_ Fraction, exact bool) {
	if sum, ok := addShort(x, y); ok {
		return sum, true
	}
	a, b := x.parts()
	c, d := y.parts()
	if x.Ends() && y.Ends() {
		return result(a.Add(c))
	}
	return reduced(a.times(d).plus(c.times(b)), b.times(d))
}

// Sub returns x - y, rounded to LongDigits.
func (x Fraction) Sub(y Fraction) (_ Fraction, exact bool) { return x.Add(y.Neg()) }

// Mul returns x × y, rounded to LongDigits.
func (x Fraction) Mul(y Fraction) (_ Fraction, exact bool) {
	if product, ok := multiplyShort(x, y); ok {
		return product, true
	}
	a, b := x.parts()
	c, d := y.parts()
	if x.Ends() && y.Ends() {
		return result(a.Mul(c))
	}
	return reduced(a.times(c), b.times(d))
}

// Quo returns x ÷ y for a y that is not zero. A quotient whose dividend or divisor would have more than
// LongDigits is rounded to [QuotientDigits], in other operations too.
func (x Fraction) Quo(y Fraction) (_ Fraction, exact bool) {
	if quotient, ok := divideShort(x, y); ok {
		return quotient, true
	}
	a, b := x.parts()
	c, d := y.parts()
	return reduced(a.times(d), b.times(c))
}

// Mod returns the remainder of x ÷ y for a y that is not zero. It has the sign of x.
func (x Fraction) Mod(y Fraction) (_ Fraction, exact bool) {
	if u, v, exponent, ok := alignShort(x, y); ok && x.Ends() && y.Ends() {
		return Fraction{short: Number{u % v, exponent}}, true
	}
	a, b := x.parts()
	c, d := y.parts()
	rest, exact := a.times(d).Mod(c.times(b))
	remainder, also := reduced(rest, b.times(d))
	return remainder, exact && also
}

// Pow returns x to a power that is not negative, unless that needs more than LongDigits.
func (x Fraction) Pow(exponent int64) (_ Fraction, exact bool) {
	if exponent == 0 {
		return Fraction{short: Number{Units: 1}}, true
	}
	root, exact := x.Pow(exponent / 2)
	if !exact || !root.Within(-keyMagnitudeMax, keyMagnitudeMax) {
		return Fraction{}, false
	}
	square, exact := root.Mul(root)
	if !exact || exponent%2 == 0 {
		return square, exact
	}
	return square.Mul(x)
}

// Round rounds the true value to so many places after the point, and to at most LongDigits.
func (x Fraction) Round(places int, how Rounding) Fraction {
	if rounded, ok := roundShort(x, places, how); ok {
		return rounded
	}
	dividend, divisor := x.parts()
	if !x.Ends() {
		digits := dividend.Magnitude() - divisor.Magnitude() + 1 + int64(places)
		dividend, _ = dividend.Quo(divisor, int(max(0, min(digits, LongDigits+1))))
	}
	return FractionOfLong(dividend.Round(min(int64(places), LongDigits-dividend.Magnitude()), how))
}

func result(x Long, exact bool) (Fraction, bool) { return FractionOfLong(x), exact }

// reduced returns dividend ÷ divisor.
func reduced(dividend, divisor Long) (_ Fraction, exact bool) {
	above, under := dividend.units(), divisor.units()
	common := new(big.Int).GCD(nil, nil, above, under)
	above.Quo(above, common)
	under.Quo(under, common)
	twos := int64(under.TrailingZeroBits())
	under.Rsh(under, uint(twos))
	above.Mul(above, common.Exp(big.NewInt(5), big.NewInt(twos), nil))
	exponent := dividend.exponent - divisor.exponent - twos
	for five, fifth, rest := big.NewInt(5), new(big.Int), new(big.Int); ; exponent-- {
		if fifth.QuoRem(under, five, rest); rest.Sign() != 0 {
			break
		}
		under.Set(fifth)
		above.Lsh(above, 1)
	}
	dividend, divisor = newLong(dividend.negative != divisor.negative, above.String(), exponent), newLong(false, under.String(), 0)
	if divisor == longOne {
		return result(dividend.limited())
	}
	quotient := quotientOf(dividend, divisor)
	if max(dividend.Len(), divisor.Len()) > LongDigits {
		return approximated(quotient), false
	}
	return quotient, true
}

// QuotientDigits is how many digits a quotient keeps if its true value is too long.
const QuotientDigits = 50

// approximated returns a quotient with the first QuotientDigits of a number. Its divisor is a large
// prime, so that what is computed from it is not mistaken for an exact decimal.
func approximated(x Fraction) Fraction {
	prime, near := Long{digits: "999999999999999989"}, x.leading(QuotientDigits, HalfAway).Shortened(QuotientDigits)
	if near.Sign() == 0 {
		return Fraction{}
	}
	return quotientOf(near.times(prime).plus(Long{digits: "1", exponent: near.Magnitude() - QuotientDigits}), prime)
}

// quotientOf takes the parts of a reduced quotient.
func quotientOf(dividend, divisor Long) Fraction {
	x := FractionOfLong(dividend)
	if units, ok := divisor.word(); ok && x.long == nil {
		return Fraction{short: x.short, divisor: units}
	}
	return Fraction{long: &longFraction{dividend, divisor}}
}
