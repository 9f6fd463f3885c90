//go:build integration

package views_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
)

func TestFaultyDefinitions(t *testing.T) {
	t.Parallel()
	const head = "view: v\ncategory: c\n"
	for source, want := range map[string]string{
		"view: v":                                          "category is missing",
		head + "colums: {a: text}":                         `unknown key "colums"`,
		head + "columns: {}":                               "has 0 columns",
		head + "columns: [a, b]":                           "columns must be a mapping",
		head + "columns: {a: string}":                      `unknown type "string"`,
		head + "columns: {a: text, A: text}":               "the same name in SQL",
		head + "columns: {a: decimal(18)}":                 "one number from 0 to 9",
		head + "columns: {_a: text}":                       "begins with '_'",
		head + "columns: {a: text}\nindexes: [[a, b]]":     `an index refers to "b"`,
		head + "columns: {a: text}\nhistory: no":           "it must be true, false, or a duration of",
		head + "columns: {a: text}\nkey: .data.a":          "does not use the event",
		head + "columns: {a: text}\nkey: $event.data.(":    "line 4",
		head + "columns: {a: text}\nprefix: d-1":           "any of the view's categories",
		head + "columns: {a: text}\nfold: f\non: {A: .}":   "one or the other",
		head + "columns: {a: text}\non: {A: now}":          "the rule for A",
		"view: my-view\ncategory: c\ncolumns: {a: text}":   "not a valid view name",
		"view: events\ncategory: c\ncolumns: {a: text}":    "is reserved",
		"view: v_history\ncategory: c\ncolumns: {a: text}": "is reserved",
		"view: v\ncategory: []\ncolumns: {a: text}":        "has 0 items",
		"view: v\ncategory: $audit\ncolumns: {a: text}":    "is reserved for system",
	} {
		_, err := definition.Parse([]byte(source), false)
		wantError(t, err, firn.ErrInvalid, want)
	}
}

func TestPrefixesNarrowTheirCategories(t *testing.T) {
	t.Parallel()
	d := must(definition.Parse([]byte("view: v\ncategory: [b, a]\nprefix: [a-x-1, a-x, a-y]\ncolumns: {a: text}"), false))
	if got := strings.Join(d.Follows, " "); got != "a-x a-y b-" {
		t.Errorf("it follows %s", got)
	}
}

// Both kinds of state give the same columns, and names stay text in SQL.
func TestColumnTypes(t *testing.T) {
	t.Parallel()
	n := start(t)
	const columns = `
category: c
columns: {t: text, i: integer, r: real, d: decimal, e: decimal(4), b: boolean, w: time, j: json, 'x"#); --': text}`
	n.define("view: merged" + columns)
	n.define("view: computed\non: {'*': . + $event.data}" + columns)
	n.append("c-1", `A {"t": "\u00e9", "i": 9007199254740993, "r": 1.5, "d": 100.10, "e": "-0.5", "b": true, "w": "2026-03-01 12:00:00.5", "j": {"a":[1.0]}, "x\"#); --": "y"}`)
	n.append("c-2", `A {"i": 3.0, "j": "text"}`)
	wrong := []string{`{"t": 1}`, `{"i": 1.5}`, `{"i": 1e19}`, `{"r": "1"}`, `{"d": 1e101}`, `{"d": "NaN"}`, `{"b": 1}`, `{"w": "03/01/2026"}`, `[1]`,
		`{"t": "` + strings.Repeat("x", 300_000) + `"}`}
	for i, data := range wrong {
		n.append(fmt.Sprint("c-wrong", i), "A "+data)
	}
	for _, view := range []string{"merged", "computed"} {
		n.wantRest(`SELECT t, i, r, d, e, b, w, j, "x""#); --" FROM `+view+" ORDER BY _key",
			`[["é",9007199254740993,1.5,100.10,-0.5000,true,"2026-03-01T12:00:00.5Z",{"a":[1.0]},"y"],[null,3,null,null,null,null,null,"text",null]]`)
		if failed := n.view(view).Failed; failed != uint64(len(wrong)) {
			t.Errorf("%s has %d failed rows, not %d", view, failed, len(wrong))
		}
	}
}

func TestCheckChangesNothing(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("loan-1", lent("ann"), "Noted")
	n.append("loan-2", lent("a longer name"))
	n.append("loan-3", `Lent {"member": 3}`)
	found := must(n.views.CheckView(t.Context(), []byte(loans)))
	if !found.Complete || found.Events != 4 || found.Rows != 2 || found.Failed != 1 || found.LargestKey != "loan-2" || found.Failures[0].Stream != "loan-3" {
		t.Errorf("found %+v", found)
	}
	if len(found.Warnings) != 0 {
		t.Errorf("the warnings are %q", found.Warnings)
	}
	n.refuses("SELECT * FROM loans", firn.ErrNotFound)
}

func TestSuggestionMergesAsStateDoes(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("task-1", `Opened {"owner": "a", "fee": "NA", "n": 5, "place": {"city": "x", "zip": "1"}}`,
		`Changed {"fee": "1.50", "n": "7", "place": {"zip": "2"}}`, `Released {"owner": null, "fee": null}`, "Seen")
	n.define(string(must(n.views.SuggestView(t.Context(), "task"))))
	n.want("SELECT owner, fee, n, place FROM tasks", `[[null,null,7,{"city":"x","zip":"2"}]]`)
}

func TestTimesInAZone(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("task-1", `Set {"due": "01.07.2026 12:00"}`)
	n.append("task-2", `Set {"due": "2026-07-01T12:00:00Z"}`)
	n.append("task-3", `Set {"due": "30.02.2026 12:00"}`)
	source := func(typ string) string { return `{view: tasks, category: task, columns: {due: "` + typ + `"}}` }
	for zone, want := range map[string]string{"Europe/Berlin": "10:00:00", "-03:30": "15:30:00"} {
		n.define(source("time(" + zone + ", %d.%m.%Y %H:%M)"))
		n.wantRest("SELECT time(due) FROM tasks ORDER BY _key", `[["`+want+`"],["12:00:00"]]`)
	}
	for typ, want := range map[string]string{"time(Local)": "unknown time zone", "time(Berlin)": "unknown time zone", "time(UTC, %d)": "is not a valid time format"} {
		_, err := definition.Parse([]byte(source(typ)), false)
		wantError(t, err, firn.ErrInvalid, want)
	}
}

func TestSuggestionsWork(t *testing.T) {
	t.Parallel()
	n := start(t)
	_, err := n.views.SuggestView(t.Context(), "order")
	wantError(t, err, firn.ErrNotFound, "has no events")

	n.append("order-1", `OrderPlaced {"total": 100.10, "rate": 1, "due": "2026-04-01", "on": true, "org:unit": "x", "Total": 1, "_id": 1, "last_type": 7}`, "OrderPaid")
	n.append("order-2", `OrderPlaced {"total": 5, "rate": 0.123456789, "due": "never", "on": [1]}`, `Geprüft:#1 [1]`, `注文 {}`, `* {}`)
	n.define(string(must(n.views.SuggestView(t.Context(), "order"))))
	var columns []string
	for _, c := range n.view("orders").Columns {
		columns = append(columns, c.Name+" "+string(c.Type))
	}
	const want = "due text, on json, rate real, total decimal, total_2 decimal, id integer, last_type integer, org:unit text, last_type_2 text, order_placed_at time, order_paid_at time, gepruft_1_at time, event_at time"
	if got := strings.Join(columns, ", "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	n.want("SELECT total, last_type_2, order_paid_at IS NULL FROM orders ORDER BY _key", `[[100.10,"OrderPaid",0],[5.00,"*",1]]`)
	n.refuses("SELECT group FROM orders", firn.ErrInvalid, "column 8", `write "group"`)
}
