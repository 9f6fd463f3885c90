package deploy_test

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// repeat returns n copies of a text, with their number for @ and the next one for §.
func repeat(n int, text string) string {
	var all strings.Builder
	for i := range n {
		all.WriteString(strings.NewReplacer("@", strconv.Itoa(i), "§", strconv.Itoa(i+1)).Replace(text))
	}
	return all.String()
}

// tryWithinCap loads a file, and runs its folds and upcasters on one event. It returns the error of loading.
func tryWithinCap(t *testing.T, text string) (err error) {
	t.Helper()
	store := firn.Memory()
	if _, err := store.Append(t.Context(), firn.To("cart-7", firn.Any, firn.Draft{Type: "A", Data: []byte(`{"a":1}`)})); err != nil {
		t.Fatal(err)
	}
	noViews := func(*firn.Definition, map[string]*snapshot.Declared) (*dryrun.Follower, error) {
		return nil, firn.ErrUnsupported
	}
	parsers := deploy.Parsers{View: noViews, Group: func(g firn.Group) (firn.Group, error) { return g, nil }}
	allocated := testenv.Allocated(func() {
		if _, err = deploy.Load([]deploy.File{{Path: "a.yaml", Text: []byte(text)}}, parsers); err == nil {
			for name, class := range map[string]firn.DefinitionClass{"x": firn.FoldDefinition, "u": firn.UpcasterDefinition} {
				change := dryrun.Change{Next: []firn.Definition{{Class: class, Name: name, Source: []byte(text)}}, All: true}
				_, _ = dryrun.Check(t.Context(), store, change, dryrun.Options{Head: 1, Workers: 1, Failures: 1})
			}
		}
	})
	const bytesMax = 300 << 20 // allocated in total, most of it garbage
	if allocated > bytesMax {
		t.Errorf("%.100s: %d bytes of text allocate %d MiB", text, len(text), allocated>>20)
	}
	return err
}

const foldHead = "fold: x\ncategory: cart\n"

func TestCostlyDefinitions(t *testing.T) {
	doubling := func(first string) string { return "def f0: " + first + ";" + repeat(30, "def f§: f@ | f@;") + "f30" }
	rules := func(n int, rule string) string { return foldHead + "on:\n" + repeat(n, "  T@: '"+rule+"'\n") }
	for name, c := range map[string]struct{ text, refusal string }{
		"aliases":         {foldHead + "on: {}\ninitial:\n  a0: &a0 [1]\n" + repeat(60, "  a§: &a§ [*a@, *a@]\n"), "aliases"},
		"deep YAML":       {foldHead + "initial: " + strings.Repeat("[", 100_000), "depth"},
		"operators":       {rules(1, strings.Repeat("1+", 7000)+"1"), "too many operators"},
		"in many rules":   {rules(11, strings.Repeat("1+", 499)+"1"), "too many operators"},
		"interpolations":  {rules(1, `"`+strings.Repeat(`\(.)`, 4000)+`"`), "too many operators or interpolations"},
		"ordinary rules":  {rules(100, "["+strings.Repeat(".a + .b * 2 - 1, ", 20)+"1]"), ""},
		"misread key":     {rules(1, ".n = (.stock[.sku]? // 0)"), "write `.key as $key"},
		"misread slice":   {rules(1, ".n = .l[:.k + 1]?"), "write `.key as $key"},
		"misread text":    {rules(1, `.n = $event.data["x\(.k)"]?`), "write `.key as $key"},
		"optional keys":   {rules(1, `.sku as $k | .n = [.stock[$k]?, .[.sku]?, .stock[.sku], .stock[$event.data | .sku]?, .l[0]?, .a.b?]`), ""},
		"fewer operators": {rules(1, strings.Repeat("1+", 500)+"1"), ""},
		"deep paths":      {rules(20, doubling(".a")), ""},
		"long paths":      {rules(20, doubling("."+strings.Repeat("x", 7000))), ""},
		"unset values":    {rules(4, "["+repeat(900, `.s=="v@",`)+"1] as $x | .") + "initial: {s: a}", ""},
		"unset fields":    {rules(1, "{"+repeat(1000, "a@x:1,")+"}") + "state: {required: [" + repeat(10_000, "b@x,") + "]}", ""},
		"state schema":    {rules(1, ".") + "state: {anyOf: [" + strings.Repeat("{},", 20_000) + "]}", "20001 objects"},
		"event schema":    {"type: A\nschema: {anyOf: [" + strings.Repeat("{},", 20_000) + "]}", "20001 objects"},
	} {
		t.Run(name, func(t *testing.T) {
			if err := tryWithinCap(t, c.text); (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("got %v, want %q", err, c.refusal)
			}
		})
	}
}

// A node reads its store with these functions, and an earlier release had no limits on cost.
func TestStoredDefinitionsMayBeCostly(t *testing.T) {
	fold := []byte(foldHead + "on: {A: " + strings.Repeat("1+", 800) + "1}")
	if _, err := snapshot.Parse(fold, firn.DecimalNumbers); err != nil || deploy.CheckCost(fold) == nil {
		t.Errorf("the fold: %v", err)
	}
	text := []byte(`{"required":["a"],"examples":[` + strings.Repeat("{},", 20_000) + `{}]}`)
	if _, err := deploy.CompileSchema(text); !errors.Is(err, firn.ErrTooLarge) {
		t.Errorf("a new schema: %v", err)
	}
	if schema, err := upcaster.NewSchema(text); err != nil || schema.Validate(firn.JSON, []byte(`{"a":1}`)) != nil {
		t.Errorf("a stored schema: %v", err)
	}
}

func TestLoadEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := deploy.LoadContext(ctx, []deploy.File{{Text: []byte("{type: A, schema: true}")}}, deploy.Parsers{}); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

// FuzzDefinition also repeats a part of the text, since random changes seldom make it large.
func FuzzDefinition(f *testing.F) {
	f.Add(foldHead+"on:\n  A: 'def f0: .a; PARTS f3'\nconstraints: {c: .a > $event.data.a}", "def f§: f@ | {a: f@, b: [.]};", uint8(3))
	f.Add(foldHead+"initial: {s: a}\nstate: {allOf: [PARTS]}\non: {'*': 'if .s == \"b\" then .n += 1 else . end'}", "{anyOf: [{required: [a@]}, {properties: {s: {enum: [b]}}}]},", uint8(9))
	f.Add("upcaster: u\nsteps:\nPARTS", "- {type: A, from: 1@, to: 1§, drop: [/a], jq: .b@ = .a}\n", uint8(5))
	f.Add("PARTS", "---\n{type: A@, schema: {properties: {a: {pattern: '^a{2,9}$'}}}}\n", uint8(2))
	f.Fuzz(func(t *testing.T, text, part string, count uint8) {
		if (1+strings.Count(text, "PARTS"))*len(part)*int(count) <= 16<<10 {
			_ = tryWithinCap(t, strings.ReplaceAll(text, "PARTS", repeat(int(count), part)))
		}
	})
}

func TestAssignmentsAreRefusedAsConditions(t *testing.T) {
	for text, isRefused := range map[string]bool{
		foldHead + "on: {}\nconstraints: {paid: '.status = 1'}":                            true,
		foldHead + "on: {}\nconstraints: {paid: {types: [A], check: '.status = 1'}}":       true,
		foldHead + "on: {A: 'if .status = 1 then .n = 1 end'}":                             true,
		"view: v\nreplace: '$event.type = \"Set\"'":                                        true,
		"upcaster: u\nsteps: [{type: A, from: 1, to: 2, jq: 'select(.a = 1)'}]":            true,
		foldHead + "on: {replace: .a = 1, constraints: .b = 1}\nconstraints: {c: .a == 1}": false,
	} {
		if err := deploy.CheckCost([]byte(text)); (err != nil) != isRefused || isRefused && !strings.Contains(err.Error(), "use ==") {
			t.Errorf("%s: %v", text, err)
		}
	}
}
