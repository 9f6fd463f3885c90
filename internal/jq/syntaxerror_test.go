//go:build integration

package jq

import (
	"errors"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

func TestSyntaxErrorsShowThePlace(t *testing.T) {
	long := strings.Repeat(".a = 1 | ", 20)
	for expression, want := range map[string]string{
		`.sum += (`:                    "`.sum += (`: unexpected EOF at line 1, column 10 of the expression",
		".a +\n\n":                     "`.a +`: unexpected EOF at line 1, column 5 of the expression",
		`.a + ) | .b`:                  "`.a + ) | .b`: unexpected token \")\" at line 1, column 6 of the expression",
		`"größe" then 1`:               "`\"größe\" then 1`: unexpected token \"then\" at line 1, column 9 of the expression",
		`.a == “x”`:                    "`.a == “x”`: unexpected token \"“\" at line 1, column 7 of the expression",
		`.größe`:                       "`.größe`: unexpected token \"ö\" at line 1, column 4 of the expression",
		`.a == "x\"y`:                  "`.a == \"x\\\"y`: unterminated string literal at line 1, column 7 of the expression",
		`1 "\(.a)"`:                    "`1 \"\\(.a)\"`: unexpected token \"\\\"\" at line 1, column 3 of the expression",
		".a = \"é\"\n| .b = = 2\n| .c": "`.a = \"é\" | .b = = 2 | .c`: unexpected token \"=\" at line 2, column 8 of the expression, after `.a = \"é\" | .b =`",
		long + "] | " + long: "`… = 1 | .a = 1 | .a = 1 | .a = 1 | .a = 1 | .a = 1 | .a = 1 | ] | .a = 1 | .a = 1 | .a = 1 …`: " +
			"unexpected token \"]\" at line 1, column 181 of the expression, after `… | .a = 1 | .a = 1 |`",
	} {
		_, err := Compile(expression)
		if !errors.Is(err, firn.ErrInvalid) || err.Error() != "the jq expression "+want {
			t.Errorf("%q:\ngot  %v\nwant the jq expression %s", expression, err, want)
		}
	}
}
