//go:build integration

package jq

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

// foldMeasurements returns the field out after a run for each value, and adds " rounded" if a run
// was. It must not matter whether the state is decoded between runs, or the rule has a shortcut.
func foldMeasurements(t *testing.T, rule, values string) string {
	t.Helper()
	var outcomes, texts [4]string
	for i := range outcomes {
		p := compileRule(t, rule).ForColumns(Columns{"r": firn.RealColumn, "out": firn.JSONColumn}, false)
		if i >= 2 {
			p.shortcut = nil
		}
		state, _ := DecodeState([]byte("{}")) // it is JSON
		mark := ""
		for v := range strings.FieldsSeq(values) {
			err := state.Run(t.Context(), p, json.Number(v))
			if state.Rounded() {
				mark = " rounded"
			}
			if err == nil && i%2 == 1 {
				state, err = DecodeState(state.Encode())
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		outcomes[i], texts[i] = AsText(state.Value().(map[string]any)["out"])+mark, string(state.Encode())+mark
		if texts[i] != texts[0] {
			t.Errorf("%s gives %q, and in way %d %q", rule, texts[0], i, texts[i])
		}
	}
	return outcomes[0]
}

func TestStoredApproximationsAreRightOrMarked(t *testing.T) {
	many := strings.Repeat("21.100000000000001 0.30000000000000004 7 ", 200)
	for _, c := range []struct{ rule, values, want string }{
		{".r += $v / 60 | .out = [.r >= 1, (.r | floor)]", "20 20 20", "[true,1]"},
		{".h += $v / 60 | .out = (.h >= 1)", "20 20 20", "true"},
		{".by.a += $v / 60 | .out = (.by.a >= 1)", "20 20 20", "true"},
		{".l += [$v / 60] | .out = (.l | add | floor)", "20 20 20", "1"},
		{".r = (.r // 1) - $v / 60 | .out = (.r == 0)", "20 20 20", "true"},
		{".out = (.r // 0) * 3 | .r = $v / 3", "100 1", "100"},
		{".out = (.r + 1e-20 > .r) | .r = $v / 3", "1 1", "true"},
		{".out = .r | .r = $v / 3", "1 3", "0.3333333333333333 rounded"},
		{`.out = "\(.r)" | .r = $v / 3`, "1 3", "0.3333333333333333 rounded"},
		{".out = (.r // 0 | . * . > 2) | .r = ($v | sqrt)", "2 2", "true rounded"},
		{".l += [$v / 3]", "1 " + strings.Repeat("3 ", 100), "null rounded"},
		{".l += [$v / 3]", strings.Repeat("3 ", 100) + "1", "null rounded"},
		{".l += [$v] | .r += $v / 3", many, "null"},
		{".r = ([.r, $v / 3] | max)", "1 1 2 2", "null"},
		{".r = ([.r, ($v | sqrt)] | max)", "2 2", "null"},
		{".n += 1 | .sum += $v | .r = .sum / .n | .out = (.r | round(2))", many, "9.47"},
		{".r += ($v - (.r // 0)) / 3 | .out = (.r > 5)", many, "true"},
	} {
		if got := foldMeasurements(t, c.rule, c.values); got != c.want {
			t.Errorf("%s of %.30s gives %s, want %s", c.rule, c.values, got, c.want)
		}
	}
}

func TestRuleThatOnlyCopiesAnApproximation(t *testing.T) {
	columns := Columns{"r": firn.RealColumn, "out": firn.JSONColumn}
	for rule, want := range map[string]bool{
		`.out = "\(.r)"`: true, ".out = (.r | tostring)": true, ".out = tojson": true, `.out = ([.r] | join(""))`: true,
		".out = ([.r] | @csv)": true, ".out = (.r | length)": true, ".out = .r": true,
		`.out = "\($v)"`: false, ".r |= length": false,
	} {
		state, _ := DecodeState([]byte("{}")) // it is JSON
		for _, text := range []string{".r = $v / 3", rule} {
			if err := state.Run(t.Context(), compileRule(t, text).ForColumns(columns, false), json.Number("-1")); err != nil {
				t.Fatal(err)
			}
		}
		if state.Rounded() != want || len(state.approximations) == 0 {
			t.Errorf("%s gives %q, rounded: %t", rule, state.Encode(), state.Rounded())
		}
	}
}

func TestSumsOfQuotientsAgreeWithIntegers(t *testing.T) {
	random := rand.New(rand.NewPCG(21, 22))
	for range 50 {
		var values strings.Builder
		minutes := 0
		for range 1 + random.IntN(100) {
			n := 5 * random.IntN(20)
			minutes += n
			fmt.Fprintln(&values, n)
		}
		got := foldMeasurements(t, ".r += $v / 60 | .out = [(.r | floor), .r * 60]", values.String())
		if want := fmt.Sprintf("[%d,%d]", minutes/60, minutes); got != want {
			t.Errorf("%q gives %s, want %s", &values, got, want)
		}
	}
}

func BenchmarkMeasurements(b *testing.B) {
	for _, rule := range []string{
		".r += $v", ".r = $v / 3", ".r += $v / 60", ".n += 1 | .sum += $v + .n % 7 | .r = .sum / .n",
		".sum = (.sum // 0.30000000000000004) + $v | .n += 1 | .r = .sum / .n",
	} {
		b.Run(rule, func(b *testing.B) {
			p, _ := Compile(rule, "$v") // Run fails without it
			p = p.ForColumns(Columns{"r": firn.RealColumn}, false)
			var state State
			for b.Loop() {
				if err := state.Run(b.Context(), p, json.Number("19.99")); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
