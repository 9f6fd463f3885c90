package namecheck

import (
	"encoding/json"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// declare takes lines such as "Paid 2 {properties: …}". A type that begins with / is for all categories.
func declare(t *testing.T, lines string, upcasters ...*upcaster.Definition) Declared {
	t.Helper()
	registry, err := upcaster.NewRegistry(upcasters...)
	if err != nil {
		t.Fatal(err)
	}
	d := Declared{Schemas: NewSchemas(registry)}
	for line := range strings.Lines(strings.TrimSpace(lines)) {
		words := strings.SplitN(strings.ReplaceAll(line, "closed", "additionalProperties: false"), " ", 3)
		var schema any
		if err := yaml.Unmarshal([]byte(words[2]), &schema); err != nil {
			t.Fatal(err)
		}
		text, _ := json.Marshal(schema)
		version, _ := strconv.ParseUint(words[1], 10, 32)
		category := "order"
		if words[0][0] == '/' {
			category = ""
		}
		d.Schemas.Add(category, strings.TrimPrefix(words[0], "/"), uint32(version), text)
	}
	return d
}

func parseUpcaster(t *testing.T, text string) *upcaster.Definition {
	t.Helper()
	u, err := upcaster.Parse([]byte("upcaster: u\ncategory: order\n"+text), firn.BinaryNumbers)
	if err != nil {
		t.Fatal(err)
	}
	return u
}

func lacked(scope Scope, events []firn.Event, expressions ...*Expression) string {
	c := NewChecker(expressions...)
	for i := range events {
		c.Watch(&events[i])
	}
	scope.Categories = []string{"order"}
	var words []string
	for _, s := range c.Slips(scope) {
		if s.OfSchema {
			words = append(words, s.Word)
		}
	}
	return strings.Join(words, " ")
}

func lackedInFold(t *testing.T, scope Scope, text string, events ...firn.Event) string {
	t.Helper()
	fold := parseFold(t, "fold: order\ncategory: order\n"+text)
	scope.Folds = []*snapshot.Declared{fold}
	return lacked(scope, events, append(RulesOf("the rule", fold), ConstraintsOf(fold)...)...)
}

const orderSchemas = `
Placed 1 {closed, properties: {total: true, kind: {enum: [web, shop]}, lines: {type: array, items: {closed, properties: {price: true}}}, any: true}}
Paid 1 {closed, properties: {amount: true, by: {type: object, additionalProperties: {closed, properties: {n: true}}}}}
Open 1 {properties: {id: true}, required: [id]}
Either 1 {oneOf: [{closed, properties: {a: true}}, {$ref: "#/$defs/b"}], $defs: {b: {closed, properties: {b: true, next: {$ref: "#/$defs/b"}}}}}
Both 1 {allOf: [{properties: {a: true}}, {properties: {b: true}}], unevaluatedProperties: false}
Pattern 1 {closed, properties: {a: true}, patternProperties: {"^x": true}}
Bare 1 {type: object}
Retired 1 false
Twice 1 {closed, properties: {a: true}}
Twice 2 {closed, properties: {b: true}}
Old 1 {closed, properties: {cust: true, note: true}}
New 2 {closed, properties: {customer: true}}
Halfway 1 {closed, properties: {a: true}}
/Global 1 {closed, properties: {g: true}}
`

const orderSteps = `steps: [{type: Old, from: 1, to: 2, renameType: New, rename: {/cust: /customer}}, {type: Halfway, from: 1, to: 2}]`

func TestSchemasCheckRules(t *testing.T) {
	scope := Scope{Declared: declare(t, orderSchemas, parseUpcaster(t, orderSteps))}
	for text, want := range map[string]string{
		`on: {Placed: '.a = $event.data.amount'}`:                               "$event.data.amount",
		`on: {Placed: '$event.data | {total, net}'}`:                            "$event.data.net",
		`on: {Placed: '$event.data as $d | .a = ($d.lines | map(.cost))'}`:      "$event.data.lines[].cost",
		`on: {Placed: '.a = ($event.data.kind | IN("web", "phone"))'}`:          `"phone"`,
		`on: {Placed: '.a = $event.data.kind.name'}`:                            "$event.data.kind.name",
		`on: {Placed: '.a = [$event.data | .any.x, .lines[0].price, .total]'}`:  "",
		`on: {Placed: '.a = ($event.data.kind | index("e"), startswith("w"))'}`: "",
		`on: {Paid: '.a = [$event.data.by | .ann.n, .[].m]'}`:                   "$event.data.by[].m",
		`on: {Open: '.a = $event.data.other'}`:                                  "$event.data.other",
		`on: {Either: '$event.data | {a, b, c, d: .next.next.b}'}`:              "$event.data.c",
		`on: {Both: '$event.data | {a, b, c}'}`:                                 "$event.data.c",
		`on: {Twice: '$event.data | {a, b, c}'}`:                                "$event.data.c",
		`on: {New: '$event.data | {cust, customer, note}'}`:                     "$event.data.cust",
		`on: {Old: '$event.data | {cust, customer}'}`:                           "$event.data.cust",
		`on: {Global: '$event.data | {g, h}'}`:                                  "$event.data.h",
		`on: {Bare: '$event.data | {z}', Retired: '$event.data | {z}'}`:         "",
		`on: {Halfway: '$event.data | {z}', Other: '$event.data | {z}'}`:        "",
	} {
		if got := lackedInFold(t, scope, text); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestSchemasCheckConstraintsAndStates(t *testing.T) {
	scope := Scope{Declared: declare(t, strings.Join(strings.Split(orderSchemas, "\n")[:3], "\n"))}
	for text, want := range map[string]string{
		`constraints: {c: '$event.data.amount != 0'}`:                                    "",
		`constraints: {c: '$event.data.net != 0'}`:                                       "$event.data.net",
		`constraints: {c: '$event.type != "Placed" or $event.data.amount != 0'}`:         "$event.data.amount",
		`constraints: {c: 'if $event.type == "Paid" then $event.data.total else 1 end'}`: "$event.data.total",
		`constraints: {c: '$event.type != "Later" or $event.data.net != 0'}`:             "",
		`constraints: {c: '.total > 0 and .paid.amount > 0 and .n > .limit'}`:            "",
		`constraints: {c: '.paid.sum > 0 and $before.net > 0'}`:                          ".paid.sum $before.net",
		`constraints: {c: '.kind | IN("none", "web", "phone")'}`:                         `"phone"`,
		`unique: {mail: .mail}`:                          ".mail",
		"permanent: true\nconserved: {money: .sum // 0}": ".sum",
	} {
		text = "initial: {limit: 5, kind: none, mail: null}\non: {Placed: merge, Paid: '.paid = $event.data | .n += 1'}\n" + text
		if got := lackedInFold(t, scope, text); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestEventsAndEarlierSchemas(t *testing.T) {
	const (
		withAmount, withTotal = "Paid 1 {closed, properties: {amount: true}}", "Paid 1 {closed, properties: {total: true}}"
		reads, noted          = "$event.data.amount", "$event.data.amount"
	)
	for name, c := range map[string]struct {
		before, now, rule string
		version           uint32
		want              string
	}{
		"events from before the schema":   {withTotal, withTotal, reads, 1, ""},
		"the change takes the field away": {withAmount, withTotal, reads, 1, noted},
		"a first schema refuses it":       {"", withTotal, reads, 1, noted},
		"an alternative for old events":   {withAmount, withTotal, "($event.data.total // $event.data.amount)", 1, ""},
		"a version without a schema":      {"", withTotal, reads, 2, ""},
		"an open schema lists a part":     {"", "Paid 1 {properties: {id: true}, required: [id]}", reads, 1, ""},
		"an open schema requires another": {"", "Paid 1 {properties: {total: true}, required: [total]}", reads, 1, noted},
	} {
		scope := Scope{Declared: declare(t, c.now), Before: declare(t, c.before).Schemas}
		e := firn.Event{Type: "Paid", Schema: c.version, Data: []byte(`{"id":1,"amount":5}`)}
		if got := lackedInFold(t, scope, "on: {Paid: '.a = "+c.rule+"'}", e); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestSchemasCheckUpcasters(t *testing.T) {
	const step = "steps: [{type: Twice, from: 1, to: 2, "
	for text, want := range map[string]string{
		step + "rename: {/a: /b}, convert: {/b: number}}]":                                                       "",
		step + "rename: {/x: /y}, drop: [/z], default: {/w: 1}}]":                                                "/x /z /y /w",
		step + "move: {/a: /t}, jq: '{b: (.t + .u)}'}]":                                                          ".u",
		"steps: [{type: Placed, from: 1, to: 2, move: {/lines/0/price: /first}}]":                                "",
		"tags: [{type: Twice, key: k, value: /b}, {type: Paid, key: k, value: stream}]":                          "",
		"tags: [{type: Twice, version: 1, key: k, value: /b}]":                                                   "/b",
		"personal: [{type: Placed, subject: k, item: /lines/*/id, replace: {/lines/*/price: 0, /lines/*/x: 0}}]": "/lines/*/x /lines/*/id",
	} {
		u := parseUpcaster(t, text)
		if got := lacked(Scope{Declared: declare(t, orderSchemas, u)}, nil, PathsOf(u)...); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestMisfits(t *testing.T) {
	d := declare(t, orderSchemas+"* 1 false", parseUpcaster(t, orderSteps))
	for event, want := range map[string]string{
		`Placed {"kind":"web","any":{"x":1}}`: "",
		`Placed {"lines":[{"pirce":1}]}`:      "it has /lines/*/pirce, which its schema lacks; did you mean /lines/*/price?",
		`Placed {"kind":"phone"}`:             `it has "phone" at /kind, which its schema lacks; use one of shop, web, or add it to the schema`,
		`Placed {"lines":{"price":1}}`:        "it has /lines/price, which its schema lacks; correct it, or add it to the schema",
		`Open {"other":1}`:                    "",
		`Open {"ID":1}`:                       "it has /ID, which its schema lacks; did you mean /id?",
		`Plcaed {}`:                           `version 1 has no schema, and the category requires one; did you mean "Placed"?`,
	} {
		typ, data, _ := strings.Cut(event, " ")
		if got := strings.Join(d.Schemas.Misfits(&firn.Event{Stream: "order-1", Type: typ, Data: []byte(data)}), "\n"); got != want {
			t.Errorf("%s: got %q, want %q", event, got, want)
		}
	}
}

func TestDeclaredFieldsThatNothingSets(t *testing.T) {
	const (
		unset  = "the schema under state declares .total, and no rule sets it; correct the name, or add a rule that sets it"
		lacked = "the schema under state declares .total, which the schema of Placed lacks; use .price, or add it to the schema"
	)
	scope := Scope{Declared: declare(t, "Placed 1 {closed, properties: {price: true}}"), Categories: []string{"order"}}
	for text, want := range map[string]string{
		`on: {Placed: merge}`:                           lacked,
		`on: {Placed: '. + $event.data'}`:               lacked,
		`on: {Placed: '.price = $event.data.price'}`:    unset,
		`on: {Placed: '{price: $event.data.price}'}`:    unset,
		`on: {Placed: '.totl = $event.data.price'}`:     "the schema under state declares .total, and no rule sets it; the state has .totl, so correct one of the two names",
		`on: {Placed: '.total += $event.data.price'}`:   "",
		`on: {Placed: '.[$event.type] = 1'}`:            "",
		`on: {Placed: 'setpath(["total"]; 1)'}`:         "",
		`on: {Placed: merge, Other: merge}`:             "",
		"initial: {total: 0}\non: {Placed: merge}":      "",
		"initial: {total: null}\non: {Placed: .n += 1}": "",
	} {
		fold := parseFold(t, "fold: order\ncategory: order\nstate: {type: [object, 'null'], properties: {total: true}}\n"+text)
		var got string
		for _, slip := range NewChecker(StateFieldsOf(fold)...).Slips(scope) {
			got += slip.Text
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
