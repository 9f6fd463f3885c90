//go:build integration

package sqlfunc

import (
	"fmt"
	"testing"
)

func TestPrinted(t *testing.T) {
	db := replaced(t)
	for _, c := range []struct {
		format string
		values []string
		want   string
	}{
		{`%.2f`, []string{`2.675`}, `2.68`},
		{`%.2f`, []string{`-0.001`}, `0.00`},
		{`%s: 5%% of %,9.2f`, []string{`'007'`, `'-1001.005'`}, `007: 5% of -1,001.01`},
		{`%*.*f %d`, []string{`5`, `2`, `1.005`, `7`}, ` 1.01 7`},
		{`%.2e %.3g %f %.20f`, []string{`2.675`, `2.675`, `0.0000005`, `0.1`}, `2.68e+00 2.68 0.000001 0.10000000000000000000`},
	} {
		db.want(printf(c.format, c.values...), "'"+c.want+"'")
	}
}

func printf(format string, values ...string) string {
	sql := fmt.Sprintf("printf(%s('%s', 1, %d)", Format, format, len(values))
	for i, value := range values {
		sql += fmt.Sprintf(", %s(1, %d, %s, NULL)", Printed, i, value)
	}
	return sql + ")"
}

func TestFixedAgreesWithSQLite(t *testing.T) {
	ours, theirs := replaced(t), builtin(t)
	for _, options := range []string{"", ".0", ".2", "12.3", "-12.3", "012.3", "+.2", " .2", ",.2", ",15.2", "+012.2", "-+9.2", ".", "l"} {
		for _, value := range []string{"0", "7", "-1234567.25", "123456.75", "NULL", "'3.25'"} {
			ours.want(printf("%"+options+"f", value), theirs.eval(fmt.Sprintf("printf('%%%sf', %s)", options, value)))
		}
	}
}

func TestDecimalText(t *testing.T) {
	replaced(t).want(DecimalText+`(value, 2) FROM json_each('[100.1, 0.00001, 94930382.484751, 3, -0.0, null, "x"]')`,
		`'100.10' '0.00001' '94930382.484751' '3.00' '0.00' NULL 'x'`)
}
