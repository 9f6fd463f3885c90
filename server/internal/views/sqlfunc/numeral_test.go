//go:build integration

package sqlfunc

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"strconv"
	"testing"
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
		binary, value := new(big.Rat).SetFloat64(f), ratOf(t, a)
		isInteger := value.IsInt() && value.Num().IsInt64()
		isHeld := ratOf(t, fmt.Sprint(f)).Cmp(value) == 0 && (!isInteger || binary.Cmp(value) == 0)
		_, err := strconv.ParseInt(a, 10, 64)
		if want := err != nil && !isHeld; IsLong([]byte(a)) != want {
			t.Errorf("IsLong(%s) is not %v", a, want)
		}
	}
}
