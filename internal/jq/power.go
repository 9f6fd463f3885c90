package jq

import (
	"math"
	"math/big"
	"strconv"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// The last digit of math.Pow, Exp and Log differs between amd64 and arm64. These compute with
// math/big, and round once. So all nodes agree, and pow(1.21; 0.5) is 1.1. Package math gets only
// the special cases, whose results are 0, 1, infinite or NaN.

const (
	powerBits   = 128
	seriesTerms = 26   // enough for powerBits in both series
	seriesSteps = 200  // what a series costs
	exponentMax = 1000 // e to this power is beyond float64
	factorsMax  = 64   // of a power that is tried by multiplying
)

var (
	one  = wide().SetInt64(1)
	ln2  = wide().SetMantExp(logNearOne(wide().Sqrt(widen(2))), 1)
	ln10 = wideLog(widen(10))
)

func wide() *big.Float { return new(big.Float).SetPrec(powerBits) }

// widen returns the decimal that a finite number represents, or else its binary value.
func widen(x float64) *big.Float {
	if _, ok := decimal.Of(x); !ok {
		return wide().SetFloat64(x)
	}
	f, _ := wide().SetString(strconv.FormatFloat(x, 'e', -1, 64)) // it is a number
	return f
}

func narrow(x *big.Float) float64 {
	f, _ := x.Float64()
	return f
}

func isSpecial(x float64) bool { return x == 0 || math.IsInf(x, 0) || math.IsNaN(x) }

func (b *budget) pow(x, y float64) float64 {
	isWhole := y == math.Trunc(y)
	switch {
	case isSpecial(x), isSpecial(y), x < 0 && !isWhole:
		return math.Pow(x, y)
	case isWhole && 0 < y && y <= factorsMax:
		product, precision := x, decimal.Exact
		for i := 1; i < int(y) && precision == decimal.Exact; i++ {
			b.steps--
			product, precision = decimal.Mul(product, x)
		}
		if precision == decimal.Exact {
			return product
		}
	}
	b.steps -= 2 * seriesSteps
	size := wideExp(wide().Mul(wideLog(widen(math.Abs(x))), widen(y)))
	if x < 0 && math.Mod(y, 2) != 0 {
		return -size
	}
	return size
}

func (b *budget) exp(x float64) float64 {
	if isSpecial(x) {
		return math.Exp(x)
	}
	b.steps -= seriesSteps
	return wideExp(widen(x))
}

// log returns the logarithm of x to the base whose natural logarithm is given.
func (b *budget) log(x float64, lnBase *big.Float) float64 {
	if isSpecial(x) || x < 0 {
		return math.Log(x)
	}
	b.steps -= seriesSteps
	return narrow(wide().Quo(wideLog(widen(x)), lnBase))
}

// wideExp splits x into k·ln 2 + rest, and sums Taylor's series for the rest.
func wideExp(x *big.Float) float64 {
	near := narrow(x)
	if math.Abs(near) > exponentMax {
		return max(0, math.Copysign(math.Inf(1), near))
	}
	k := math.Round(near / math.Ln2)
	rest := wide().Sub(x, wide().Mul(big.NewFloat(k), ln2))
	sum, product, quotient, divisor := wide().Set(one), wide(), wide(), wide()
	for n := int64(seriesTerms); n > 0; n-- {
		sum.Add(one, quotient.Quo(product.Mul(sum, rest), divisor.SetInt64(n)))
	}
	return narrow(sum.SetMantExp(sum, int(k)))
}

// wideLog splits a positive x into 2^k and a factor near 1.
func wideLog(x *big.Float) *big.Float {
	k := wide().Mul(x, big.NewFloat(1/math.Sqrt2)).MantExp(nil)
	return wide().Add(logNearOne(wide().SetMantExp(x, -k)), wide().Mul(big.NewFloat(float64(k)), ln2))
}

// logNearOne is 2·atanh((x-1)/(x+1)), for x between 1/√2 and √2.
func logNearOne(x *big.Float) *big.Float {
	z := wide().Quo(wide().Sub(x, one), wide().Add(x, one))
	square := wide().Mul(z, z)
	sum, product, quotient, divisor := wide(), wide(), wide(), wide()
	for n := int64(2*seriesTerms - 1); n > 0; n -= 2 {
		sum.Add(product.Mul(sum, square), quotient.Quo(one, divisor.SetInt64(n)))
	}
	return sum.SetMantExp(sum.Mul(sum, z), 1)
}
