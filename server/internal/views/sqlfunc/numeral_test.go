//go:build integration

package sqlfunc

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

// randomNumeral has few different digits, so that values are often equal or close.
func randomNumeral(random *rand.Rand, digitsMax int) string {
	run := func() (text string) {
		for range 1 + random.IntN(digitsMax) {
			text += pick(random, "0", "0", "9", "1", "7")
		}
		return text
	}
	return pick(random, "", "-") + pick(random, "0", "5"+run()) + pick(random, "", "."+run()) + pick(random, "", "", "", "e2", "E-3")
}

func ratOf(t *testing.T, text string) *big.Rat {
	value, ok := new(big.Rat).SetString(text)
	if !ok {
		t.Fatalf("%q is no number", text)
	}
	return value
}

func TestNumeralsAgreeWithFractions(t *testing.T) {
	random := rand.New(rand.NewPCG(seed, 0))
	for range 5000 {
		a, b := randomNumeral(random, pick(random, 2, 20)), randomNumeral(random, 2)
		if got, want := compareNumerals([]byte(a), []byte(b)), ratOf(t, a).Cmp(ratOf(t, b)); got != want {
			t.Errorf("%s compares with %s as %d, want %d", a, b, got, want)
		}
		f, _ := ratOf(t, a).Float64()
		_, err := strconv.ParseInt(a, 10, 64)
		if want := err != nil && ratOf(t, fmt.Sprint(f)).Cmp(ratOf(t, a)) != 0; LosesDigits([]byte(a)) != want {
			t.Errorf("LosesDigits(%s) is not %v", a, want)
		}
	}
}

// The operands are amounts with up to four places, or with any number in a statement with decimals.
func TestAmountsAreExactOrWarn(t *testing.T) {
	random := rand.New(rand.NewPCG(seed, 0))
	for placesMax, db := range map[int]*database{4: replaced(t), 18: replaced(t, firn.DecimalColumn)} {
		amount := func() string {
			units := big.NewRat(random.Int64N(powerOfTen(1+random.IntN(18))), powerOfTen(random.IntN(placesMax+1)))
			return pick(random, "", "-") + strings.TrimSuffix(strings.TrimRight(units.FloatString(placesMax), "0"), ".")
		}
		exact := 0
		for range 500 {
			a, b := amount(), amount()
			x, y := ratOf(t, a), ratOf(t, b)
			for form, want := range map[string]*big.Rat{
				Add + "(%s, %s)": new(big.Rat).Add(x, y),
				Sub + "(%s, %s)": new(big.Rat).Sub(x, y),
				Mul + "(%s, %s)": new(big.Rat).Mul(x, y),
				"(SELECT sum(column1) FROM (VALUES (%s), (%s)))": new(big.Rat).Add(x, y),
			} {
				sql := fmt.Sprintf(DecimalText+"("+form+", 0)", JSONValue+"('"+a+"')", "'"+b+"'")
				if got := strings.Trim(db.eval(sql), "'"); db.warnings == "" {
					if exact++; ratOf(t, got).Cmp(want) != 0 {
						t.Errorf("%s is %s without a warning, want %s", sql, got, want.FloatString(2*placesMax))
					}
				}
			}
		}
		if exact < 500 {
			t.Errorf("only %d results had no warning", exact)
		}
	}
}

func TestMeasurementsAreNoAmounts(t *testing.T) {
	random := rand.New(rand.NewPCG(seed, 0))
	values := make([]string, 2000)
	for i := range values {
		values[i] = fmt.Sprint(random.NormFloat64() * 20)
	}
	from := " FROM (SELECT key, " + JSONValue + "(json -> fullkey) AS x FROM json_each('[" + strings.Join(values, ",") + "]'))"
	guessed, declared := replaced(t), replaced(t, firn.RealColumn)
	for call, warns := range map[string]bool{"sum(x)": true, "avg(x)": false, "sum(_firn_add(_firn_mul(x, 1.60934), 1000))": true, "sum(_firn_div(x, 7))": false} {
		statement := "DISTINCT " + call + " NOTNULL" + from + " GROUP BY key / 2"
		declared.want(statement, "1")
		if warns {
			guessed.warns(statement, "1", "looks like a measurement")
		} else {
			guessed.want(statement, "1")
		}
	}
}
