//go:build integration

package jq

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

// bothWays is an exact program, once as it is and once without its shortcut.
type bothWays [2]*Program

func compileBothWays(t *testing.T, expression string) bothWays {
	t.Helper()
	p := mustCompile(t, firn.DecimalNumbers, expression).Exact()
	interpreted := &Program{compiled: p.compiled}
	interpreted.shortcut = nil
	return bothWays{p, interpreted}
}

// outcome is like the function, and adds " rounded" if the run was.
func (ways bothWays) outcome(t *testing.T, input string) string {
	t.Helper()
	v, err := Decode([]byte(input))
	if err != nil {
		t.Fatal(err)
	}
	var got [2]string
	for i, p := range ways {
		state, _ := DecodeState([]byte(input)) // it was decoded before
		if err := state.Run(t.Context(), p, v); err != nil {
			got[i] = err.Error()
		} else if got[i] = string(state.Encode()); state.Rounded() {
			got[i] += " rounded"
		}
	}
	if got[0] != got[1] {
		t.Fatalf("%s of %s is %s, but %s without its shortcut", ways[0], input, got[0], got[1])
	}
	return got[0]
}

// randomNumber has up to 30 digits, often in runs of 0 and 9 that carry far.
func randomNumber(random *rand.Rand) (*big.Rat, string) {
	alphabet := []string{"0123456789", "0000000005", "99999990"}[random.IntN(3)]
	digits := []byte{byte('1' + random.IntN(9))}
	for range random.IntN([]int{3, 18, 30}[random.IntN(3)]) {
		digits = append(digits, alphabet[random.IntN(len(alphabet))])
	}
	text := fmt.Sprintf("%s%se%d", []string{"", "-"}[random.IntN(2)], digits, random.IntN(3)-random.IntN(20))
	n, _ := new(big.Rat).SetString(text)
	if places, _ := n.FloatPrec(); random.IntN(5) > 0 {
		text = n.FloatString(places)
	}
	return n, text
}

func TestExactProgramsAgreeWithMathBig(t *testing.T) {
	type model func(z, a, b *big.Rat) *big.Rat
	whole := func(z *big.Rat, divide func(q, x, y *big.Int) *big.Int) *big.Rat {
		return z.SetInt(divide(new(big.Int), z.Num(), z.Denom()))
	}
	rounded := func(f model, places int) model {
		return func(z, a, b *big.Rat) *big.Rat {
			z.SetString(f(z, a, b).FloatString(places))
			return z
		}
	}
	first, three := func(_, a, _ *big.Rat) *big.Rat { return a }, big.NewRat(3, 1)
	random := rand.New(rand.NewPCG(11, 12))
	for _, c := range []struct {
		want        model
		expressions []string
	}{
		{(*big.Rat).Add, []string{
			".a + .b", ".a += .b | .a", "add", "null + .a + .b", "([.a] | add) + .b", "reduce .[] as $x (0; . + $x)",
			"nth(1; range(.a; .b * infinite; .b))", `(.a | tostring | tonumber) + ("\(.b)" | tonumber)`, "tojson | fromjson | add",
			"(.a / 3 + .b / 3) * 3", "(.a / 7 + .b / 21 * 3) * 7", "fma(.a; 1; .b)",
		}},
		{(*big.Rat).Sub, []string{".a - .b", ".a -= .b | .a", ".a + -.b", "-(.b / 3 - .a / 3) * 3"}},
		{(*big.Rat).Mul, []string{".a * .b", ".a *= .b | .a", ".a / (1 / .b)"}},
		{first, []string{".a / 1", ".a / 100 * 100", ".a * .b / .b", ".a / .b * .b", ".a / pow(10; 18) * 1e18"}},
		{func(z, a, b *big.Rat) *big.Rat { return z.Sub(a, z.Mul(whole(z.Quo(a, b), (*big.Int).Quo), b)) }, []string{".a % .b", "fmod(.a; .b)", "(.a / 3) % (.b / 3) * 3"}},
		{func(z, a, b *big.Rat) *big.Rat { return whole(z.Quo(a, b), (*big.Int).Div) }, []string{".a / .b | floor", "-(-.a / .b | ceil)"}},
		{func(z, a, _ *big.Rat) *big.Rat { return whole(z.Set(a), (*big.Int).Quo) }, []string{".a | trunc"}},
		{func(z, a, _ *big.Rat) *big.Rat { return whole(z.Set(a), (*big.Int).Div) }, []string{".a | floor"}},
		{rounded(first, 0), []string{".a | round"}},
		{rounded((*big.Rat).Mul, 2), []string{".a * .b | round(2)"}},
		{rounded((*big.Rat).Quo, 2), []string{".a / .b | round(2)", ".a /= .b | .a |= round(2) | .a"}},
		{rounded((*big.Rat).Quo, 18), []string{".a / .b | round(18)"}},
		{rounded(func(z, a, b *big.Rat) *big.Rat { return z.Mul(z.Quo(a, three), b) }, 2), []string{".a / 3 * .b | round(2)"}},
		{func(z, a, _ *big.Rat) *big.Rat { return z.Mul(z.Mul(a, a), a) }, []string{"pow(.a; 3)"}},
		{func(z, a, _ *big.Rat) *big.Rat { return z.Abs(a) }, []string{".a | abs", ".a | fabs", "(.a / 3 | length) * 3"}},
	} {
		for _, expression := range c.expressions {
			ways := compileBothWays(t, expression)
			for range 200 {
				a, aText := randomNumber(random)
				b, bText := randomNumber(random)
				want, got := c.want(new(big.Rat), a, b), ways.outcome(t, `{"a":`+aText+`,"b":`+bText+`}`)
				if n, ok := new(big.Rat).SetString(got); !ok || n.Cmp(want) != 0 {
					t.Fatalf("%s of %s and %s is %s, want %s", expression, aText, bText, got, want.FloatString(40))
				}
			}
		}
	}
}

func TestAResultIsExactOrRounded(t *testing.T) {
	random := rand.New(rand.NewPCG(13, 14))
	for operator, model := range map[string]func(z, a, b *big.Rat) *big.Rat{"+": (*big.Rat).Add, "-": (*big.Rat).Sub, "/": (*big.Rat).Quo} {
		ways, marked := compileBothWays(t, ".[0] * .[1] "+operator+" .[2]"), 0
		for range 1000 {
			a, aText := randomNumber(random)
			c, cText := randomNumber(random)
			bText := fmt.Sprint("1e", random.IntN(300)-150)
			want, _ := new(big.Rat).SetString(bText)
			model(want, want.Mul(a, want), c)
			input := "[" + aText + "," + bText + "," + cText + "]"
			text, isRounded := strings.CutSuffix(ways.outcome(t, input), " rounded")
			got, _ := new(big.Rat).SetString(text)
			off, _ := got.Abs(got.Quo(got.Sub(got, want), want)).Float64()
			if most := map[bool]float64{true: 3e-16, false: 5e-100}[operator == "/"]; isRounded != (off > 0) || off > most {
				t.Fatalf("%s of %s is %s (rounded: %t), which is off by %g", ways[0], input, text, isRounded, off)
			}
			if isRounded {
				marked++
			}
		}
		if marked == 0 {
			t.Errorf("%s was never rounded", operator)
		}
	}
}

// checkOrders compares all ways to order the two values in a JSON array with their true order.
func checkOrders(t *testing.T, ways []bothWays, input string, order int) {
	t.Helper()
	for i, way := range ways {
		if got, want := way.outcome(t, input), fmt.Sprint(orderings[i].holds(order)); got != want {
			t.Fatalf("%s of %s is %s, want %s", way[0], input, got, want)
		}
	}
}

type ordering struct {
	expression string
	holds      func(order int) bool
}

var orderings = func() (all []ordering) {
	add := func(orders []int, expressions ...string) {
		for _, e := range expressions {
			all = append(all, ordering{e, func(order int) bool { return slices.Contains(orders, order) }})
		}
	}
	const items = `[{v: .[0], i: 0}, {v: .[1], i: 1}] | `
	add([]int{-1}, ".[0] < .[1]", "[1, .[0]] < [1, .[1]]", "{a: .[0]} < {a: .[1]}", items+"sort_by(.v, -.i)[0].i == 0")
	add([]int{-1, 0}, ".[0] <= .[1]", items+"min_by(.v).i == 0", items+"max_by(.v).i == 1", items+"sort_by({v})[0].i == 0",
		"(sort | tojson) == tojson", "(min | tojson) == (.[0] | tojson)", "(max | tojson) == (.[1] | tojson)")
	add([]int{1}, ".[0] > .[1]", ".[1] as $x | .[:1] | bsearch($x) == -1")
	add([]int{0, 1}, ".[0] >= .[1]")
	add([]int{-1, 1}, ".[0] != .[1]")
	add([]int{0}, ".[0] == .[1]", "unique | length == 1", "group_by(.) | length == 1", "unique_by([.]) | length == 1", ". - .[:1] == []",
		"index(.[1]) == 0", "rindex(.[0]) == 1", "indices(.[0]) == [0, 1]", ".[:1] | contains($v[1:])", ".[:1] | inside($v[1:])", ".[0] | IN($v[1])")
	return all
}()

func compileOrderings(t *testing.T) (ways []bothWays) {
	for _, o := range orderings {
		ways = append(ways, compileBothWays(t, o.expression))
	}
	return ways
}

func TestComparisonsAgreeWithMathBig(t *testing.T) {
	random, ways := rand.New(rand.NewPCG(15, 16)), compileOrderings(t)
	for range 300 {
		a, aText := randomNumber(random)
		b, _ := new(big.Rat).SetString(fmt.Sprint(random.IntN(3)-1, "e-", random.IntN(30)))
		b.Add(a, b)
		places, _ := b.FloatPrec()
		checkOrders(t, ways, "["+aText+","+b.FloatString(places+random.IntN(2))+"]", a.Cmp(b))
	}
}

func TestExactEdges(t *testing.T) {
	for expression, want := range map[string]string{
		"5 + -5.000000000000000001":                           "-1e-18",
		"1000000 - 3 * 0.0000000375":                          "999999.9999998875",
		"1234567890123456.78 == 1234567890123456.79":          "false",
		"1234567890123456.78":                                 "1234567890123456.78",
		"9007199254740993 == 9007199254740992.0":              "false",
		"89014103211118510720 + 0.5":                          "89014103211118510720.5",
		"89014103211118510720 / 2":                            "44507051605559255360",
		"[0.1 + 0.2, 1e20 * 10, 1e300 * 2, null + 1.50, 7/2]": "[0.3,1e+21,2e+300,1.5,3.5]",
		"[1e-400 > 0, 1e400 < 1e401, 1e400 < infinite]":       "[true,true,true]",
		"[1e-999999999 * 2, 1e999999999 % 7, -1e-400 | abs]":  "[2e-999999999,6,1e-400]",
		"[1e-400 | floor, ceil, round(2)]":                    "[0,1,0]",
		"1e300 + 1e-300":                                      "1e+300 rounded",
		"1 - 1e-999999999":                                    "1 rounded",
		"1e-99999999999999999999 > 0":                         "true rounded",
		"1e-999999999999 * 1e-999999999999":                   "0 rounded",
		"10 / 3":                                              "3.3333333333333335 rounded",
		"[-(10 / 3) | abs]":                                   "[3.3333333333333335] rounded",
		`"\(10 / 3)"`:                                         `"3.3333333333333335" rounded`,
		`[10 / 3] | join("")`:                                 `"3.3333333333333335" rounded`,
		"[10 / 3 | round(2), . * 3, . > 3.33, . == 20 / 6]":   "[3.33,10,true,true]",
		"[1 / 3 > 0.33333333333333333333, 0.1 / 12 * 3]":      "[true,0.025]",
		"2 / 3 > 0.6666666666666666":                          "false rounded",
		"[[1 / 3]] | flatten | add | round(2)":                "0.33",
		"[range(1; 400) | 1 / .] | add | round(4)":            "6.5674",
		"{} | .a = 1 / 3 | .a = 1":                            `{"a":1}`,
		"[pow(2; 64), pow(10; -18), pow(1.05; 2), pow(0; 0)]": "[18446744073709551616,1e-18,1.1025,1]",
		"[1.21 | sqrt, pow(.; 0.5), (1000 | log10)]":          "[1.1,1.1,3]",
		"2 | sqrt":                                             "1.4142135623730951 rounded",
		"[2 | sqrt | round(3), . > 1.41]":                      "[1.414,true]",
		"(2 | sqrt) * (2 | sqrt) - 2 > 0":                      "true rounded",
		"(2 | sqrt) * 1e18 | round":                            "1414213562373095200 rounded",
		"2e5 * 0.005 / (1 - pow(1.005; -360)) | round(2)":      "1199.1",
		"[1.5, 2.5, 12345678901234567890.5 | rint]":            "[2,2,12345678901234567890]",
		"[fmax(1; 1.000000000000000001), fdim(0.3; 0.1)]":      "[1.000000000000000001,0.2]",
		"[infinite - 1e400, nan + 1, 1.5 % infinite, nan < 1]": "[1.7976931348623157e+308,null,1.5,true]",
		"[range(100000) | 0.30000000000000004] | length":       "ended after 500000 steps",
		"1.000000000000000001 / 0.0":                           "cannot divide",
		"1.000000000000000001 % 0":                             "cannot modulo",
	} {
		got := compileBothWays(t, expression).outcome(t, "null")
		if isError := strings.HasPrefix(got, "the jq expression"); got != want && (!isError || !strings.Contains(got, want)) {
			t.Errorf("%s gives %s, want %s", expression, got, want)
		}
	}
}

func TestTheMarkFollowsEditsInPlace(t *testing.T) {
	for rule, want := range map[string]bool{
		".m.a = 1 / 3": true, ".l += [1 / 3]": true, ".l += [1 / 3] | .l += [1]": true, ".m.a = 1 / 3 | .x = .m | .m = {}": true,
		".m.a = 1 / 3 | .m.a |= round(2)": false, ".m.a = 1 / 3 | del(.m)": false, ".l += [1 / 3] | .l = []": false,
	} {
		state, _ := DecodeState([]byte(initialState)) // it is JSON
		for _, rule := range []string{".m.b = 1 | .l += [1]", rule, ".n += 1 | .n = (1, error)?", ".n += 1"} {
			if err := state.Run(t.Context(), compileRule(t, rule), nil); err != nil {
				t.Fatal(err)
			}
		}
		if state.Rounded() != want {
			t.Errorf("after %s, Rounded is %t", rule, !want)
		}
	}
}

func TestMeasurementsNeitherFailNorGrow(t *testing.T) {
	p := compileRule(t, ".avg = .avg * 0.9 + $v * 0.1 | .decay *= 0.001 | .sum += $v | .n += 1 | .mean = .sum / .n")
	state, _ := DecodeState([]byte(`{"avg":0,"decay":1.5}`)) // it is JSON
	random := rand.New(rand.NewPCG(17, 18))
	for range 3000 {
		x, _ := Decode(Encode(random.NormFloat64())) // it is JSON
		if err := state.Run(t.Context(), p, x); err != nil {
			t.Fatal(err)
		}
	}
	if text := state.Encode(); len(text) > 250 || !state.Rounded() {
		t.Errorf("the state is %s, and Rounded is %t", text, state.Rounded())
	}
	list := "[" + strings.Repeat("0.30000000000000004,", 99_999) + "0.30000000000000004]"
	if got, want := compileBothWays(t, "add").outcome(t, list), "30000.000000000004"; got != want {
		t.Errorf("their sum is %s, want %s", got, want)
	}
}

// Exact returns the program itself only if that has the same results.
func TestProgramsThatOnlyCopyKeepTheirVariant(t *testing.T) {
	for expression, copies := range map[string]bool{
		`. + {a: $v.a, b: -1.5} | .l += [$v] | del(.c) | .n = (.l | length)`: true, `if .a == "x" then .b //= "\(.c)" end`: true,
		".n += 1": false, ".a == .b": false, `.a == "2026-03-01"`: false, ".a = 1.000000000000000001": false, "-.a": false, ".l | sort": false,
		"def f: tonumber; f": false, ".[.a + .b]": false,
	} {
		p := mustCompile(t, firn.DecimalNumbers, expression)
		if got := p.Exact().Variant() == p.Variant(); got != copies {
			t.Errorf("%s keeps its variant: %t", expression, got)
		}
	}
	if p := mustCompile(t, firn.BinaryNumbers, ".n += 1"); p.Exact() != p {
		t.Error("a binary program becomes exact")
	}
}

func TestLenientRemaindersDropOnlyFractions(t *testing.T) {
	p := mustCompile(t, firn.DecimalNumbers, ". % 10").ForColumns(Columns{}, true).Exact()
	if got := outcome(t, p, "12345678901234567891.5"); got != "1" {
		t.Errorf("the remainder is %s, want 1", got)
	}
}

func BenchmarkRules(b *testing.B) {
	const event = `{"amount":19.99,"x":0.30000000000000004,"text":"12.50","at":"2026-03-01T14:32:07.652115Z","local":"2026-03-01T14:32:07+01:00","name":"carol"}`
	for _, rule := range []string{
		".n += 1", ".sum += $v.amount", ".sum += ($v.text | tonumber) * 1.19", ".sum += $v.x", ".a = ($v.amount / 3 | round(2))", ".a = $v.amount > 10",
		".a = ($v.name < .name)", ".a = ($v.name == .name)", ".a = ($v.at > .at)", ".a = ($v.local > .at)", ".a = ([.at, $v.at] | max)", ".a = ([.n, $v.amount] | max)",
	} {
		short, _ := CompileWith(firn.DecimalNumbers, rule, "$v") // Run fails without it
		for _, p := range []*Program{short, short.Exact()} {
			b.Run(rule+p.Variant(), func(b *testing.B) {
				state, _ := DecodeState([]byte(`{"n":1,"name":"alice","at":"2026-03-01T12:00:00.000001Z"}`)) // it is JSON
				v, _ := Decode([]byte(event))
				for b.Loop() {
					if err := state.Run(b.Context(), p, v); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}

func TestRealColumnsAreApproximateWithoutAMark(t *testing.T) {
	measured := Columns{"r": firn.RealColumn, "b": firn.BooleanColumn}
	mixed := Columns{"r": firn.RealColumn, "d": firn.DecimalColumn, "j": firn.JSONColumn}
	const movingAverage = ".r = reduce range(200) as $x (0; . * 0.9 + $x * 0.1)"
	for rule, want := range map[string][2]bool{ // with measured and with mixed
		".r = .n / 3": {false, false}, ".r = (2 | sqrt)": {false, false},
		".m.a = .n / 3": {false, true}, ".l += [.n / 3]": {false, true}, ".d = .n / 3": {false, true}, ".j = [.n / 3]": {false, true},
		movingAverage: {false, true}, ".b = 1e300 + 1e-300 > 1e300": {true, true}, ".b = (2 | sqrt | . * . > 2)": {true, true},
	} {
		for i, columns := range []Columns{measured, mixed} {
			ways := compileBothWays(t, rule)
			ways = bothWays{ways[0].ForColumns(columns, false), ways[1].ForColumns(columns, false)}
			if got := ways.outcome(t, `{"n":10,"m":{},"l":[]}`); strings.HasSuffix(got, " rounded") != want[i] {
				t.Errorf("%s with %v gives %s", rule, columns, got)
			}
		}
	}
}
