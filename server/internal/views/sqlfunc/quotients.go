package sqlfunc

import (
	"math"
	"math/big"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
)

// Most quotients never end, so nobody expects all digits of them, or of what is computed from them. If all
// of a statement's quotients end, an exact answer exists, and a lost digit warns. So does one of a quotient
// of exact operands that ends, whatever the others do. That depends on the rows, such as their count in an
// average, so this warning fails no query.

var roundedQuotient = &cause{firn.WarnMeasurement, "%v comes from a power, a quotient or an average, and is rounded to about 15 digits; " +
	"write CAST(x AS real) if that does no harm, or else select the operands and compute in your program"}

// quotients is what a statement has seen of them so far.
type quotients struct {
	someEnd, someAreEndless       bool
	averageEnds, averageIsEndless bool    // of integers; a guess, so it silences no other quotient
	rounded                       *number // a result that has lost digits
}

// watchesQuotients reports whether the warning is still possible. Asking saves an exact computation.
func (s *Statement) watchesQuotients() bool { return !s.measures && !s.quotients.someAreEndless }

// noteQuotient takes a result and its true value.
func (s *Statement) noteQuotient(f float64, exact *big.Rat) {
	if _, ends := exact.FloatPrec(); !ends {
		s.quotients.someAreEndless = true
		return
	}
	s.quotients.someEnd = true
	if s.approximate {
		s.noteResultOfQuotient(f, func() bool { return shows(f, exact) })
	} else if !shows(f, exact) {
		s.warn(roundedQuotient, number{float: f})
	}
}

func (s *Statement) noteResultOfQuotient(f float64, isExact func() bool) {
	switch {
	case s.measures || !inDecimalRange(f) || !s.isNew(roundedQuotient):
	case math.Abs(f) >= centsLimit && !isExact():
		s.warn(roundedQuotient, number{float: f})
	case s.quotients.rounded == nil && s.watchesQuotients() && !isExact():
		s.quotients.rounded = &number{float: f}
	}
}

func (s *Statement) warnOfQuotients() {
	q := s.quotients
	averagesEnd := q.averageEnds && !q.averageIsEndless
	hasExactQuotient := q.someEnd || averagesEnd
	if q.rounded != nil && hasExactQuotient && !q.someAreEndless {
		s.warn(roundedQuotient, *q.rounded)
	}
}

// noteDivision is noteQuotient for a result of [decimal.Quo], which seldom needs the true value.
func (s *Statement) noteDivision(a, b number, f float64, precision decimal.Precision) {
	mayWarn := s.watchesQuotients() || !s.approximate
	if !mayWarn || !s.isNew(roundedQuotient) || !s.mayBeAmounts(a, b) {
		return
	}
	switch precision {
	case decimal.Exact:
		s.quotients.someEnd = true
	case decimal.Rounded:
		s.quotients.someAreEndless = true
	default:
		s.noteQuotient(f, new(big.Rat).Quo(s.fraction(a), s.fraction(b)))
	}
}

// noteAverage is noteQuotient without the true value, so the digits must tell. The denominator of an
// average that ends divides its count of rows.
func (s *Statement) noteAverage(f float64) {
	const rowBits = 24
	if s.quotients.averageIsEndless || !s.watchesQuotients() {
		return
	}
	if s.looksApproximate(f) && shownFraction(f).Denom().BitLen() > rowBits {
		s.quotients.averageIsEndless = true
	} else {
		s.quotients.averageEnds = true
	}
}
