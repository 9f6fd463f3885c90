package upcaster_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

// following has rules for the key p in one upcaster, and steps for the category s in another.
type following struct {
	today, recorded *upcaster.Personal
	registry        *upcaster.Registry
}

func follow(t *testing.T, rules, steps string) (f following) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s, %s: %v", rules, steps, err)
		}
	}
	var outlines, whole []*upcaster.Definition
	for _, text := range []string{"{upcaster: people, " + rules + "}", "{upcaster: shape, category: s, steps: [" + steps + "]}"} {
		outline, err := upcaster.ParseOutline([]byte(text))
		check(err)
		d, err := upcaster.Parse([]byte(text), firn.BinaryNumbers)
		check(err)
		outlines, whole = append(outlines, outline), append(whole, d)
	}
	f.today = upcaster.PersonalRules("p", outlines)
	record, err := json.Marshal(f.today)
	check(err)
	f.recorded, err = upcaster.ParsePersonal(record)
	check(err)
	f.registry, err = upcaster.NewRegistry(whole...)
	check(err)
	return f
}

// storedAs returns an event of a form such as "T2".
func storedAs(form, data string) firn.Event {
	return firn.Event{Stream: "s-1", Type: form[:1], Schema: uint32(form[1] - '0'), ContentType: firn.JSON, Data: []byte(data)}
}

// stepsOfT returns a chain of steps, from version 1 on.
func stepsOfT(operations ...string) string {
	var steps []string
	for i, o := range operations {
		steps = append(steps, fmt.Sprintf("{type: T, from: %d, to: %d, %s}", i+1, i+2, o))
	}
	return strings.Join(steps, ", ")
}

func TestPersonalPathsFollowSteps(t *testing.T) {
	reused := stepsOfT("rename: {/n: /a}", "rename: {/b: /n}")
	// An event is "FORM DATA ERASED", and then a part of the reason if a step cannot be followed.
	for name, c := range map[string]struct {
		rule, steps string
		events      []string
	}{
		"both directions": {`replace: {/b: 0}`, stepsOfT("rename: {/a: /b}", "move: {/b: /c/d}"),
			[]string{`T0 {"a":1} {"a":0}`, `T2 {"a":1,"b":1} {"a":1,"b":0}`, `T3 {"c":{"d":1,"e":1}} {"c":{"d":0,"e":1}}`}},
		"the new name under another version": {`replace: {/a: 0}`, stepsOfT("rename: {/a: /b}"),
			[]string{`T1 {"b":1} {"b":0}`, `T7 {"b":1} {"b":0}`}},
		"a name that is used again": {`version: 1, replace: {/n: 0}`, reused, []string{`T3 {"a":1,"n":1} {"a":0,"n":1}`}},
		"a name that was used":      {`version: 3, replace: {/n: 0}`, reused, []string{`T1 {"b":1,"n":1} {"b":0,"n":1}`}},
		"a name of two fields":      {`replace: {/n: 0}`, reused, []string{`T2 {"a":1,"b":1} {"a":1,"b":1} names no version`}},
		"both names":                {`replace: {/n: 0}`, stepsOfT("rename: {/n: /a}"), []string{`T2 {"a":1,"n":1} {"a":0,"n":0} replaces both`}},
		"renamed back":              {`replace: {/n: 0}`, stepsOfT("rename: {/n: /a}", "rename: {/a: /n}"), []string{`T2 {"a":1} {"a":0}`}},
		"dropped":                   {`version: 1, replace: {/n: 0}`, stepsOfT("drop: [/n]"), []string{`T2 {"n":1} {"n":1}`}},
		"a parent moves": {`replace: {/a/*/n: 0}`, stepsOfT("move: {/a: /b/c}"),
			[]string{`T2 {"b":{"c":[{"n":1,"m":1}]}} {"b":{"c":[{"n":0,"m":1}]}}`}},
		"children move out": {`replace: {/a: {x: 0}}`, stepsOfT("move: {/a/x: /x, /a/y: /y}"),
			[]string{`T2 {"x":1,"y":1,"z":1} {"x":0,"y":null,"z":1}`}},
		"a child moves in": {`version: 2, replace: {/a: null}`, stepsOfT("move: {/x: /a/x}"),
			[]string{`T1 {"x":1,"a":{"y":1}} {"x":null,"a":{}}`}},
		"another field moves in": {`version: 1, replace: {/a: {}}`, stepsOfT("move: {/x: /a/x}"),
			[]string{`T1 {"x":1,"a":{"y":1}} {"x":1,"a":{}}`, `T2 {"a":{"x":1}} {"a":{"x":1}} only one of them`}},
		"a personal field moves in": {`version: 1, replace: {/a: {}, /x: 0}`, stepsOfT("move: {/x: /a/x}"), []string{`T2 {"a":{"x":1,"y":1}} {"a":{}}`}},
		"out of a list":             {`replace: {/l/*: 0}`, stepsOfT("move: {/l/0: /x}"), []string{`T2 {"x":1,"l":[1]} {"x":0,"l":[0]}`}},
		"from the end of a list":    {`replace: {/l/*: 0}`, stepsOfT("move: {/x: /l/-}"), []string{`T1 {"x":1,"l":[1]} {"x":0,"l":[0]}`}},
		"to the end of a list":      {`replace: {/x: 0}`, stepsOfT("move: {/x: /l/-}"), []string{`T2 {"l":[1]} {"l":[1]} no personal path`}},
		"shifted":                   {`version: 1, replace: {/l/1: 0}`, stepsOfT("drop: [/l/0]"), []string{`T2 {"l":[1,1]} {"l":[1,1]} shifts`}},
		"made a list":               {`replace: {/l/*/n: 0}`, stepsOfT("rename: {/x: /l}, convert: {/l: array}"), []string{`T1 {"x":{"n":1}} {"x":{"n":0}}`}},
		"converted":                 {`version: 2, replace: {/n: ""}`, stepsOfT("convert: {/n: {map: {f: female}}}"), []string{`T1 {"n":"f"} {"n":null}`}},
		"converted forward": {`replace: {/n: "0", /m: deep}`, stepsOfT("rename: {/n: /a, /m: /b}, convert: {/a: number, /b: {map: {deep: " + strings.Repeat("[", 20) + strings.Repeat("]", 20) + "}}}"),
			[]string{`T2 {"a":1,"b":1} {"a":0,"b":null}`}},
		"within a text": {`replace: {/a/0: 0}`, stepsOfT("convert: {/a: json}"), []string{`T1 {"a":"[1]"} {"a":"[1]"} single value`}},
		"renames form a cycle": {`replace: {/b: 0}`, `{type: S, from: 1, to: 1, renameType: T, rename: {/a: /b}}, {type: T, from: 1, to: 2, renameType: U, rename: {/b: /c}}`,
			[]string{`S1 {"a":1} {"a":0}`, `S2 {"a":1} {"a":1}`, `U2 {"c":1} {"c":0}`, `U1 {"c":1} {"c":1}`}},
		"all data": {`data: all`, `{type: T, from: 1, to: 1, renameType: U, rename: {/b: /c}}`, []string{`U1 {"c":1} {}`}},
		"jq": {`replace: {/n: 0}`, stepsOfT("jq: '.m = .n'"),
			[]string{`T1 {"n":1} {"n":0} runs jq`, `T2 {"m":1} {"m":1} runs jq`, `T2 {"n":1} {"n":0}`}},
		"jq with a rule on each side": {`version: 1, replace: {/n: 0}}, {type: T, subject: p, version: 2, replace: {/m: 0}`, stepsOfT("jq: '{m: .n}'", "rename: {/m: /o}"),
			[]string{`T1 {"n":1} {"n":0}`, `T3 {"o":1} {"o":0}`}},
		"a declared replacement goes first": {`version: 1, replace: {/a: 0}}, {type: T, subject: p, version: 2, replace: {/b: 2}`, stepsOfT("rename: {/a: /b}"),
			[]string{`T1 {"a":1} {"a":0}`, `T2 {"b":1} {"b":2}`}},
		"own item": {`item: /g/*/id, replace: {/g/*/id: null, /g/*/n: 0}`, stepsOfT("rename: {/g: /h}"), []string{
			`T1 {"g":[{"id":5,"n":1},{"id":55,"n":1},{"n":1}]} {"g":[{"id":null,"n":0},{"id":55,"n":1},{"n":1}]}`,
			`T2 {"h":[{"id":"6","n":1},{"id":"5","n":1}]} {"h":[{"id":"6","n":1},{"id":null,"n":0}]}`}},
		"own item by name or value": {`item: /r/*/*, replace: {/r/*/*: 0}`, stepsOfT("drop: [/x]"),
			[]string{`T1 {"r":[{"5":1,"6":5},[6,5]]} {"r":[{"5":0,"6":5},[6,0]]}`}},
		"an item leaves its list": {`item: /g/*/id, replace: {/g/*/n: 0}`, stepsOfT("move: {/g/0: /h}"),
			[]string{`T2 {"h":{"id":6,"n":1}} {"h":{"id":6,"n":1}} apart from the list`}},
	} {
		t.Run(name, func(t *testing.T) {
			f := follow(t, "personal: [{type: T, subject: p, "+c.rule+"}]", c.steps)
			for _, line := range c.events {
				words := append(strings.SplitN(line, " ", 4), "")
				e := storedAs(words[0], words[1])
				f.recorded.Apply(&e, "p:5")
				steps := f.today.Unfollowed(&e)
				if string(e.Data) != words[2] || (len(steps) > 0) != (words[3] != "") || !strings.Contains(fmt.Sprint(steps), words[3]) {
					t.Errorf("%s: got %s, unfollowed %v", line, e.Data, steps)
				}
				if again := f.recorded.Apply(&e, "p:5"); again.Changed != nil {
					t.Errorf("%s: a second erasure changes %q", line, again.Changed)
				}
				if _, err := f.registry.Upcast(t.Context(), &e); err != nil {
					t.Errorf("%s: %v", line, err)
				}
			}
		})
	}
}

func TestOutcomeNamesDeclaredPaths(t *testing.T) {
	f := follow(t, `personal: [{type: T, subject: p, replace: {/a: "", /typo: "", /none/x: ""}, metadata: {/ip: ""}, tags: [mail]}]`,
		`{type: T, from: 1, to: 1, renameType: U, rename: {/a: /b}}`)
	e := storedAs("U1", `{"b":"Ada","none":null}`)
	e.Metadata, e.Tags = []byte(`{"ip":"::1"}`), []string{"p:5", "mail:m"}
	elsewhere := e
	elsewhere.Stream = "other-1"
	o := f.recorded.Apply(&e, "p:5")
	got := fmt.Sprintf("%q %v", o.Changed, o.Paths)
	if want := `["/b" "metadata /ip" "tag mail"] [{T /a true} {T /none/x true} {T /typo false} {T metadata /ip true} {T tag mail true}]`; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if f.recorded.Apply(&elsewhere, "p:5").Ruled {
		t.Error("a step of one category was followed in another")
	}
}

func TestOwnItemLeavesOtherSubjects(t *testing.T) {
	p := follow(t, `personal: [{type: T, subject: p, item: /*, replace: {/*: 0}, tags: [p]}]`, stepsOfT("drop: [/x]")).recorded
	e := storedAs("T1", `[5,6]`)
	e.Tags = []string{"p:5", "p:6", "pp:1"}
	if changed, ruled := p.Erase(&e); ruled || changed != nil || !p.ChoosesItems() || !p.OtherSubjects(&e, "p:5") {
		t.Errorf("without a subject: changed %q, ruled %t", changed, ruled)
	}
	p.Apply(&e, "p:5")
	if !slices.Equal(e.Tags, []string{"p:6", "pp:1"}) || p.OtherSubjects(&e, "p:6") {
		t.Errorf("tags %q", e.Tags)
	}
}

func TestStepsThatLoseTheSubjectsTag(t *testing.T) {
	for tags, want := range map[string]string{
		`{type: T, key: p, value: /a}`:                               "T2",
		`{type: T, key: p, value: /b}`:                               "T1",
		`{type: T, key: p, value: /a}, {type: T, key: p, value: /b}`: "",
		`{type: T, key: p, value: stream}`:                           "",
		`{type: T, version: 1, key: p, value: stream}`:               "T2",
	} {
		got := ""
		p := follow(t, "tags: ["+tags+"], personal: [{type: T, subject: p, data: all}]", stepsOfT("rename: {/a: /b}")).today
		if p.Untagged("other-") != nil || !slices.Equal(p.Untagged("s-1"), p.Untagged("")) {
			t.Errorf("%s: the prefix does not select the category", tags)
		}
		for _, u := range p.Untagged("") {
			got += fmt.Sprint(u.Type, u.Schema)
		}
		if got != want {
			t.Errorf("%s: %q, want %q", tags, got, want)
		}
	}
}

// Three fields move at random among a few names. Whichever version the rule is for, each version
// loses the personal field and keeps the others.
func TestFollowingRandomMoves(t *testing.T) {
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		paths := []string{"/a", "/b", "/x/a", "/x/b", "/y/z/a"} // the first is personal, the last two are free
		personal, versions := []string{paths[0]}, []string{`{"a":"secret","b":"kept","x":{"a":"kept"}}`}
		var moves []string
		for range 6 {
			from, to := random.IntN(3), 3+random.IntN(2)
			moves = append(moves, fmt.Sprintf("move: {%s: %s}", paths[from], paths[to]))
			paths[from], paths[to] = paths[to], paths[from]
			e := storedAs("T1", versions[0])
			if _, err := follow(t, "personal: [{type: T, subject: p}]", stepsOfT(moves...)).registry.Upcast(t.Context(), &e); err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			personal, versions = append(personal, paths[0]), append(versions, string(e.Data))
		}
		n := random.IntN(len(versions))
		f := follow(t, fmt.Sprintf(`personal: [{type: T, version: %d, subject: p, replace: {%s: ""}}]`, n+1, personal[n]), stepsOfT(moves...))
		for i, data := range versions {
			e := storedAs(fmt.Sprint("T", i+1), data)
			f.recorded.Apply(&e, "p:5")
			if string(e.Data) != strings.Replace(data, "secret", "", 1) {
				t.Errorf("seed %d, version %d: %s became %s", seed, i+1, data, e.Data)
			}
		}
	}
}
