//go:build integration

package views_test

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
)

const linesView = `
view: lines
category: order
each: ($event.data.lines // [])[]
key: '"\($event.stream)/\($index)"'
replace: $event.data.lines != null
columns: {article: text, qty: integer}`

func TestAListReplacesTheOneBefore(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(linesView)
	feed := &mirror{node: n, name: "lines"}
	const all = "SELECT _key, article, qty FROM lines ORDER BY 1"
	const first = `[["order-1/0","A",1],["order-1/1","A",4],["order-1/2",null,2],["order-1/3",null,3]]`
	placed := n.append("order-1", `Placed {"lines": [{"article": "A", "qty": 1}, {"article": "A", "qty": 4}, {"qty": 2}, {"qty": 3}]}`)
	n.append("order-1", `Paid {}`, `Amended {"lines": null}`)
	n.want(all, first)
	feed.catchUp()

	n.close()
	n.open()
	n.append("order-11", `Placed {"lines": [{"article": "C", "qty": 5}]}`)
	n.append("order-1", `Amended {"lines": [{"qty": 2}, {"article": "A", "qty": 4}]}`)
	n.want(all, `[["order-1/0",null,2],["order-1/1","A",4],["order-11/0","C",5]]`)
	n.want("SELECT count(*) FROM lines_history WHERE _key = 'order-1/1'", `[[1]]`) // the line has not changed
	feed.wantStarts("after a shorter list", "[]")

	n.append("order-1", `Amended {"lines": []}`)
	n.want(all, `[["order-11/0","C",5]]`)
	n.wantAt(placed, all, first)
	feed.wantStarts("after an empty list", "[]")
}

func TestLaterEventsUpdateTheLatestList(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(`
view: lines
category: order
row_security: true
tenant: order-{tenant}-
remember: {Listed: $event.data.lines}
each: $remembered[]
key: '"\($event.stream)/\($item.id)"'
replace: $event.type == "Listed"
on: {Listed: .qty += $item.qty | .place = $index + 1, Paid: .paid = true}
columns: {qty: integer, place: integer, paid: boolean}`)
	n.append("order-acme-1", `Listed {"lines": [{"id": "x", "qty": 1}, {"id": "y", "qty": 2}]}`)
	n.append("order-bolt-1", `Listed {"lines": [{"id": "x", "qty": 9}]}`)
	n.append("order-acme-1", `Listed {"lines": [{"id": "y", "qty": 2}, {"id": "z", "qty": 3}, {"id": "z", "qty": 4}]}`, `Paid {}`)
	n.dialWith("boss")
	got := must(n.dialWith("acme", "read:order-acme-").SQL(t.Context(), firn.SQLQuery{SQL: "SELECT _key, qty, place, paid FROM lines ORDER BY 1", FailOnWarning: true}))
	if rows := rowsText(got.Rows); rows != `[["acme-order-acme-1/y",2,1,true],["acme-order-acme-1/z",7,3,true]]` {
		t.Errorf("the tenant has the rows %s", rows)
	}
}

func TestListsThatFail(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(`{view: v, category: a, each: 'range($event.data.from; $event.data.to) | {n: .}', replace: $event.data.whole,
		key: '"\($event.stream[:4])/\($item.n)"', columns: {n: integer}}`)
	n.append("a-1", `Set {"from": 0, "to": 1000, "whole": true}`, `Set {"from": 1, "to": 1001, "whole": true}`, `Set {"from": 1000, "to": 1001}`)
	n.append("a-100", `Set {"from": 0, "to": 1, "whole": true}`)
	n.wantRest("SELECT count(*), max(n) FROM v", `[[1000,999]]`)
	n.append("a-1", `Set {"from": 0, "to": 0, "whole": true}`)
	n.wantRest("SELECT (SELECT count(*) FROM v), count(*) FROM v_history", `[[0,1000]]`)
	failures := must(n.views.ViewFailures(t.Context(), firn.ViewFailureQuery{View: "v"}))
	for i, reason := range []string{"have 1001 different keys", "have 1001 different keys", "lacks the name of the stream"} {
		if len(failures) != 3 || !strings.Contains(failures[i].Reason, reason) {
			t.Fatalf("the failures are %+v", failures)
		}
	}
}

func TestAListNeedsASeparatorAfterTheStream(t *testing.T) {
	t.Parallel()
	n := start(t)
	_, err := n.store.Define(t.Context(), firn.ViewDefinition, "lines", []byte(strings.Replace(linesView, ")/", ")", 1)), firn.Any)
	wantError(t, err, firn.ErrInvalid, "nothing between the stream and $index")

	n.define(strings.Replace(linesView, `/\($index)`, `\($item.id)`, 1))
	n.append("order-1", `Placed {"lines": [{"id": 10, "qty": 1}]}`)
	n.append("order-11", `Placed {"lines": [{"id": 0, "qty": 1}]}`)
	n.wantRest("SELECT count(*) FROM lines", `[[0]]`)
	failures := must(n.views.ViewFailures(t.Context(), firn.ViewFailureQuery{View: "lines"}))
	if len(failures) != 2 || !strings.Contains(failures[0].Reason, "followed by a separator") {
		t.Errorf("the failures are %+v", failures)
	}
}

func TestPurgeLeavesNoKeyOfAList(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(strings.Replace(linesView, "$index", "$item.article", 1))
	n.append("order-1", `Placed {"lines": [{"article": "zebulon"}]}`, `Placed {"lines": [{"article": "quuxley"}]}`)
	n.want("SELECT _key FROM lines", `[["order-1/quuxley"]]`)
	check(n.erase(firn.EraseRequest{Stream: "order-1", Purge: true}))
	for name, content := range n.viewFiles() {
		if text := string(content); strings.Contains(text, "zebulon") || strings.Contains(text, "quuxley") {
			t.Errorf("%s has an erased key", name)
		}
	}
}

func TestAViewMayBindIndexItself(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define("{view: own, category: a, each: '$event.data | to_entries[]', key: '$item.key as $index | $index', columns: {value: text}}")
	n.append("a-1", `Set ["x", "y"]`)
	n.want("SELECT _key, value FROM own ORDER BY 1", `[["0","x"],["1","y"]]`)
}

func TestErasureBringsBackNoListInSilence(t *testing.T) {
	t.Parallel()
	const earlier, latest = `[["A"]]`, `[["B"]]`
	for _, c := range []struct {
		rule, rows, rowsByType string
		warns                  bool
	}{
		{"Amended, replace: {/lines: null}", earlier, `[]`, true},
		{"Amended, data: all", earlier, `[]`, true},
		{"Amended, replace: {/lines: []}", `[]`, `[]`, false},
		{"Placed, data: all", latest, latest, false}, // there is no earlier list
		{"Paid, replace: {/card: null}", latest, latest, false},
		{"Paid, data: all", latest, latest, true}, // it may have had one
	} {
		t.Run(c.rule, func(t *testing.T) {
			n := start(t)
			typ, _, _ := strings.Cut(c.rule, ",")
			rules := "{upcaster: u, category: order, tags: [{type: " + typ + ", key: customer, value: /customer}], personal: [{subject: customer, type: " + c.rule + "}]}"
			must(n.store.Define(t.Context(), firn.UpcasterDefinition, "u", []byte(rules), firn.Any))
			n.define(linesView)
			byType := map[string]string{
				"typed": `$event.type != "Paid"`,
				"aware": `$event.data.lines != null or ($event.erased and $event.type == "Amended")`,
			}
			for name, replace := range byType {
				n.define(strings.NewReplacer("view: lines", "view: "+name, "$event.data.lines != null", replace).Replace(linesView))
			}
			n.append("order-1", `Placed {"customer": 7, "lines": [{"article": "A"}]}`,
				`Amended {"customer": 7, "lines": [{"article": "B"}]}`, `Paid {"customer": 7, "card": "1"}`)
			n.want("SELECT article FROM lines", latest)
			check(n.erase(firn.EraseRequest{Subject: "customer:7"}))

			n.define(strings.Replace(linesView, "view: lines", "view: rebuilt", 1))
			for _, name := range []string{"lines", "rebuilt"} {
				got := n.ask(firn.SQLQuery{SQL: "SELECT article FROM " + name, AllowIncomplete: true})
				if rowsText(got.Rows) != c.rows || (len(got.Warnings) > 0) != c.warns {
					t.Errorf("%s has %s, with the warnings %v", name, rowsText(got.Rows), got.Warnings)
				}
			}
			for name := range byType {
				n.want("SELECT article FROM "+name, c.rowsByType)
				n.wantWarnings("SELECT article FROM " + name)
			}
		})
	}
}

func TestAnUpcasterHidesNoErasedList(t *testing.T) {
	t.Parallel()
	n := start(t)
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "u", []byte(`
upcaster: u
category: order
steps: [{type: Amended, from: 1, to: 2, jq: '.currency = "EUR"'}]
tags: [{type: Amended, version: 1, key: customer, value: /customer}]
personal: [{type: Amended, subject: customer, data: all}]`), firn.Any))
	n.define(linesView)
	n.append("order-1", `Placed {"lines": [{"article": "A"}]}`, `Amended {"customer": 7, "lines": [{"article": "B"}]}`)
	n.want("SELECT article FROM lines", `[["B"]]`)
	check(n.erase(firn.EraseRequest{Subject: "customer:7"}))
	n.refuses("SELECT article FROM lines", firn.ErrProgram, "incomplete")
}

func TestErasureBringsBackNoRememberedListInSilence(t *testing.T) {
	t.Parallel()
	const byData, byType = "$event.data.lines != null", `$event.type != "Paid"`
	for _, c := range []struct {
		remember, replace, erase, article, rows string
		warns                                   bool
	}{
		{"merge", byData, "data: all", "B", `[["A"]]`, true},
		{"merge", byType, "data: all", "B", `[["A"]]`, true},
		{".lines = ($event.data.lines // .lines)", byType, "replace: {/lines: null}", "B", `[["A"]]`, true},
		{".lines = ($event.data.lines // [])", byType, "data: all", "B", `[]`, false},
		{"merge", byData, "replace: {/name: x}", "B", `[["B"]]`, false},
		{"merge", byType, "replace: {/name: x}", "A", `[["A"]]`, false}, // its own list is the same
		{`.lines[].article = "C"`, byType, "data: all", "B", `[["C"]]`, false},
		{".paid = 1", byData, "data: all", "B", `[["A"]]`, false},
		{".note = $event.data.note", byType, "replace: {/name: x}", "B", `[["A"]]`, false},
	} {
		t.Run(c.remember+" "+c.replace+" "+c.erase, func(t *testing.T) {
			n := start(t)
			rules := "{upcaster: u, category: order, tags: [{type: Amended, key: customer, value: /customer}], personal: [{subject: customer, type: Amended, " + c.erase + "}]}"
			must(n.store.Define(t.Context(), firn.UpcasterDefinition, "u", []byte(rules), firn.Any))
			view := strings.NewReplacer("($event.data.lines // [])[]", "$remembered.lines[]", byData, c.replace).Replace(linesView) +
				"\nremember: {Placed: merge, Amended: '" + c.remember + "'}"
			n.define(view)
			n.append("order-1", `Placed {"lines": [{"article": "A"}]}`,
				`Amended {"customer": 7, "name": "Ann", "lines": [{"article": "`+c.article+`"}]}`, `Paid {}`)
			n.wantWarnings("SELECT article FROM lines")
			check(n.erase(firn.EraseRequest{Subject: "customer:7"}))

			n.define(strings.Replace(view, "view: lines", "view: rebuilt", 1))
			for _, name := range []string{"lines", "rebuilt"} {
				got := n.ask(firn.SQLQuery{SQL: "SELECT article FROM " + name, AllowIncomplete: true})
				if rowsText(got.Rows) != c.rows || (len(got.Warnings) > 0) != c.warns {
					t.Errorf("%s has %s, with the warnings %v", name, rowsText(got.Rows), got.Warnings)
				}
			}
		})
	}
}
