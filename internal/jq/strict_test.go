//go:build integration

package jq

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func strictAndLax(t *testing.T, expression string) (strict, lax *Program) {
	t.Helper()
	lax, err := Compile(expression, "$v")
	if err != nil {
		return nil, nil
	}
	if strict, err = lax.Strict(); err != nil {
		t.Fatal(err)
	}
	return strict, lax
}

func TestStrict(t *testing.T) {
	const input = `{"n":5,"s":"abc","t":true,"z":null,"l":[1,2],"holes":[1,null],"m":{"a":1},"lines":[{"amount":1},{}]}`
	const event = `{"amount":2,"currency":"USD","flag":"false"}`
	in, _ := Decode([]byte(input))
	v, _ := Decode([]byte(event))
	for want, expressions := range map[string][]string{
		"": {
			".n += $v.amount", ".new += 1", ".m.b += 1", ".new = 1", ".new //= 1", ".new |= (. // 0) + 1", "del(.x, .y)", "del(.m.x.y)", ".z = null",
			".x == null", "null != .x.y", `has("x")`, ".x // 0", ".x.y // .y // 0", "(.x // false) | not", "[.x // empty]", "(.x // [])[]?, 1",
			".x == null or .x > 0", "(if .t then .x else .y end) // 1", ".x as $x | $x == null", ". as {$x} | $x // 1", ".lines | map(.amount // 0) | add",
			`$v.currency == "USD"`, ".t == true", `.m != {a: "1"}`, ".l | max", `.s | IN("a", "b")`, ".l - [1]", "[] | add // 0", ".l[5] // 0",
			"try (.s - 1) catch 0", "(.s | tonumber?) // 0", `"1" + "." + "5"`, `.s | . + "." + "5"`, "{n, $v}", `.m | to_entries | from_entries`, `.s | sub("a"; "b")`,
		},
		".x is missing or null": {
			".n + .x", ".n += .x", ".x -= 1", ".x *= 2", ".x <= 100", ".x == .x", `.x != "USD"`, ".n = .x", ".m[.x] = 1", ".m[.x] // 1", ".x | not", "if .x then 1 end",
			".x | length", `"\(.x)"`, "{x}", "{a: .x}", "[.x]", "[.x[]?]", "(.x)?", "try .x catch 0", "(.x + 1) // 0", "(.x + 1)?", ".y // .x", "-.x", "select(.x)",
			".x as $x | .n = $x", ".x as $x | {$x}", "def f: .x; f", `.x | has("a")`, "pick(.x)", "del(.l[] | select($v | .x))", ".lines | sort_by(.x)", ".x and true",
			"first(try .x catch 1, 2)", "label $out | try .x catch break $out",
		},
		".z is missing or null":         {".n = .z"},
		".x? is missing or null":        {".x?"},
		".amount is missing or null":    {".lines | map(.amount) | add"},
		"].amount is missing or null":   {"[.lines[].amount] | add"},
		"$v.currancy is missing":        {`$v.currancy != "USD"`},
		"$x is missing or null":         {". as {$x} | .n = $x", ".l as [$a, $b, $x] | $x"},
		`getpath(["x"]) is missing`:     {`getpath(["x"])`},
		"add cannot sum up":             {".holes | add", "try add(.holes[]) catch 0"},
		"cannot compute with":           {"null + 1", "1 + null", ".new |= . + 1", ".n += null", ".new += null", ". + null", `"a" + null`, "try (null - 1) catch 0", "(null * 2)?", "(1 / null)?", "(null % 2)?"},
		"test for null with":            {"null < 1", "null <= null", ".holes | max", ".holes | sort", "[null] < [1]", "([] | add) != 0", "(.x // null) == (.y // null)"},
		"their types differ":            {".s >= 0", ".s == 0", `.n != "5"`, `.t == "true"`, "[.s, 1] | min", "[.s] < [1]", `.n | IN("5")`, `.l | index("1")`, `.l | contains(["1"])`, `.l - ["1"]`, "try (.s > 0) catch true"},
		"a condition must be true or f": {"if $v.flag then 1 end", "$v.flag and true", "false or .n", "$v.flag | not", "select(.n)", ".l | all(.)", "if false then 1 elif .n then 2 end"},
	} {
		for _, expression := range expressions {
			strict, lax := strictAndLax(t, expression)
			got, err := strict.Run(t.Context(), in, v)
			if want != "" {
				if err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("%s gives %s, %v; want %s", expression, Encode(got), err, want)
				}
			} else if same, _ := lax.Run(t.Context(), in, v); err != nil || string(Encode(got)) != string(Encode(same)) {
				t.Errorf("%s gives %s, %v; want %s", expression, Encode(got), err, Encode(same))
			}
		}
	}
}

func TestStrictProgramsKeepTheirShortcuts(t *testing.T) {
	for _, expression := range []string{".n -= $v.amount", ".m[$v.k] += 1 | del(.a)", ".n >= 0 or .n > $v.n", "if .x == null and (.t | not) then . + {a: $v.a} end"} {
		if strict, _ := strictAndLax(t, expression); strict.shortcut == nil || len(strict.fragments) > 0 {
			t.Errorf("%s needs gojq", expression)
		}
	}
}

func TestGuardsDoNotCountAsNesting(t *testing.T) {
	const depth = expressionDepth - 1
	if strict, _ := strictAndLax(t, strings.Repeat(".[", depth)+".a"+strings.Repeat("]", depth)); strict == nil {
		t.Error("the expression is too deep without its guards")
	}
}

// A strict run fails, or gives the result of the ordinary one for at least as many steps. Its shortcut
// and its edits in place agree with gojq.
func TestStrictnessOnlyRefuses(t *testing.T) {
	const full = `{"a":{"b":1,"c":"a"},"b":true,"c":"a","n":1.5,"l":[1,2],"m":{"a":2,"b":3,"m":{"a":1}}}`
	var accepted, refused int
	for seed := range uint64(3000) {
		g := generator{rand.New(rand.NewPCG(seed, 11))}
		expression, input, event := g.rule(), []string{full, initialState}[g.IntN(2)], []string{full, g.derive("D", 1)}[g.IntN(2)]
		if seed%3 == 0 {
			expression = g.expand(compounds, g.IntN(3))
		}
		strict, lax := strictAndLax(t, expression)
		if strict == nil {
			continue
		}
		newTwinStates(t, input).run(strict, event, false)

		interpret := func(p *Program) (outcome string, steps int, err error) {
			in, _ := Decode([]byte(input))
			v, _ := Decode([]byte(event))
			m, _ := newMachine(p) // Compile has made one before
			m.shortcut = nil
			result, err := m.run(t.Context(), in, []any{v}, (*machine).settled)
			return fmt.Sprintf("%#v, rounded: %t", result, m.rounded), StepsMax - m.budget.steps, err
		}
		got, steps, err := interpret(strict)
		want, wantSteps, wantErr := interpret(lax)
		switch {
		case err != nil && wantErr == nil:
			refused++
		case err != nil:
		case wantErr != nil || got != want || steps < wantSteps:
			t.Fatalf("seed %d: %s\nof %s with %s\ngives %s in %d steps,\nwant  %s in %d, %v", seed, expression, input, event, got, steps, want, wantSteps, wantErr)
		default:
			accepted++
		}
	}
	if accepted < 300 || refused < 300 {
		t.Errorf("%d runs were accepted, and %d refused only by strictness", accepted, refused)
	}
}
