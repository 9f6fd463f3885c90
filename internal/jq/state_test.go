//go:build integration

package jq

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

var stateSeeds = flag.Uint64("seeds", 150, "how many random lives TestStateIsLikeTheInterpreter runs")

// ruleGrammar makes rules (R), expressions (X), numbers (N), places (P), keys (K) and events (D).
// The first form of each ends the recursion. Mostly .l is an array, .m an object, and .n a number.
var ruleGrammar = map[rune][]string{
	'R': {
		"P = (X)", "P = (X)", "R | R", "R | R", "R | R | R", "(R | R) | R", "if X then R else R end", "if X then R end",
		"P += (X)", "P -= (X)", "P *= (X)", "P //= (X)", "P |= (X)", "P |= (R)", ".n += N", ".n -= N", ".n *= N", ".n /= N", ".n %= N",
		".l += [X]", ".l += [N, {a: (N)}]", ".l += .l[:2]", ".l -= [X]", ".l |= .[:1]", ".l |= map(select(X))", ".a = .l | .a += [X] | .l += [X]",
		".m[K] = (X)", ".m[K] = N", ".m += {(K): (X), b: .m}", ".m.a = N | .a = [.m] | .m.b = N", ".m as $m | R | .b = $m", ". as $s | R | .b = $s.m",
		"del(P)", "del(.a, .b)", "del(P, P)", ". + $v", ". * $v", ". * ($v // {})", ". + (X)", ". * (X)", ". + {a: (X), b: (X), a: .a}", ". * {m: {a: (X)}, m: {b: 1}}",
		"(($v | objects) // {}) as $d | . + $d", "$v", "{l, m, n}", "select(X)", "(R) // (R)", "(X)", "error", ".l[0] = (X)",
	},
	'X': {
		"P", "P", "N", "N", "K", ".", ".m", ".l", "$v", "$v.a", "$v.m.a", "$v[K]", "null", "false", "[]", "{}", ".l[0]", ".l[0 - 1]", "empty",
		"(X | X)", "(X // X)", "(X and X)", "(X or X)", "(X == X)", "(X != X)", "(X < X)", "(X + X)", "(X - X)", "(X * X)", "(X / X)", "(X % X)", "(X, X)",
		"[X, X]", "[X]", "{a: (X), (K): (X)}", `{a: "b"}`, "{a}", `"\(X)-\(X)"`, `"\(X)"`, "if X then X else X end", "if X then 1 else 2 end", "(X as $x | [$x, X])", "(R)",
		"(X | length)", "(X | not)", "(X | type)", "(X | values)", "(X | objects)", "(X | tostring)", "(X | has(K))", "select(X)", "(N | finites)",
		"(X | tonumber?)", "(K | tonumber)", "(K + K)", "(K < K)", "((K + K) | tonumber)", "(X).a", "(X)?", "(try X catch .)", "first(X, X)", ".l[]", "[.l[]?]",
		"keys", "reduce (1, 2) as $i (X; X)", `(K | test("a"))`, "(def g: X; g)",
	},
	'N': {"1", "0", "0.1", "1.50", "1e18", "$v.n", ".n", "(N + N)", "(N * N)", "(N / 3)", "(-N)", "(N | round(1))", "(N | round)", "(N | floor)", "(0.0 * -1)", "1e-7", "nan", "4611686018427387904", "(1 / 7)", "1.000000000000000001", "(N | sqrt)", "(N - N)"},
	'P': {".a", ".a", ".b", ".n", ".m.a", ".m[K]", ".[K]", ".m.m.a", ".m", ".l", ".a.b", ".long_name_1", ".long_name_2", ".long_nam"},
	'K': {`"a"`, `"b"`, `"m"`, `""`, `"a\u0000"`, `"10"`, `"9.50"`, `"+07"`, `".5e1"`, `"-0"`, `"10."`, `"2026-03-01"`, `"2026-03-01T00:30:00+01:00"`, `"ü\n"`, "\"\x7f\"", `("/w==" | @base64d)`},
	'D': {`{"a":V,"n":2.50}`, `{"m":{"a":V,"c":null},"n":3}`, `{"m":1,"\u006d":{"b":V}}`, ` { "b" : V , "long_name_2":V}`, `{"l":[V],"m":{},"n":-0}`, "V"},
}

func (g generator) derive(form string, depth int) string {
	var text strings.Builder
	for _, c := range form {
		switch forms := ruleGrammar[c]; {
		case c == 'V':
			text.WriteString(g.expand([]string{"V"}, 1))
		case forms == nil:
			text.WriteRune(c)
		case depth > 0 || c == 'K' || c == 'P':
			text.WriteString(g.derive(forms[g.IntN(len(forms))], depth-1))
		default:
			text.WriteString(g.derive(forms[0], 0))
		}
	}
	return text.String()
}

func (g generator) rule() string {
	if g.IntN(8) == 0 {
		return g.derive("def f: X; def length: X | f; def f: [length]; def h(x): x; R | .b = [f, h(1)] | .a = (f // length)", 1)
	}
	return g.derive("R", 1+g.IntN(4))
}

// twinStates is a State, and the value that gojq alone computes.
type twinStates struct {
	*testing.T
	state   *State
	want    any
	shown   map[string]string // what Changed has returned
	history string
	edits   int // runs that changed the state in place
}

func newTwinStates(t *testing.T, text string) *twinStates {
	state, err := DecodeState([]byte(text))
	want, wantErr := decodeSlowly([]byte(text))
	if (err == nil) != (wantErr == nil) {
		t.Fatalf("%s: %v, want %v", text, err, wantErr)
	}
	if err != nil {
		return nil
	}
	return &twinStates{T: t, state: &state, want: want, shown: map[string]string{}, history: fmt.Sprintf("%.300s", text)}
}

func (w *twinStates) run(p *Program, event string, withReports bool) {
	all, err := decodeSlowly([]byte(event))
	if err != nil {
		return
	}
	w.history += fmt.Sprintf("\n%.500s  with %.200s%s", p, event, p.Variant())
	var rounded bool
	ctx, reports := WithRounding(w.Context(), &rounded), []string{}
	if withReports {
		report := func(text string) { reports = append(reports, text) }
		ctx = WithRounded(ctx, report)
	}
	m, _ := newMachine(p) // Compile has made one before
	outcome := func(s shortcut, run func(*Program) error) (string, int) {
		m.shortcut, reports, rounded = s, nil, false
		single := &Program{compiled: p.compiled}
		single.machines.New = func() any { return m }
		err := run(single)
		slices.Sort(reports)
		return fmt.Sprint(err, reports, rounded), StepsMax - m.budget.steps
	}
	want, wantSteps := outcome(nil, func(p *Program) error {
		result, err := p.Run(ctx, w.want, all)
		if err == nil {
			w.want = result
		}
		return err
	})
	got, steps := outcome(p.shortcut, func(p *Program) error { return w.state.Run(ctx, p, lazily(event, p.Reach("$v"), all)) })
	if got != want || steps < wantSteps && len(m.patterns) == 0 { // only the first run pays for compiling them
		w.Fatalf("%s\ngives %s in %d steps, want %s in %d", w.history, got, steps, want, wantSteps)
	}
	if m.inShortcut && w.state.isSplit {
		w.edits++
	}
	w.compare()
}

// lazily returns a text as a field of a Record has it, or else the value all.
func lazily(text string, reach *Reach, all any) any {
	r := &Record{}
	if !r.AddJSON("v", []byte(text), reach) {
		return all
	}
	v, _ := r.field("v")
	return v
}

func (w *twinStates) merge(text string) {
	if w.state.TryMerge([]byte(text)) {
		patch, _ := decodeSlowly([]byte(text)) // TryMerge has checked it
		w.want = MergePatch(w.want, patch)
		w.history += "\nmerge " + text
	}
	w.compare()
}

func (w *twinStates) compare() {
	got := w.state.value
	if w.state.isSplit {
		got = w.state.newMap() // Value would end the ownership of fields
		if size := w.state.size.plus(extent{parts: 1}); size.fits() && size != extentOf(got) {
			w.Fatalf("%s\nhas the size %v, want %v", w.history, size, extentOf(got))
		}
	}
	if text, want := w.state.Encode(), Encode(w.want); !slices.Equal(text, want) || !reflect.DeepEqual(got, w.want) {
		w.Fatalf("%s\ngives %.500s\nwant  %.500s", w.history, text, want)
	}
	for _, name := range []string{"a", "l", "m", "n"} {
		if v, changed := w.state.Changed(name); changed {
			w.shown[name] = fmt.Sprintf("%T %[1]s", v)
		}
		if want, _, _ := fieldOf(w.want, name); w.shown[name] != fmt.Sprintf("%T %[1]s", scalarOrJSON(want)) {
			w.Fatalf("%s\nshows .%s as %.500s", w.history, name, w.shown[name])
		}
	}
}

const initialState = `{"n":1,"l":[1,"a"],"m":{"a":2}}`

func TestStateIsLikeTheInterpreter(t *testing.T) {
	edits := 0
	for seed := range *stateSeeds {
		g, w := generator{rand.New(rand.NewPCG(seed, 9))}, newTwinStates(t, initialState)
		kept, keptWant := w.state.Value(), w.want
		for range 8 {
			p, err := CompileWith([]firn.Numbers{firn.DecimalNumbers, firn.BinaryNumbers}[seed%2], g.rule(), "$v")
			if err != nil || w.state.Size() > 5000 {
				continue
			}
			if seed%8 > 0 {
				p = p.Exact()
			}
			if seed%3 > 0 {
				p = p.ForColumns(Columns{"a": firn.TextColumn, "n": firn.DecimalColumn}, seed%3 == 1)
			}
			for range 2 {
				w.run(p, g.derive("D", 1), g.IntN(5) == 0)
			}
			if !reflect.DeepEqual(kept, keptWant) {
				t.Fatalf("%s\nhas changed an earlier Value", w.history)
			}
			switch g.IntN(6) {
			case 0:
				kept, keptWant = w.state.Value(), w.want
			case 1:
				w.merge(g.derive("D", 1))
			}
		}
		edits += w.edits
	}
	if edits < 5*int(*stateSeeds) {
		t.Errorf("only %d runs took a shortcut", edits)
	}
}

func compileRule(t *testing.T, rule string) *Program {
	p, err := Compile(rule, "$v")
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestInterpolationCallsTheProgramsOwnToString(t *testing.T) {
	newTwinStates(t, initialState).run(compileRule(t, `def f: "\(.n)"; def tostring: "x"; def g: "\(.n)"; .a = "\(.n)" | .b = f | .c = g`), "null", false)
}

func TestStateMeetsTheSameLimits(t *testing.T) {
	zeros := func(n int) string { return `{"z":[` + strings.Repeat("0,", n) + `0]}` }
	deep := strings.Repeat("[", DepthMax-3) + strings.Repeat("]", DepthMax-3)
	for _, c := range []struct{ state, rule string }{
		{zeros(ValueParts - 6), ".l += [1]"},
		{zeros(99_000), ".z += [1] | .z += [2] | .z += [3] | .z += [range(150)]"},
		{`{"z":"` + strings.Repeat("x", ValueBytes-4) + `"}`, `.a += "y"`},
		{`{"a":` + deep + `}`, ".a = [.a]"},
		{`{"m":{"a":` + deep + `}}`, ".m.a = [.m.a]"},
		{`{"l":[` + deep + `]}`, ".l += [.l]"},
		{`{"n":1` + strings.Repeat("0", NumberBytes-2) + `}`, ".n *= 10"},
		{"{}", `reduce range(127) as $i (.; .["\(length)"] = 1)`},
		{"{}", strings.Repeat(`.["\(length)"] = 1 | `, 86) + "."},
	} {
		w, p := newTwinStates(t, c.state), compileRule(t, c.rule)
		for range 4 {
			w.run(p, "null", false)
		}
	}
}

// Common rules must not copy the large values beside what they change, or the one that they extend.
func TestCommonRulesEditInPlace(t *testing.T) {
	for _, rule := range []string{
		". + $v | .t = $v.a", ". * ($v // {})", `.n += ($v.a | tonumber) * 1.19 | .b //= "x"`, "if .n > 1 then del(.a, .b) else .n |= . + 1 end",
		".l += [{a: $v.a}] | .n = (.l | length)", ".m[$v.a] = {n: (.m[$v.a].n + 1)}", ".m += {($v.a): 1}", "del(.m[$v.a])", ".a = ($v.a | ascii_downcase) | .n += 1",
		`def number: (tonumber? | finites) // .; . + {a: (if $v | has("a") then ($v.a | values | number) // null else .a end)}`,
	} {
		w := newTwinStates(t, initialState)
		w.run(compileRule(t, ".l += [1] | .m.b = 1"), "null", false)
		before := w.state.newMap()
		w.run(compileRule(t, rule), `{"a":"9.50"}`, false)
		if after := w.state.newMap(); w.edits != 2 || address(before["l"]) != address(after["l"]) || !Same(before["m"], after["m"]) {
			t.Errorf("%s is not computed in place", rule)
		}
	}
}

func FuzzState(f *testing.F) {
	g := generator{rand.New(rand.NewPCG(10, 11))}
	for i := range 30 {
		f.Add(initialState, g.rule(), g.rule(), g.derive("D", 1), i%2 == 0)
	}
	f.Fuzz(func(t *testing.T, state, first, second, event string, decimal bool) {
		w, numbers := newTwinStates(t, state), firn.BinaryNumbers
		if w == nil { // the state is no JSON
			return
		}
		if decimal {
			numbers = firn.DecimalNumbers
		}
		for _, rule := range []string{first, second, first} {
			if p, err := CompileWith(numbers, rule, "$v"); err == nil {
				w.run(p, event, false)
			}
		}
		w.merge(event)
	})
}
