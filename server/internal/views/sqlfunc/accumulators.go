package sqlfunc

import (
	"math"
	"math/big"

	"github.com/firndb/firn/internal/encoding/decimal"
)

const (
	fractionPlaces = 18
	fractionsInOne = 1e18
	wholeMax       = 1 << 61 // two such numbers can be added
)

// exactSum is whole + fraction/fractionsInOne + rest. Ordinary sums have no rest, and allocate nothing.
type exactSum struct {
	whole    int64    // at most wholeMax in size
	fraction int64    // below fractionsInOne in size
	rest     *big.Rat // nil: 0
}

func (s *exactSum) addInteger(n int64, sign int) {
	if n < -wholeMax || n > wholeMax {
		s.addRest(big.NewRat(n, 1), sign)
		return
	}
	s.whole += n * int64(sign)
	if s.whole < -wholeMax || s.whole > wholeMax {
		s.addRest(big.NewRat(s.whole, 1), 1)
		s.whole = 0
	}
}

// addDecimal adds a number below 1e18 that has at most fractionPlaces.
func (s *exactSum) addDecimal(units int64, exponent int) {
	var whole, fraction int64
	switch {
	case exponent == -2: // most amounts; a constant divides much faster
		whole, fraction = units/100, units%100*(fractionsInOne/100)
	case exponent >= 0:
		whole = units * powerOfTen(exponent)
	default:
		one := powerOfTen(-exponent)
		whole, fraction = units/one, units%one*powerOfTen(fractionPlaces+exponent)
	}
	fraction += s.fraction
	s.fraction = fraction % fractionsInOne
	s.addInteger(whole+fraction/fractionsInOne, 1)
}

func powerOfTen(n int) int64 { return int64(math.Pow10(n)) }

// addRest takes ownership of part.
func (s *exactSum) addRest(part *big.Rat, sign int) {
	if sign < 0 {
		part.Neg(part)
	}
	if s.rest != nil {
		part.Add(part, s.rest)
	}
	s.rest = part
}

// short returns the sum, if it has no rest and at most decimal.Digits digits.
func (s *exactSum) short() (float64, bool) {
	fraction, places := s.fraction, fractionPlaces
	if fraction%(fractionsInOne/100) == 0 {
		fraction, places = fraction/(fractionsInOne/100), 2
	}
	for places > 0 && fraction%10 == 0 {
		fraction, places = fraction/10, places-1
	}
	if s.rest != nil || math.Abs(float64(s.whole))*math.Pow10(places) > wholeMax {
		return 0, false
	}
	n := decimal.Number{Units: s.whole*powerOfTen(places) + fraction, Exponent: -places}
	if !n.Fits() {
		return 0, false
	}
	return n.Float(), true
}

func (s *exactSum) rat() *big.Rat {
	all := big.NewRat(s.fraction, fractionsInOne)
	if s.rest != nil {
		all.Add(all, s.rest)
	}
	return all.Add(all, big.NewRat(s.whole, 1))
}

// plus returns the approximate total of both sums.
func (s *exactSum) plus(all floatSum) float64 {
	if math.IsInf(all.sum, 0) {
		return all.sum
	}
	if s.rest != nil {
		f, _ := s.rat().Float64()
		all.add(f)
		return all.sum + all.lost
	}
	low := s.whole % (1 << 14) // a float64 holds each of the two parts
	all.add(float64(s.whole - low))
	all.add(float64(low))
	all.add(float64(s.fraction) / fractionsInOne)
	return all.sum + all.lost
}

// floatSum is Neumaier's summation, as SQLite has it.
type floatSum struct{ sum, lost float64 }

func (s *floatSum) add(f float64) {
	next := s.sum + f
	if math.Abs(s.sum) > math.Abs(f) {
		s.lost += s.sum - next + f
	} else {
		s.lost += f - next + s.sum
	}
	s.sum = next
}
