package sqlfunc

import (
	"errors"
	"math/big"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// A sum of decimals can have more digits than a float64 identifies. SQLite gets the nearest
// float64, and the statement remembers the digits for the answer.
const (
	longSumsMax  = 100_000 // in one statement
	sumPlacesMax = 45
)

func (s *Statement) resultLong(ctx sqlite3.Context, sum *big.Rat) {
	f, _ := sum.Float64()
	exact := strings.TrimSuffix(strings.TrimRight(sum.FloatString(sumPlacesMax), "0"), ".")
	known, found := s.longSums[f]
	if collides := found && known != exact; collides || len(s.longSums) >= longSumsMax {
		ctx.ResultError(errors.New("sums of more than 15 digits cannot be told apart here; add fewer rows, or round the values"))
		return
	}
	if decimal.Text(f) != exact {
		if s.longSums == nil {
			s.longSums = map[float64]string{}
		}
		s.longSums[f] = exact
	}
	ctx.ResultFloat(f)
}

func (s *Statement) isLongSum(f float64) bool { return len(s.longSums) > 0 && s.longSums[f] != "" }

// longSum returns the long sum that a value represents, or nil.
func (s *Statement) longSum(f float64) *big.Rat {
	if !s.isLongSum(f) {
		return nil
	}
	sum, _ := new(big.Rat).SetString(s.longSums[f]) // FloatString wrote it
	return sum
}

// Decimal returns the decimal that a value in this statement represents.
func (s *Statement) Decimal(f float64) string {
	switch {
	case f == 0:
		return "0" // without a sign
	case s.isLongSum(f):
		return s.longSums[f]
	case f < 0 && s.isLongSum(-f): // after a minus sign
		return "-" + s.longSums[-f]
	case s.isLongSum(-f): // after a minus sign, or abs
		return s.longSums[-f][1:]
	}
	return decimal.Text(f)
}
