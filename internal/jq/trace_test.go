//go:build integration

package jq

import (
	"slices"
	"strings"
	"testing"
)

// lacking runs a traced expression, and returns the fields that it lacks; "?" marks one that is only tested.
func lacking(t *testing.T, expression string, how Tracing, input string) string {
	t.Helper()
	const event = `{"data": {"a": 5, "none": null, "kind": "x", "lines": [{"n": 1, "off": 2}, {"n": 3}], "by": {"x": 1}}}`
	value, _ := Decode([]byte(event))
	var results [2]string
	var lacks []string
	for i := range results {
		p, err := Compile(expression, "$event")
		if err != nil {
			t.Fatal(err)
		}
		if how.Variables = []string{"$event"}; i == 1 && !p.Trace(how) {
			t.Fatalf("%s cannot be traced", expression)
		}
		ctx := WithOperands(t.Context(), func(_ *Program, operands []Operand) {
			for _, o := range operands {
				if path := strings.TrimPrefix(o.Path, "$event.data."); o.Lacks && o.Tested {
					lacks = append(lacks, path+"?")
				} else if o.Lacks {
					lacks = append(lacks, path)
				}
			}
		})
		state, _ := DecodeState([]byte(input))
		if err := state.Run(ctx, p, value); err != nil {
			results[i] = err.Error()
		}
		results[i] += string(state.Encode())
	}
	if results[0] != results[1] {
		t.Errorf("%s gives %s, and if it is traced %s", expression, results[0], results[1])
	}
	slices.Sort(lacks)
	return strings.Join(lacks, " ")
}

func TestTraceFindsMissingOperands(t *testing.T) {
	for expression, want := range map[string]string{
		`.sum += $event.data.b`:                                         "b",
		`.sum += $event.data.none`:                                      "none",
		`.sum -= $event.data.b`:                                         "b",
		`.sum += $event.data["unit price"]`:                             `"unit price"`,
		`.small = ($event.data.b < 50)`:                                 "b",
		`.sum |= . + $event.data.x.y`:                                   "x.y",
		`$event.data as $d | .sum += $d.b`:                              "b",
		`$event.data as {a: $a, $b} | .sum += $a + $b`:                  "b",
		`$event.data.lines as [$x, $y] | .sum += $x.off + $y.off`:       "lines[1].off",
		`.sum += ($event.data | .a + .b)`:                               "b",
		`.last = $event.data.b | .sum += .last`:                         "b",
		`. + {last: $event.data.b} | .sum += .last`:                     "b",
		`.sum += ($event.data.lines | map(.off) | add)`:                 "lines[].off",
		`.sum += add($event.data.lines[].off)`:                          "lines[].off",
		`.sum += ([$event.data.lines[].off] | add // 0)`:                "lines[].off?",
		`reduce $event.data.lines[] as $l (.; .sum += $l.off)`:          "lines[].off",
		`.top = ([.sum, $event.data.b] | max)`:                          "b",
		`.top = ($event.data.lines | max_by(.m).n)`:                     "lines[].m",
		`def plus($x): .sum += $x; plus($event.data.b)`:                 "b",
		`def plus(f): .sum += f; plus($event.data.a) | plus(1)`:         "",
		`def plus(f): .sum += f; plus($event.data.b)`:                   "b",
		`def f: if .sum < 3 then .sum += 1 | f end; f`:                  "",
		`.name = "\($event.data.kind)/\($event.data.b[:2])"`:            "b",
		`.sum += ($event.data.b | tonumber)`:                            "b",
		`.sum += $event.data.by[$event.data.kind + "y"]`:                "by[…]",
		`.sum += ($event.data.b // $event.data.c)`:                      "c",
		`if $event.data.b == "x" then .sum += 1 end`:                    "b?",
		`.sum += ($event.data.b | length)`:                              "b?",
		`if $event.data.a > 1 then .sum += $event.data.b end`:           "b",
		`(.list[] | select(. > $event.data.b)) |= 7`:                    "b",
		`.sum += $event.data.a | .list += [$event.data.a]`:              "",
		`.sum += ($event.data.b // 0)`:                                  "",
		`.sum += ($event.data.b | tonumber? // 0)`:                      "",
		`.sum += (try ($event.data.b * 2) catch 0)`:                     "",
		`.copy = $event.data.b | .list += [$event.data.b]`:              "",
		`. + {b: $event.data.b}`:                                        "",
		`if $event.data | has("b") then .sum += $event.data.b end`:      "",
		`if $event.data.b then .sum += $event.data.b end`:               "",
		`if $event.data.kind == "y" then .sum += $event.data.b end`:     "",
		`.big = ($event.data.b != null and $event.data.b > 5)`:          "",
		`.gift = ($event.data.b == true)`:                               "",
		`.sum += ([$event.data.lines[].off | values] | add)`:            "",
		`.sum += ($event.data.lines | map(select(.off) | .off) | add)`:  "",
		`.top = ([.unset, $event.data.b // 0] | max)`:                   "",
		`.unset += $event.data.a`:                                       "",
		`.last = $event.data.b | .last //= 0 | .sum += .last`:           "",
		`.text = ($event.data | tojson)`:                                "",
		`{a: 1} as $event | .sum += $event.data.b`:                      "",
		`.sum += $event.data.a # a comment` + "\n| .n += $event.data.b": "b",
	} {
		if got := lacking(t, expression, Tracing{}, `{"sum": 1, "list": [1]}`); got != want {
			t.Errorf("%s lacks %q, want %q", expression, got, want)
		}
	}
}

func TestTraceOfInputsAndKeys(t *testing.T) {
	for _, test := range []struct {
		how              Tracing
		expression, want string
	}{
		{Tracing{Input: true}, `.cents = .amout + 1`, ".amout"},
		{Tracing{Input: true}, `.amout += 1`, ".amout"},
		{Tracing{Input: true}, `.amout |= . + 1`, ".amout"},
		{Tracing{Input: true}, `.lines[].m += 1`, ".lines[].m"},
		{Tracing{Input: true}, `.cents = .amount * 100 | .cents += 1`, ""},
		{Tracing{State: true}, `.late = ($event.data.a > .due)`, ".due"},
		{Tracing{State: true}, `.total = .amount + .tax`, ".tax"},
		{Tracing{State: true}, `.total = (.lines | map(.m) | add)`, ".lines[].m"},
		{Tracing{State: true}, `.total = .amount + (.tax // 0)`, ""},
		{Tracing{State: true}, `.n += 1 | .by[$event.data.kind] += 1 | .sum = .sum + .amount`, ""},
		{Tracing{State: true}, `{top: ([.top, $event.data.a] | max)}`, ""},
		{Tracing{State: true}, `.[$event.data.kind] += 1`, ""},
		{Tracing{State: true}, `(.x, .y) += 1`, ""},
		{Tracing{State: true}, `setpath(["n"]; .n + 1)`, ""},
		{Tracing{IsKey: true}, `[$event.data.a, $event.data.b]`, "b"},
		{Tracing{IsKey: true}, `[$event.data.kind, $event.data.b] | join("/")`, "b"},
		{Tracing{IsKey: true}, `$event.data.b`, "b"},
		{Tracing{IsKey: true}, `$event.data.b // empty`, ""},
	} {
		if got := lacking(t, test.expression, test.how, `{"amount": 1, "lines": [{"n": 1}]}`); got != test.want {
			t.Errorf("%s lacks %q, want %q", test.expression, got, test.want)
		}
	}
}

func TestTraceGivesUpOnExponentialExpressions(t *testing.T) {
	text := `def f: . + $event.a;` + strings.Repeat(` def g: f | f; def f: g | g;`, 20) + ` f`
	p, err := Compile(text, "$event")
	if err != nil {
		t.Fatal(err)
	}
	if p.Trace(Tracing{Variables: []string{"$event"}}) {
		t.Error("it claims to have found all operands")
	}
}
