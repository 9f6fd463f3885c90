//go:build integration

package jq

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
)

func TestAmountsInStrings(t *testing.T) {
	const input = `{"a":"10","b":"25","both":"1025","price":"9.50"}`
	columns := Columns{"sum": firn.DecimalColumn, "text": firn.TextColumn}
	const fold, view, viewOfBinary = 1, 2, 4
	const all = fold | view | viewOfBinary
	for expression, failsIn := range map[string]int{
		`.a += .b`:                                         fold | view,
		`.sum = ".50" + .a`:                                all,
		`.sum = "1E+2" | .sum += .a`:                       all,
		`.sum = .a + ".00"`:                                0,
		`.a += "-5"`:                                       fold | view,
		`.a = .a + .b + "-5"`:                              fold | view,
		`{a: (.b + .a)}`:                                   fold | view,
		`.by.eur = "0" | .by.eur += .a`:                    fold | view,
		`.sum = "100" + "50.00"`:                           all,
		`.sum = ([.a, null, .b] | add)`:                    all,
		`.sum = reduce (.a, .b) as $x (""; . + $x)`:        all,
		`.sum = (.a + .b | tonumber? // 0)`:                all,
		`.sum = (.a + .b | fromjson)`:                      all,
		`.sum = .a * 3`:                                    all,
		`.sum = 1.19 * .a`:                                 all,
		`.sum = .a * 0.19`:                                 all,
		`.sum = .a * -1`:                                   all,
		`.sum = .a + .b`:                                   view | viewOfBinary,
		`.sum = (.a + .b | tostring)`:                      view | viewOfBinary,
		`.text = .a | .text += .b`:                         fold,
		`.sum = 0 + .a`:                                    fold | view,
		`.sum = .a - .b`:                                   fold | view,
		`.price > 100`:                                     fold | view,
		`.price < "100.00"`:                                fold | view,
		`[.price, "100.00"] | max`:                         fold | view,
		`[.price, 100] | min`:                              fold | view,
		`.price > 0 and .price != 9.5 and .both < .b`:      0,
		`.text = .a + .b | .sum = .both`:                   0,
		`.phone = .a + .b | .[.a + .b] = 1`:                0,
		`.a = "0" * 3 + .a`:                                0,
		`.sum = ("\(.a)\(.b)" | tonumber)`:                 0,
		`.a = ([.a, .b] | join(""))`:                       0,
		`.sum = ("-" + .a + "." + .b | tonumber)`:          0,
		`.sum = ("1,000.50" | gsub(","; "") | tonumber)`:   0,
		`.sum = (.a | tonumber) + (.price | tonumber) * 3`: 0,
	} {
		decimal, binary := mustCompile(t, firn.DecimalNumbers, expression), mustCompile(t, firn.BinaryNumbers, expression)
		for where, p := range map[int]*Program{0: binary, fold: decimal, view: decimal.ForColumns(columns, false), viewOfBinary: binary.ForColumns(columns, false)} {
			got := outcome(t, p, input)
			if want := failsIn&where != 0; strings.Contains(got, convertAdvice) != want {
				t.Errorf("%s (%s) gives %s; want a failure: %t", expression, p.Variant(), got, want)
			}
		}
	}
}

func TestAmountsInOtherForms(t *testing.T) {
	const input = `{"a":"10","b":"25","point":"10.","grouped":"1,000.50","comma":"10,50","list":"1,2"}`
	for expression, fails := range map[string]bool{
		`.sum = .point + .b`: true, `"10." + "25" | tonumber`: true, `.b += .point`: true, `[.point, .b] | add`: true, `.point * 2`: true,
		`.point > "9.5"`: true, `.grouped += .b`: true, `.comma += .comma`: true, `.b += "1" * 78`: true, `.b += ("1" + "0" * 77)`: true,
		`.a + "." + .b | tonumber`: false, `"0." + .b | tonumber`: false, `"\(.a)." + .b | tonumber`: false, `.list += .b`: false,
		`["9.50", "100.00"] | sort`: true, `[{a: "9.50"}, {a: "100.00"}] | max_by(.a)`: true, `["9.50", "100.00"] | sort_by(tonumber)`: false,
		`["9.50", "100.00"] | sort_by([.])`: false, `["9.50", "100.00"] | unique`: false, `["1.9", "10.1", "2.1"] | sort`: false,
	} {
		if got := compileBothWays(t, expression).outcome(t, input); strings.Contains(got, convertAdvice) != fails {
			t.Errorf("%s gives %s; want a failure: %t", expression, got, fails)
		}
	}
}

func TestAJoinFailsIfAnotherRuleConvertsIt(t *testing.T) {
	joins := compileRule(t, ".total = .a + .b | .by.eur = .a + .b")
	for later, fails := range map[string]bool{
		".due = (.total | tonumber)": true, ".total |= tonumber + 1": true, `(.total // "0") | tonumber? // 0`: true, "[.by[] | tonumber] | add": true,
		"def n: tonumber; .total | n": true, ".total as $t | $t | tonumber": true, ".by | map_values(tonumber)": true, ".by.eur | fromjson": true,
		".c = .total | .c |= tonumber": true, ".sum = .total": true, ".sum = (.total | length)": false,
		".n = ($v.total | tonumber)": false, ".n = (.a | tonumber) | .copy = .total": false, ".by | .n | tonumber": false,
	} {
		got := outcome(t, joins.Among([]*Program{joins, compileRule(t, later)}).ForColumns(Columns{"sum": firn.DecimalColumn}, false), `{"a":"10","b":"25"}`)
		if strings.Contains(got, convertAdvice) != fails {
			t.Errorf("with %s it gives %s; want a failure: %t", later, got, fails)
		}
	}
}
