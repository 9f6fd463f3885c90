package sqlfunc

import (
	"errors"
	"math"
	"math/big"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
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

// CheckSum(x) is x. It warns of a sum that is compared without its last digits.
const CheckSum = "_firn_check_sum"

var comparedSum = &cause{firn.WarnPrecision, "the sum %s has more than 15 digits, so it is compared as %v; round it first"}

func checkSum(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	ctx.ResultValue(args[0])
	if n := numberAs(args[0].Type(), args[0]); s.isLongSum(n.float) || s.isLongSum(-n.float) {
		if exact := s.Decimal(n.float); LosesDigits([]byte(exact)) {
			s.warn(comparedSum, exact, n)
		}
	}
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
	case !s.approximate, math.Abs(f) >= centsLimit && !s.measures: // its last digits are no noise
		return strconv.FormatFloat(f, 'f', -1, 64)
	}
	return decimal.Text(f)
}
