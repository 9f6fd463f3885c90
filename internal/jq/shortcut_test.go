//go:build integration

package jq

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

// generator makes random expressions and values that often fit each other.
type generator struct{ *rand.Rand }

// expand replaces each E in a form with an expression, P with a path, and V with a value.
func (g generator) expand(forms []string, depth int) string {
	var text strings.Builder
	for _, c := range forms[g.IntN(len(forms))] {
		switch {
		case c == 'E' && depth > 0 && g.IntN(4) > 0:
			text.WriteString("(" + g.expand(compounds, depth-1) + ")")
		case c == 'E':
			text.WriteString(g.expand(terms, 0))
		case c == 'P':
			text.WriteString(g.expand(places, 0))
		case c == 'V' && depth > 0 && g.IntN(2) > 0:
			text.WriteString(g.expand(containers, depth-1))
		case c == 'V':
			text.WriteString(g.expand(scalars, 0))
		default:
			text.WriteRune(c)
		}
	}
	return text.String()
}

var (
	places = []string{".a", ".b", ".c", ".a.b", `."b"`, `.["a"].c`, ".[$v.c]", ".a[.c]", ".d.d.d"}
	terms  = []string{
		"P", "P", "P", ".", "$v.a", "$v.b", "$v.a.b", `$v["b"]."a"`, "$v.a[.c]", "$v.a?", "$v.b[0]", "$v", "$v[.c]",
		"null", "true", "false", `"a"`, `""`, "[]", "{}", "0", "1", "007", "1.50", ".1", "1e2", "1e999", "4611686018427387903",
	}
	compounds = []string{
		"P = E", "P = E", "P += E", "P += E", "P -= E", "E | E", "E | P = E | E", "E | if E then E else E end", "E + E", "E + E", "E - E", "E // E", "E and E", "E or E",
		"E == E", "E != E", "E < E", "E <= E", "E > E", "E >= E", "[E]", "{a: E, b: E}", "{a: E, a: E}", `{"a": E, "b c": E}`, "(E).a",
		"if E then E end", "if E then E elif E then E elif E then E else E end",
		// These need gojq, at least for a part.
		"try (E = 1) catch .", "try path(E) catch .", "try del(.[] | select(E)) catch .", "try pick(E) catch .",
		"def f(p): p |= 1; try f(E) catch .", "def f: E; try path(f) catch .", "{$v}", `"\(E)"`, "E as $v | E",
	}
	scalars = []string{
		"null", "null", "true", "false", `"a"`, `"b"`, `"\u00fc\n\ud800"`, "0", "-0", "-0.0", "1", "-7", "0.1", "0.20", "1e308", "-1e999",
		"4611686018427387903", "-4611686018427387904", "9223372036854775807", "123456789012345678901234567890", "[]", "{}",
	}
	containers = []string{`{"a":V,"b":V,"c":V}`, `{ "a" : V, "\u0062" : V, "a":V }`, `{"c":"a","d":V}`, "[V,V]", "[ V ]"}
)

// tally counts the runs in which there was something to compare.
type tally struct{ shortcuts, parts int }

// compareWithLibrary holds that a program gives the same result or error with its shortcut and
// with only its reach of $v, as gojq does with all of $v, and that the shortcut pays no less.
func (n *tally) compareWithLibrary(t *testing.T, expression, input, variable string) {
	if p, err := CompileWith(firn.DecimalNumbers, expression, "$v"); err == nil {
		n.compareWith(t, p, input, variable)
		new(tally).compareWith(t, p.Exact(), input, variable)
	}
	if p, err := CompileWith(firn.BinaryNumbers, expression, "$v"); err == nil {
		new(tally).compareWith(t, p, input, variable)
	}
}

func (n *tally) compareWith(t *testing.T, p *Program, input, variable string) {
	expression := p.String()
	in, inErr := decodeSlowly([]byte(input))
	all, allErr := decodeSlowly([]byte(variable))
	if inErr != nil || allErr != nil {
		return
	}
	if !reflect.DeepEqual(forced(lazily(variable, p.Reach("$v"), all)), all) {
		n.parts++
	}
	m, _ := newMachine(p) // Compile has made one before
	run := func(s shortcut, v any) (outcome string, steps int) {
		m.shortcut = s
		clear(m.patterns) // so that each run pays for compiling them
		var rounded int
		result, err := m.run(WithRounded(t.Context(), func(string) { rounded++ }), in, []any{v}, (*machine).settled)
		return fmt.Sprintf("%#v, %v, %d rounded, %t", result, err, rounded, err == nil && m.rounded), StepsMax - m.budget.steps
	}
	want, wantSteps := run(nil, all)
	got, steps := run(p.shortcut, lazily(variable, p.Reach("$v"), all))
	if got != want || steps < wantSteps {
		t.Fatalf("%s\nof %.300s with %.300s\ngives %.300s in %d steps,\nwant  %.300s in %d", expression, input, variable, got, steps, want, wantSteps)
	}
	if steps > wantSteps {
		n.shortcuts++
	}
	if before, _ := decodeSlowly([]byte(input)); !reflect.DeepEqual(in, before) {
		t.Fatalf("%s changed its input %s", expression, input)
	}
}

func TestShortcutsAndReachChangeNothing(t *testing.T) {
	runs := 4000
	g := generator{rand.New(rand.NewPCG(1, 2))}
	var n tally
	for i := range runs {
		n.compareWithLibrary(t, g.expand(compounds, i%3), g.expand(containers[:3], 2), g.expand(containers[:3], 2))
	}
	if n.shortcuts < runs/8 || n.parts < runs/5 {
		t.Errorf("of %d runs only %+v", runs, n)
	}
}

func TestShortcutsMeetTheSameLimits(t *testing.T) {
	list := `{"a":[` + strings.Repeat("0,", 49_990) + `0]}`
	var n tally
	for i := 7; i <= 10; i++ { // the steps run out at 9
		n.compareWithLibrary(t, strings.Repeat(".a += [1] | ", i)+".", list, "null")
	}
	n.compareWithLibrary(t, strings.Repeat(".a += .a | ", 24)+"1", `{"a":"x"}`, "null")
	n.compareWithLibrary(t, strings.Repeat("[.] | ", DepthMax+1)+".", "1", "null")
	n.compareWithLibrary(t, strings.Repeat(".a -= 1 | ", 1000)+".", `{"a":1}`, "null")
	if n.shortcuts != 2 {
		t.Errorf("%d runs took the shortcut, want the 2 that have steps to spare", n.shortcuts)
	}
}

func TestShortcutsKeepTheLibrarysFault(t *testing.T) {
	for _, expression := range []string{"((true or false) | 1) + 2", "{a: (if . then $v else $v end | $v)}", "[2 - ((. // $v) | 1)]"} {
		new(tally).compareWithLibrary(t, expression, "5", "7")
	}
}

func TestAShortcutMeetsTheTimeLimit(t *testing.T) {
	defer func(before time.Duration) { TimeMax = before }(TimeMax)
	TimeMax = -1
	p, err := Compile(". + [1]")
	if err != nil {
		t.Fatal(err)
	}
	if v, err := p.Run(t.Context(), make([]any, lookSteps)); err == nil {
		t.Errorf("it gives %.20s", Encode(v))
	}
}

func FuzzShortcut(f *testing.F) {
	g := generator{rand.New(rand.NewPCG(3, 4))}
	for range 30 {
		f.Add(g.expand(compounds, 1), g.expand(containers, 1), g.expand(containers, 1))
	}
	f.Fuzz(new(tally).compareWithLibrary)
}

// FuzzDecode compares with encoding/json.
func FuzzDecode(f *testing.F) {
	g := generator{rand.New(rand.NewPCG(5, 6))}
	for range 100 {
		f.Add([]byte(g.expand(containers, 2)))
	}
	for _, text := range []string{"", " 1 ", `"\""`, "1 2", "[1,]", "\"\xff\"", `{"":{}}`, "[[],[[]]]"} {
		f.Add([]byte(text))
	}
	for _, n := range []int{128, 129, walkDepth + 1, walkDepth + 2, NumberBytes, NumberBytes + 1} {
		f.Add([]byte(strings.Repeat("[", n) + strings.Repeat("]", n)))
		f.Add([]byte("-1." + strings.Repeat("1", n-3)))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		got, err := Decode(text)
		want, wantErr := decodeSlowly(text)
		if !reflect.DeepEqual(got, want) || (err == nil) != (wantErr == nil) {
			t.Errorf("%q is %#v, %v; want %#v, %v", text, got, err, want, wantErr)
		}
	})
}
