package sqlfunc

import (
	"math"
	"math/big"
	"strconv"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
)

// A lost digit of an amount deserves a warning, and one of a measurement does not. Decimal and real
// columns, and casts, say which of them an expression computes with; see [Source]. Other numbers, such
// as those of JSON, are amounts unless their digits show that a float64 has made them. That is a guess,
// so it has a warning of its own, which fails no query.

var roundedMeasurement = &cause{firn.WarnMeasurement, "%v looks like a measurement, so results are rounded to about 15 digits; " +
	"write CAST(x AS real) if it is one, or CAST(x AS decimal) if it is an amount"}

// amountPlaces is how many places most amounts have at most.
const amountPlaces = 4

// inDecimalRange reports whether a number has a size that an amount can have.
func inDecimalRange(f float64) bool { return f == 0 || math.Abs(f) >= 1e-60 && math.Abs(f) <= 1e60 }

// isLongAmount reports whether a number has many digits because it is large.
func isLongAmount(f float64) bool {
	return math.Abs(f) >= 1e11 && inDecimalRange(f) && shortest(f).Exponent >= -amountPlaces
}

// isMeasurement reports whether a number has a fraction that fills a float64.
func isMeasurement(f float64) bool {
	_, isDecimal := decimal.Of(f)
	return !isDecimal && !isLongAmount(f)
}

// finePlaces is how many places an amount such as one of bitcoin has. It needs more than 15 digits
// from fineLimit on.
const (
	finePlaces = 8
	fineLimit  = 1e7
)

// isFineAmount is isLongAmount with more places. A large quotient would pass for one, so it holds only
// for numbers as they were written.
func (s *Statement) isFineAmount(f float64) bool {
	return !s.approximate && math.Abs(f) >= fineLimit && inDecimalRange(f) && shortest(f).Exponent >= -finePlaces
}

// looksApproximate reports whether a number may be a decimal only by chance, as about one in ten
// endless quotients is.
func (s *Statement) looksApproximate(f float64) bool {
	n, ok := decimal.Of(f)
	if !ok {
		return s.measures || !isLongAmount(f)
	}
	return n.Exponent < -amountPlaces && max(n.Units, -n.Units) >= 1e9
}

func (n number) isLongInteger() bool {
	return n.typ == sqlite3.INTEGER && !decimal.Number{Units: n.integer}.Fits()
}

// fraction returns the value of a finite number, by the digits that an answer would show.
func (s *Statement) fraction(n number) *big.Rat {
	if n.typ == sqlite3.INTEGER {
		return big.NewRat(n.integer, 1)
	}
	if long := s.longSum(n.float); long != nil {
		return long
	}
	return shownFraction(n.float)
}

func shownFraction(f float64) *big.Rat {
	shown, _ := new(big.Rat).SetString(strconv.FormatFloat(f, 'e', -1, 64)) // f is finite
	return shown
}

// nearest returns the float64 for a result, and whether that shows all of its digits.
func nearest(result *big.Rat) (f float64, isExact bool) {
	f, _ = result.Float64()
	return f, shows(f, result)
}

func shows(f float64, result *big.Rat) bool {
	return !math.IsInf(f, 0) && shownFraction(f).Cmp(result) == 0
}

// warnOfAmounts warns of a lost digit. If the operands may be decimals only by chance, that waits for
// the end of the statement, since other rows then show that they are measurements.
func (s *Statement) warnOfAmounts(byChance bool, c *cause, args ...any) {
	switch {
	case !byChance || s.amounts:
		s.warn(c, args...)
	case s.doubt == nil:
		s.doubt = func() { s.warn(c, args...) }
	}
}

// wouldWarn reports whether warnOfAmounts would change anything. Asking saves an exact computation.
func (s *Statement) wouldWarn(byChance bool, c *cause) bool {
	if byChance && !s.amounts {
		return s.doubt == nil
	}
	return s.isNew(c)
}

// End gives the warnings that depend on all rows.
func (s *Statement) End() {
	s.warnOfQuotients()
	switch {
	case s.doubt == nil:
	case s.measurement == 0:
		s.doubt()
	default:
		s.warnOfMeasurement()
	}
}

// wouldWarnOfMeasurement reports whether only the digits of an operand excuse a rounded result, and
// the answer does not say so yet.
func (s *Statement) wouldWarnOfMeasurement() bool {
	return !s.approximate && s.measurement != 0 && s.isNew(roundedMeasurement)
}

func (s *Statement) warnOfMeasurement() { s.warn(roundedMeasurement, number{float: s.measurement}) }

// noteMeasurement reports whether the digits of an operand are those of a measurement, and keeps it
// for the warning.
func (s *Statement) noteMeasurement(operands ...number) bool {
	for _, n := range operands {
		if n.typ != sqlite3.INTEGER && isMeasurement(n.float) && !s.isFineAmount(n.float) {
			s.measurement = n.float
			return true
		}
	}
	return false
}

// checkAsReal warns if an integer loses digits in a function that computes with reals.
func (s *Statement) checkAsReal(n number) {
	if n.isLongInteger() && !s.measures && s.isNew(roundedNumber) && !identifies(n.float, []byte(n.String())) {
		s.warn(roundedNumber, n.String())
	}
}
