//go:build integration

package sqlfunc

import (
	"fmt"
	"strings"
	"testing"
)

func TestMathAgreesWithSQLite(t *testing.T) {
	ours, theirs := replaced(t), builtin(t)
	for _, call := range strings.Fields(`round(%s) round(%s,1) round(%s,NULL) trunc(%s) sqrt(%s) ln(%s) log(%s) log(2,%s) mod(%s,2) mod(7,%s) pow(%s,3) pow(2,%s)
		acos(%s) acosh(%s) asin(%s) atanh(%s) cosh(%s) sinh(%s) exp(%s) log2(%s) degrees(%s)`) {
		for _, value := range binaryValues {
			sql := fmt.Sprintf(call, value)
			if got, want := ours.eval(sql), theirs.eval(sql); !agrees(got, want, sql) {
				t.Errorf("%s is %s, and in SQLite %s", sql, got, want)
			}
		}
	}
}

func TestMathOfDecimals(t *testing.T) {
	db := replaced(t)
	db.want(`round(2.675, 2), round(-1.005, 2), round('2.675', 2), round(1250, -2), round(1.5, 1e30), round(9007199254740993)`, `2.68 -1.01 2.68 1300.0 1.5 9007199254740993`)
	db.want(`trunc(2.679, 2), trunc(-0.29, 2), trunc(-0.299, 2), trunc(1299, -2), trunc(1, NULL)`, `2.67 -0.29 -0.29 1200.0 NULL`)
	db.want(`mod(0.3, 0.1), pow(1.1, 2), power(1.05, 3), pow(0.1, -3), sqrt(0.0049), log10(1000), log(1e15)`, `0.0 1.21 1.157625 1000.0 0.07 3.0 15.0`)
}
