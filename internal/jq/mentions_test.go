//go:build integration

package jq

import (
	"slices"
	"strings"
	"testing"
)

// A field is listed without $event.data. A ? marks one that is optional, and = a value.
func TestMentions(t *testing.T) {
	for expression, want := range map[string]string{
		`.sum += $event.data.b`:                                       ".sum b",
		`.copy = $event.data.b`:                                       "b",
		`.copy = $event.data["unit price"]`:                           `"unit price"`,
		`.sum |= . + $event.data.x.y`:                                 ".sum x.y",
		`$event.data as $d | .copy = $d.b`:                            "b",
		`$event.data as {a: $a, $b} | .copy = $a`:                     "a b",
		`. + ($event.data | {a, c: .b})`:                              "a b",
		`.by[$event.data.kind] = 1`:                                   "kind",
		`$event.data.lines | map(map(.off)) | add`:                    "lines lines[] lines[][] lines[][].off",
		`reduce $event.data.lines[] as $l (.; .last = $l.off)`:        "lines[] lines[].off",
		`def keep(f): .copy = (f | .b); keep($event.data)`:            "b",
		`def down: .child | down; down`:                               ".child",
		`$event.data.b // 0`:                                          "b?",
		`$event.data.b[]?`:                                            "b[]?",
		`if $event.data | has("b") then $event.data.c end`:            "b? c",
		`$event.data.b != null and $event.data.b > 5`:                 "b?",
		`$event.data.kind | IN("x", "y")`:                             "kind kind=x kind=y",
		`.x = 1 | .x == "a"`:                                          "",
		`. + {x: 1} | .x`:                                             "",
		`setpath(["x"]; 1) | .x`:                                      "",
		`walk(.x)`:                                                    "",
		`$event.data.b | from_entries | .x`:                           "b",
		`{data: {}} as $event | $event.data.b`:                        "",
		`if .flag then $event.data.a else $event.data.b end | .inner`: ".flag? a b",
	} {
		p, err := Compile(expression, "$event")
		if err != nil {
			t.Fatal(err)
		}
		var fields []string
		for _, m := range p.Mentions() {
			text := strings.TrimPrefix(m.Text, "$event.data.")
			switch {
			case m.Text == "$event.data":
				continue
			case m.Value != "":
				text += "=" + m.Value
			case m.IsOptional:
				text += "?"
			}
			fields = append(fields, text)
		}
		slices.Sort(fields)
		if got := strings.Join(fields, " "); got != want {
			t.Errorf("%s mentions %q, want %q", expression, got, want)
		}
	}
}

func TestMentionsGiveUpOnExponentialExpressions(t *testing.T) {
	p, err := Compile(`def f: . + $event.a;`+strings.Repeat(` def g: f | f; def f: g | g;`, 20)+` f | $event.b`, "$event")
	if err != nil {
		t.Fatal(err)
	}
	if all := p.Mentions(); len(all) != 1 || all[0].Text != "$event.a" {
		t.Errorf("got %+v", all)
	}
}
