package decimal_test

import (
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/firndb/firn/internal/encoding/decimal"
	"github.com/firndb/firn/internal/testing/testenv"
)

// randomDecimal has 1 to 15 digits, often near a power of ten.
func randomDecimal(rng *rand.Rand) (float64, *big.Rat) {
	limit := int64(math.Pow10(1 + rng.IntN(decimal.Digits)))
	units := []int64{rng.Int64N(limit), rng.Int64N(limit), limit - 1, limit/10 + 1}[rng.IntN(4)]
	exponent := []int{-2, -rng.IntN(8), rng.IntN(50) - 30}[rng.IntN(3)]
	exact, _ := new(big.Rat).SetString(fmt.Sprintf("%c%de%d", "+-"[rng.IntN(2)], units, exponent))
	f, _ := exact.Float64()
	return f, exact
}

func TestAgreesWithFractions(t *testing.T) {
	rng := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	for range testenv.Rounds(10_000, 500_000) {
		a, x := randomDecimal(rng)
		b, y := randomDecimal(rng)
		check := func(operation string, got float64, exact *big.Rat) {
			if want, _ := exact.Float64(); math.Float64bits(got) != math.Float64bits(want) {
				t.Fatalf("%v %s %v is %v; want %v", a, operation, b, got, want)
			}
		}
		checkPrecision := func(operation string, compute func(a, b float64) (float64, decimal.Precision), exact *big.Rat) {
			got, precision := compute(a, b)
			check(operation, got, exact)
			digits := strings.Trim(strings.Replace(exact.FloatString(60), ".", "", 1), "-0")
			if precision == decimal.Binary || (precision == decimal.Exact) != (len(digits) <= decimal.Digits) {
				t.Fatalf("%v %s %v has the digits %s, and the precision %d", a, operation, b, digits, precision)
			}
		}
		checkPrecision("+", decimal.Add, new(big.Rat).Add(x, y))
		checkPrecision("-", decimal.Sub, new(big.Rat).Sub(x, y))
		checkPrecision("*", decimal.Mul, new(big.Rat).Mul(x, y))

		places := rng.IntN(20)
		rounded, _ := new(big.Rat).SetString(x.FloatString(places))
		check(fmt.Sprintf("rounded to %d places, beside", places), decimal.Round(a, places), rounded)
		if b == 0 {
			continue
		}
		quotient := new(big.Rat).Quo(x, y)
		check("/", decimal.Div(a, b), quotient)
		multiple := new(big.Rat).SetInt(new(big.Int).Quo(quotient.Num(), quotient.Denom()))
		check("%", decimal.Mod(a, b), new(big.Rat).Sub(x, multiple.Mul(multiple, y)))
	}
}

func TestOtherNumbersAreBinary(t *testing.T) {
	for _, f := range []float64{math.Pi, 0.30000000000000004, 1234567890123456, 1e300, 5e-324, math.Inf(1)} {
		if sum, precision := decimal.Add(f, 0.1); sum != f+0.1 || precision != decimal.Binary {
			t.Errorf("%v + 0.1 is %v, with the precision %d", f, sum, precision)
		}
	}
}

func TestRound(t *testing.T) {
	for _, c := range []struct {
		f      float64
		places int
		want   float64
	}{
		{2.675, 2, 2.68}, {-2.5, 0, -3}, {1250, -2, 1300}, {49, -2, 0}, {0.024999999999999998, 2, 0.03},
		{math.Pi, 20, math.Pi}, {math.Pi, 14, 3.14159265358979}, {1234567890123456.5, 0, 1234567890123457},
		{1e300, 2, 1e300}, {1.5, math.MinInt, 0}, {1.5, math.MaxInt, 1.5}, {math.Inf(-1), 2, math.Inf(-1)},
	} {
		if got := decimal.Round(c.f, c.places); got != c.want {
			t.Errorf("%v to %d places is %v; want %v", c.f, c.places, got, c.want)
		}
	}
}
