//go:build integration

package jq

import (
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

func mustCompile(t *testing.T, numbers firn.Numbers, expression string) *Program {
	t.Helper()
	p, err := CompileWith(numbers, expression, "$v")
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// outcome returns the result as JSON, or the error. $v is the input too.
func outcome(t *testing.T, p *Program, input string) string {
	t.Helper()
	v, err := Decode([]byte(input))
	if err != nil {
		t.Fatal(err)
	}
	if v, err = p.Run(t.Context(), v, v); err != nil {
		return err.Error()
	}
	return string(Encode(v))
}

func TestDecimalsAgreeWithMathBig(t *testing.T) {
	type model func(z, a, b *big.Rat) *big.Rat
	rounded := func(f model, places int) model {
		return func(z, a, b *big.Rat) *big.Rat {
			z.SetString(f(z, a, b).FloatString(places))
			return z
		}
	}
	remainder := func(z, a, b *big.Rat) *big.Rat {
		z.Quo(a, b).SetInt(new(big.Int).Quo(z.Num(), z.Denom()))
		return z.Sub(a, z.Mul(z, b))
	}
	floorOfCents := func(z, a, _ *big.Rat) *big.Rat {
		z.Mul(a, big.NewRat(100, 1))
		return z.SetInt(new(big.Int).Div(z.Num(), z.Denom()))
	}
	random := rand.New(rand.NewPCG(1, 2))
	amount := func() (*big.Rat, string) {
		places := random.IntN(5)
		units := (1 + random.Int64N(int64(math.Pow10(1+random.IntN(7))))) * (1 - 2*random.Int64N(2))
		n := big.NewRat(units, int64(math.Pow10(places)))
		return n, n.FloatString(places)
	}
	for _, c := range []struct {
		want        model
		expressions []string
	}{
		{(*big.Rat).Add, []string{
			".a + .b", ".a += .b | .a", ".a |= . + $v.b | .a", "add", "[.a, null, .b] | add", "add(.[])",
			"reduce .[] as $x (0; . + $x)", "nth(1; range(.a; .b * infinite; .b))", "map(tostring | tonumber) | add",
		}},
		{(*big.Rat).Sub, []string{".a - .b", ".a -= .b | .a", ".a + -.b"}},
		{(*big.Rat).Mul, []string{".a * .b", ".a *= .b | .a"}},
		{(*big.Rat).Quo, []string{".a / .b", ".a /= .b | .a"}},
		{remainder, []string{".a % .b", ".a %= .b | .a", "fmod(.a; .b)"}},
		{rounded((*big.Rat).Mul, 2), []string{".a * .b | round(2)", "(.a * .b * 100 | round) / 100"}},
		{rounded((*big.Rat).Quo, 2), []string{".a / .b | round(2)"}},
		{floorOfCents, []string{".a * 100 | floor", "-(.a * -100 | ceil)"}},
		{func(z, a, _ *big.Rat) *big.Rat { return z.Mul(a, a) }, []string{"pow(.a; 2)"}},
		{func(z, a, _ *big.Rat) *big.Rat { return z.Inv(z.Mul(z.Mul(a, a), a)) }, []string{"pow(.a; -3)"}},
		{func(z, a, _ *big.Rat) *big.Rat { return z.Abs(a) }, []string{"pow(.a * .a; 0.5)"}},
	} {
		for _, expression := range c.expressions {
			for _, form := range []string{"%s", "first(%s)"} { // the second has no shortcut
				p := mustCompile(t, firn.DecimalNumbers, fmt.Sprintf(form, expression))
				for range 300 {
					a, aText := amount()
					b, bText := amount()
					want, _ := c.want(new(big.Rat), a, b).Float64()
					got := outcome(t, p, `{"a":`+aText+`,"b":`+bText+`}`)
					if got != string(Encode(want)) {
						t.Fatalf("%s of %s and %s is %s, want %v", p, aText, bText, got, want)
					}
				}
			}
		}
	}
}

func TestDecimalEdges(t *testing.T) {
	for expression, want := range map[string]string{
		"[range(0; 0.4; 0.1)]":                              "[0,0.1,0.2,0.3]",
		"[1.005, -2.675, 0.1 / 12 * 3] | map(round(2))":     "[1.01,-2.68,0.03]",
		"[1250 | round(-2), (-0.4 | round, ceil)]":          "[1300,0,0]",
		"[9007199254740993 | round, floor, round(2)] | add": "27021597764222979",
		"4611686018427387903 * 4":                           "18446744073709551612",
		"[1 | exp, log, (1000 | log10), (8 | log2)]":        "[2.718281828459045,0,3,3]",
		"[pow(-8; 0.5), pow(0; 0), (-1e9 | exp, log)]":      "[null,1,0,null]",
		"[pow(1e300; 1e300), (1e9 | exp) | isinfinite]":     "[true,true]",
		"def round(n): n; 1 | round(7)":                     "7",
		"1.5 / 0":                                           "cannot divide",
		"1.5 % 0":                                           "cannot modulo",
		"1.5 | round(0.5)":                                  "needs a whole number of places",
		"last(repeat(pow(1.1; 0.3)))":                       "ended after 500000 steps",
	} {
		if got := outcome(t, mustCompile(t, firn.DecimalNumbers, expression), "null"); !strings.Contains(got, want) {
			t.Errorf("%s gives %s, want %s", expression, got, want)
		}
	}
	if _, err := CompileWith(firn.BinaryNumbers, "round(2)"); err == nil {
		t.Error("a binary program has round(2), which nodes of the previous release cannot read")
	}
}
