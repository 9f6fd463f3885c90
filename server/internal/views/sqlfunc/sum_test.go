//go:build integration

package sqlfunc

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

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
	db.want(`sum(value) OVER (ROWS 1 PRECEDING) FROM json_each('[1e999, 0.1, 0.2, 1, 2]') LIMIT 3 OFFSET 2`, `0.3 1.2 3`)
	db.want(`total(value) = pow(2, 64), avg(value) = pow(2, 63) FROM json_each('[9223372036854775807, 9223372036854775807]')`, `1 1`)
	db.warns(`sum(value) FROM json_each('["12,50", 1]')`, `13.0`, `"12,50" is not a number`)
	db.warns(`sum(value) FROM json_each('[9999999999999.99, 0.0001]')`, `9999999999999.99`, `15 digits`)
}

func TestLongSums(t *testing.T) {
	db := replaced(t, firn.DecimalColumn)
	const from = ` FROM (SELECT sum(value) AS s FROM json_each('[9999999999999.99, 9999999999999.99, 0.005]'))`
	db.want(`_firn_decimal_text(s, 0), _firn_decimal_text(-s, 0), _firn_decimal_text(round(s, 2), 0)`+from, `'19999999999999.985' '-19999999999999.985' '19999999999999.99'`)
	db.warns(`_firn_sub(s, 0.01) > 0`+from, `1`, `15 digits`)
}

func TestSumsOfRealsAreNotRemembered(t *testing.T) {
	db := replaced(t, firn.DecimalColumn, firn.RealColumn)
	db.want(`count(s) FROM (SELECT sum(sin(value)) OVER (ROWS 2 PRECEDING) AS s FROM generate_series(1, 10000))`, `10000`)
	if n := len(db.statement.longSums); n > 0 {
		t.Errorf("%d sums count towards longSumsMax", n)
	}
}
