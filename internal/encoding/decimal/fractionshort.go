package decimal

import (
	"math"
	"math/bits"
)

// The operations on fractions in 64 bits. Each reports false if a number is long, or would be.

var powersOfTen = func() (all [wordDigits + 1]int64) {
	for i := range all {
		all[i] = int64(math.Pow10(i))
	}
	return all
}()

func size(n int64) uint64 { return uint64(max(n, -n)) }

func product(a, b int64) (int64, bool) {
	high, low := bits.Mul64(size(a), size(b))
	return a * b, high == 0 && low <= math.MaxInt64
}

// scaled returns units × 10^zeros.
func scaled(units int64, zeros int) (int64, bool) {
	if zeros < 0 || zeros > wordDigits {
		return 0, false
	}
	return product(units, powersOfTen[zeros])
}

// alignShort returns the dividends of x and y at a common exponent.
func alignShort(x, y Fraction) (u, v int64, exponent int, ok bool) {
	u, v, ok = x.short.Units, y.short.Units, true
	switch zeros := x.short.Exponent - y.short.Exponent; {
	case zeros > 0:
		u, ok = scaled(u, zeros)
	case zeros < 0:
		v, ok = scaled(v, -zeros)
	}
	return u, v, min(x.short.Exponent, y.short.Exponent), ok && x.long == nil && y.long == nil
}

func addShort(x, y Fraction) (Fraction, bool) {
	u, v, exponent, ok := alignShort(x, y)
	divisor := max(x.divisor, 1)
	if ok && x.divisor != y.divisor {
		var fits [3]bool
		u, fits[0] = product(u, max(y.divisor, 1))
		v, fits[1] = product(v, divisor)
		divisor, fits[2] = product(divisor, max(y.divisor, 1))
		ok = fits == [3]bool{true, true, true}
	}
	sum := u + v
	if overflows := (sum > u) != (v > 0) || sum == math.MinInt64; overflows || !ok {
		return Fraction{}, false
	}
	return reduceShort(Number{sum, exponent}, divisor)
}

func multiplyShort(x, y Fraction) (Fraction, bool) {
	if x.long != nil || y.long != nil {
		return Fraction{}, false
	}
	units, fits := product(x.short.Units, y.short.Units)
	divisor, also := product(max(x.divisor, 1), max(y.divisor, 1))
	if !fits || !also {
		return Fraction{}, false
	}
	return reduceShort(Number{units, x.short.Exponent + y.short.Exponent}, divisor)
}

func divideShort(x, y Fraction) (Fraction, bool) {
	n := y.short.trimmed()
	return multiplyShort(x, Fraction{Number{max(y.divisor, 1) * int64(y.Sign()), -n.Exponent}, int64(size(n.Units)), y.long})
}

// reduceShort takes a positive divisor.
func reduceShort(n Number, divisor int64) (Fraction, bool) {
	if divisor == 1 {
		return Fraction{short: n}, true
	}
	common := int64(greatestCommonDivisor(size(n.Units), uint64(divisor)))
	n.Units, divisor = n.Units/common, divisor/common
	ok := true
	for ; ok && divisor%2 == 0; divisor, n.Exponent = divisor/2, n.Exponent-1 {
		n.Units, ok = product(n.Units, 5)
	}
	for ; ok && divisor%5 == 0; divisor, n.Exponent = divisor/5, n.Exponent-1 {
		n.Units, ok = product(n.Units, 2)
	}
	if divisor == 1 {
		divisor = 0
	}
	return Fraction{short: n, divisor: divisor}, ok
}

func greatestCommonDivisor(a, b uint64) uint64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

func roundShort(x Fraction, places int, how Rounding) (Fraction, bool) {
	if x.long == nil && x.Ends() && x.short.Exponent >= -places {
		return x, true
	}
	dividend, divisor, _, ok := alignShort(x, Fraction{short: Number{max(x.divisor, 1), -places}})
	if !ok || how == HalfEven {
		return Fraction{}, false
	}
	units, rest := dividend/divisor, dividend%divisor
	isHalfOrMore := 2*size(rest) >= uint64(divisor)
	if how == HalfAway && isHalfOrMore || how == Floor && rest < 0 || how == Ceiling && rest > 0 {
		units += int64(x.Sign())
	}
	return Fraction{short: Number{units, -places}}, true
}
