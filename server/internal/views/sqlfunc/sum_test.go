//go:build integration

package sqlfunc

import (
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"strings"
	"testing"
)

func powerOfTen(n int) int64 { return int64(math.Pow10(n)) }

func TestSumsAgreeWithFractions(t *testing.T) {
	db, random := replaced(t), rand.New(rand.NewPCG(seed, 0))
	for range 200 {
		var values []*big.Rat
		var texts, want []string
		places, size := 1+random.IntN(18), powerOfTen(1+random.IntN(14))
		for i := range 20 {
			values = append(values, big.NewRat(random.Int64N(size)-size/2, powerOfTen(places)))
			texts = append(texts, fmt.Sprintf(pick(random, `%s`, `"%s"`), values[i].FloatString(places)))
			frame, all := values[max(0, i-4):], new(big.Rat)
			for _, value := range frame {
				all.Add(all, value)
			}
			sum, _ := all.Float64()
			avg, _ := all.Quo(all, big.NewRat(int64(len(frame)), 1)).Float64()
			want = append(want, realLiteral(sum), realLiteral(sum), realLiteral(avg))
		}
		db.want(`sum(value) OVER w, total(value) OVER w, avg(value) OVER w FROM json_each('[`+strings.Join(texts, ",")+`]') WINDOW w AS (ROWS 4 PRECEDING)`, strings.Join(want, " "))
	}
}

func TestSums(t *testing.T) {
	db := replaced(t)
	db.want(`sum(1), total(1), avg(1) WHERE 0`, `NULL 0.0 NULL`)
	db.want(`sum(DISTINCT value), avg(DISTINCT value) FROM json_each('[0.1, 0.2, 0.1, null]')`, `0.3 0.15`)
	db.want(`sum(value) OVER (ROWS 1 PRECEDING) FROM json_each('[0.12345678901234568, 0.1, 0.2, 1, 2]') LIMIT 3 OFFSET 2`, `0.3 1.2 3`)
	db.want(`total(value) = pow(2, 64), avg(value) = pow(2, 63) FROM json_each('[9223372036854775807, 9223372036854775807]')`, `1 1`)
	db.want(`_firn_exact_sum(value) FROM json_each('[9999999999999.99, 0.0001]')`, `9999999999999.9901`)
}
