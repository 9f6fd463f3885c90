package decimal

import (
	"bytes"
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"strings"
	"testing"
)

func ratOf(x Fraction) *big.Rat {
	dividend, divisor := x.parts()
	a, _ := new(big.Rat).SetString(dividend.String())
	b, _ := new(big.Rat).SetString(divisor.String())
	return a.Quo(a, b)
}

func fractionIn(text string) Fraction {
	x, _ := ParseLong(text)
	return FractionOfLong(x)
}

// randomFraction favours the sizes at which 64 bits end.
func randomFraction(random *rand.Rand) Fraction {
	decimal := func() Fraction {
		if random.IntN(10) == 0 {
			return FractionOfNumber(Number{[]int64{math.MinInt64, math.MaxInt64, 0, 1, -1, 1 << 53, 500}[random.IntN(7)], -random.IntN(3)})
		}
		digits := fmt.Sprint(random.Uint64(), random.Uint64()|1<<63)
		digits = strings.ReplaceAll(digits, " ", "")[:1+random.IntN([]int{3, 10, 21}[random.IntN(3)])]
		return fractionIn(fmt.Sprintf("%s%se%d", []string{"", "-"}[random.IntN(2)], digits, 3-random.IntN(22)))
	}
	x := decimal()
	if y := decimal(); random.IntN(3) == 0 && y.Sign() != 0 {
		x, _ = x.Quo(y)
	}
	return x
}

func floorOf(x *big.Rat) *big.Rat { return new(big.Rat).SetInt(new(big.Int).Div(x.Num(), x.Denom())) }

func truncated(x *big.Rat) *big.Rat {
	return new(big.Rat).SetInt(new(big.Int).Quo(x.Num(), x.Denom()))
}

func isClose(got, want *big.Rat) bool {
	ratio := new(big.Rat).Quo(got, want)
	return ratio.FloatString(QuotientDigits-2) == big.NewRat(1, 1).FloatString(QuotientDigits-2)
}

func TestFractionsAgreeWithMathBig(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 10_000 {
		x, y := randomFraction(random), randomFraction(random)
		a, b := ratOf(x), ratOf(y)
		check := func(operation string, want *big.Rat) func(Fraction, bool) {
			return func(got Fraction, exact bool) {
				_, ends := want.FloatPrec()
				if exact && (ratOf(got).Cmp(want) != 0 || got.Ends() != ends) || !exact && !isClose(ratOf(got), want) {
					t.Fatalf("%v %s %v is %v, exact: %t; want %v", a, operation, b, ratOf(got), exact, want)
				}
			}
		}
		check("+", new(big.Rat).Add(a, b))(x.Add(y))
		check("-", new(big.Rat).Sub(a, b))(x.Sub(y))
		check("*", new(big.Rat).Mul(a, b))(x.Mul(y))
		if y.Sign() != 0 {
			quotient := new(big.Rat).Quo(a, b)
			check("/", quotient)(x.Quo(y))
			check("%", new(big.Rat).Sub(a, new(big.Rat).Mul(b, truncated(quotient))))(x.Mod(y))
		}
		places := random.IntN(24) - 3
		unit := ratOf(FractionOfNumber(Number{1, -places}))
		units := new(big.Rat).Quo(a, unit)
		nearest, _ := new(big.Rat).SetString(units.FloatString(0))
		ceiling := floorOf(new(big.Rat).Neg(units))
		for how, want := range map[Rounding]*big.Rat{HalfAway: nearest, Floor: floorOf(units), Ceiling: ceiling.Neg(ceiling), Truncate: truncated(units)} {
			check(fmt.Sprint("rounding ", how, " to ", places, " places, not"), want.Mul(want, unit))(x.Round(places, how), true)
		}
		if want, _ := a.Float64(); x.Float() != want || x.Cmp(y) != a.Cmp(b) {
			t.Fatalf("%v is the float %v, and compares with %v as %d", a, x.Float(), b, x.Cmp(y))
		}
		if n, ok := x.AsInt(); ok != (a.IsInt() && a.Num().IsInt64()) || ok && n != a.Num().Int64() {
			t.Fatalf("%v as an integer is %d, %t", a, n, ok)
		}
		shortest, _ := new(big.Rat).SetString(fmt.Sprint(x.Float()))
		if f, ok := x.AsFloat(); ok != (shortest.Cmp(a) == 0) || ok && f != x.Float() {
			t.Fatalf("%v as a float is %v, %t", a, f, ok)
		}
	}
}

func TestKeysSortAsTheirNumbers(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	for range 10_000 {
		x, y := randomFraction(random), randomFraction(random)
		switch random.IntN(4) {
		case 0:
			y = x.Round(random.IntN(110), Rounding(random.IntN(5)))
		case 1: // the same number, by another way
			if product, exact := x.Mul(y); exact && y.Sign() != 0 {
				y, _ = product.Quo(y)
			}
		}
		a, b := x.AppendKey(nil), y.AppendKey(nil)
		if want := ratOf(x).Cmp(ratOf(y)); bytes.Compare(a, b) != want {
			t.Fatalf("%v and %v have the keys %x and %x", ratOf(x), ratOf(y), a, b)
		}
		for _, key := range [][]byte{a, x.AppendUnorderedKey(nil)} {
			if read, rest, ok := CutKey(append(key, '!')); !ok || string(rest) != "!" || read.Cmp(x) != 0 {
				t.Fatalf("the key %x of %v is read as %v, %q, %t", key, ratOf(x), ratOf(read), rest, ok)
			}
		}
	}
}

func TestKeysNeverChange(t *testing.T) {
	for text, want := range map[string]string{"0": "c080", "19.90": "e08293da", "-19.9": "9ffed089f0", "1e-18": "dfef8a"} {
		if got := fmt.Sprintf("%x", fractionIn(text).AppendKey(nil)); got != want {
			t.Errorf("the key of %s is %s, want %s", text, got, want)
		}
	}
}

func TestAnyBytesCanBeReadAsAKey(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	for range 20_000 {
		key := randomFraction(random).AppendUnorderedKey(nil)
		key[random.IntN(len(key))] = []byte{'/', 0x80, 0xFF, byte(random.Uint32())}[random.IntN(4)]
		if x, _, ok := CutKey(key[:1+random.IntN(len(key))]); ok && x.Cmp(x) != 0 {
			t.Fatalf("%x differs from itself", key)
		}
	}
}

func TestSumsLoseNoDigitOnTheWay(t *testing.T) {
	var sum Sum
	third, _ := fractionIn("1").Quo(fractionIn("3"))
	for _, x := range []Fraction{fractionIn("1e200"), third, fractionIn("1e-200"), third, fractionIn("-1e200"), fractionIn("-1e-200"), third} {
		sum.Add(x)
	}
	if total, exact := sum.Total(); !exact || total.Long().Plain() != "1" {
		t.Errorf("the sum is %v, exact: %t", total.Long(), exact)
	}
	want := big.NewRat(1, 1)
	for n := range int64(1000) {
		x, _ := fractionIn("1").Quo(FractionOfNumber(Number{Units: n + 1}))
		sum.Add(x)
		want.Add(want, big.NewRat(1, n+1))
	}
	if total, exact := sum.Total(); exact || total.Ends() || ratOf(total).FloatString(45) != want.FloatString(45) {
		t.Errorf("the harmonic sum is %v, exact: %t", total.Long(), exact)
	}
}
