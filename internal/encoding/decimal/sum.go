package decimal

import (
	"maps"
	"slices"
)

// Sum adds up fractions. Decimals lose no digit on the way, so a term can be taken out again by
// adding its negation. The zero Sum is 0.
type Sum struct {
	short Fraction // of the latest decimals, which saves allocations
	long  Long     // of the earlier ones

	latest    map[int64]Fraction // short quotients by their divisor, which is much faster than a common one
	quotients Fraction           // the other ones
	rounds    bool               // their common divisor has become too long, so the later ones count as decimals
}

// Add adds a term.
func (s *Sum) Add(x Fraction) {
	switch {
	case x.long == nil && x.Ends():
		sum, ok := addShort(s.short, x)
		if !ok {
			s.long, sum = s.long.plus(s.short.short.long()), x
		}
		s.short = sum
	case x.Ends() || s.rounds:
		s.long = s.long.plus(x.leading(QuotientDigits, HalfAway))
	default:
		s.addQuotient(x)
	}
}

func (s *Sum) addQuotient(x Fraction) {
	const divisorsMax = 200
	if s.latest == nil {
		s.latest = map[int64]Fraction{}
	}
	dividend, ok := addShort(s.latest[x.divisor], Fraction{short: x.short, long: x.long})
	if !ok {
		s.combine(x)
		return
	}
	if s.latest[x.divisor] = dividend; len(s.latest) > divisorsMax {
		s.combineLatest()
	}
}

func (s *Sum) combine(x Fraction) {
	var exact bool
	s.quotients, exact = s.quotients.Add(x)
	s.rounds = s.rounds || !exact
}

func (s *Sum) combineLatest() {
	for _, divisor := range slices.Sorted(maps.Keys(s.latest)) {
		x, _ := s.latest[divisor].Quo(Fraction{short: Number{Units: divisor}}) // both are short
		s.combine(x)
	}
	clear(s.latest)
}

// Total returns the sum, rounded to LongDigits.
func (s *Sum) Total() (total Fraction, exact bool) {
	total, exact = s.short, true
	if s.long.Sign() != 0 {
		total, exact = result(s.long.plus(s.short.short.long()).limited())
	}
	if s.latest == nil {
		return total, exact
	}
	s.combineLatest()
	total, also := total.Add(s.quotients)
	if s.rounds {
		return approximated(total), false
	}
	return total, exact && also
}
