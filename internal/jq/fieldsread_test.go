//go:build integration

package jq

import (
	"strings"
	"testing"
)

func TestFieldsRead(t *testing.T) {
	for expression, want := range map[string]string{
		`.name = $event.data.name | .notes += [$event.data.note] | del(.mail)`: "",
		`. + {name: $event.data.name}`:                                         "",
		`.balance >= -(.owner.limit // 0)`:                                     "balance limit",
		`[.holds[]] | add`:                                                     "holds",
		`$before.holds[$event.data.hold].amount`:                               "amount",
		`.sums[.currency] = $event.data.rates[.day]`:                           "currency day",
		`.pending |= tonumber`:                                                 "pending",
		`has("a") and .["b"] == "\(.c)"`:                                       "a b c",
		`. as {a: $x, $b} | {c}`:                                               "a b c",
		`def f: if .a then .b else try .c end; reduce .d[] as $x (0; f)`:       "a b c d",
	} {
		p, err := Compile(expression, "$event", "$before")
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(p.FieldsRead("$event"), " "); got != want {
			t.Errorf("%s: got %q, want %q", expression, got, want)
		}
	}
}
