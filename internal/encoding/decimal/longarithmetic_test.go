package decimal

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

func TestDivisionByAWordAgreesWithMathBig(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	number := func(digitsMax int) Long {
		digits := make([]byte, 1+random.IntN(digitsMax))
		for i := range digits {
			digits[i] = "0123456789999"[random.IntN(13)]
		}
		return newLong(false, string(digits), 0)
	}
	for range 5000 {
		x, y, placesMin := number(40), number(wordDigits), random.IntN(60)-10
		if y.Sign() == 0 {
			continue
		}
		got, places, hasRest := divideByWord(x, y, placesMin)
		want, wantPlaces, wantRest := divideByBig(x, y, placesMin)
		if !bytes.Equal(bytes.TrimLeft(got, "0"), bytes.TrimLeft(want, "0")) || places != wantPlaces || hasRest != wantRest {
			t.Fatalf("%v / %v gives %s, %d, %t; want %s, %d, %t", x, y, got, places, hasRest, want, wantPlaces, wantRest)
		}
	}
}
