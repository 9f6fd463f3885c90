//go:build integration

package views_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

// wantOrFails runs statements that have some rows, or fail with the text after "!".
func wantOrFails(t *testing.T, db firn.Views, at firn.Point, cases [][2]string) {
	t.Helper()
	for _, c := range cases {
		got, err := db.SQL(t.Context(), firn.SQLQuery{SQL: c[0], At: at})
		if text, fails := strings.CutPrefix(c[1], "!"); fails {
			if !errors.Is(err, firn.ErrProgram) || !strings.Contains(err.Error(), text) {
				t.Errorf("%s\n got %v, %v\nwant an error with %q", c[0], got.Rows, err, text)
			}
		} else if err != nil || rowsText(got.Rows) != c[1] || got.Warnings != nil {
			t.Errorf("%s\n got %v, %v, %v\nwant %s", c[0], got.Rows, got.Warnings, err, c[1])
		}
	}
}

func TestFailedRowFailsWhatItCouldChange(t *testing.T) {
	t.Parallel()
	const bills = "view: bills\ncategory: bill\nindexes: [total, name, day]\nsearch: name\ncolumns: {total: integer, day: text, name: text, due: "
	n := start(t)
	n.define(bills + "time}")
	n.define("view: notes\ncategory: note\ncolumns: {bill: text, author: text}")
	n.append("note-1", `Noted {"bill": "bill-a1", "author": "ann"}`)
	n.append("note-2", `Noted {"bill": "bill-b2", "author": "bob"}`)
	n.append("bill-a1", `Issued {"total": 100, "name": "one"}`, `Changed {"total": 101}`)
	n.append("bill-c3", `Issued {"total": 9, "name": "three"}`)
	before := n.append("bill-b2", `Issued {"total": 900, "name": "two"}`)
	n.append("bill-b2", `Moved {"due": "31.01.2026"}`)
	after := n.append("bill-c3", `Changed {"total": 10}`)

	const fails = "!bill-b2/1 @9 Moved"
	cases := [][2]string{
		{"SELECT sum(total) FROM bills", fails},
		{"SELECT count(*) FROM bills", "!31.01.2026"},
		{"SELECT total FROM bills WHERE _key = 'bill-b2'", fails},
		{"SELECT total FROM bills WHERE _key IN ('bill-a1', 'bill-b2')", fails},
		{"SELECT _key FROM bills WHERE name = 'one'", fails},
		{"SELECT _key FROM bills WHERE _key = 'bill-a1' OR total = 9", fails},
		{"SELECT _key FROM bills WHERE matches(name, 'one')", fails},
		{"SELECT _key FROM bills ORDER BY total DESC LIMIT 1", fails},
		{"SELECT _key FROM bills ORDER BY _key LIMIT 2", fails},
		{"SELECT _key FROM bills WHERE _key >= 'bill-b2' ORDER BY _key DESC LIMIT 2", fails},
		{"SELECT _key FROM bills WHERE _key = 'BILL-B2' COLLATE NOCASE", fails},
		{"SELECT author FROM notes WHERE bill NOT IN (SELECT _key FROM bills)", fails},
		{"SELECT author FROM notes n WHERE NOT EXISTS (SELECT 1 FROM bills WHERE _key = n.bill)", fails},
		{"SELECT b.total FROM notes n LEFT JOIN bills b ON b._key = n.bill", fails},
		{"SELECT count(*) FROM bills_history WHERE _until IS NOT NULL", fails},
		{"SELECT count(*) FROM bills_history WHERE _key = 'bill-b2'", fails},

		{"SELECT total FROM bills WHERE _key = 'bill-a1'", "[[101]]"},
		{"SELECT total FROM bills WHERE _key = 'bill-none'", "[]"},
		{"SELECT sum(total) FROM bills WHERE total > 0 AND _key IN ('bill-a1', 'bill-c3')", "[[111]]"},
		{"SELECT sum(total) FROM bills WHERE _key <> 'bill-b2'", "[[111]]"},
		{"SELECT sum(total) FROM bills WHERE total > 0 AND _key LIKE 'bill-a%'", "[[101]]"},
		{"SELECT sum(total) FROM bills WHERE _key GLOB '*3'", "[[10]]"},
		{"SELECT _key FROM bills WHERE _key > 'bill-b2' ORDER BY _key LIMIT 5", `[["bill-c3"]]`},
		{"SELECT count(*) FROM bills_history WHERE _key = 'bill-a1'", "[[2]]"},
		{"SELECT count(*) FROM bills WHERE _key = 'bill-none' OR _key = 'bill-a1' AND day < datetime('2026-03-01')", "[[0]]"},
		{"SELECT author FROM notes ORDER BY 1", `[["ann"],["bob"]]`},
	}
	db := n.dial()
	wantOrFails(t, db, firn.Point{}, append(cases,
		[2]string{"SELECT _key FROM bills ORDER BY _key LIMIT 1", `[["bill-a1"]]`},
		[2]string{"SELECT _key FROM bills ORDER BY _key DESC LIMIT 1", `[["bill-c3"]]`},
		[2]string{"SELECT sum(b.total) FROM bills b JOIN notes n ON b._key = n.bill WHERE author = 'ann'", "[[101]]"},
	))
	n.append("bill-a1", `Changed {"total": 1}`)
	wantOrFails(t, db, firn.PositionPoint(after), cases)
	n.wantAt(before, "SELECT sum(total) FROM bills", "[[1010]]")

	rest := n.ask(firn.SQLQuery{SQL: "SELECT sum(total) FROM bills", AllowIncomplete: true})
	if rowsText(rest.Rows) != "[[11]]" || len(rest.Warnings) != 1 || rest.Warnings[0].Kind != firn.WarnIncomplete {
		t.Errorf("the rest is %v, with %v", rest.Rows, rest.Warnings)
	}
	n.define(bills + "text}")
	n.want("SELECT sum(total) FROM bills", "[[911]]")
}

func TestIncompleteViewAnswersOtherTenants(t *testing.T) {
	t.Parallel()
	s := startShared(t)
	for _, tenant := range []string{"acme", "bolt", "cord", "dune"} {
		s.append("a-"+tenant+"-1", `Added {"n": 1, "owners": ["ann", "bob"]}`)
	}
	s.append("a-bolt-1", `Broken {"name": "x", "owners": ["ann"]}`)
	s.append("a-cord-1", `Added {"n": 1, "owners": [null]}`)
	s.append("a-dune-1", `Added {"n": 1, "owners": "none"}`)
	const total = "SELECT sum(total) FROM owners"
	for tenant, want := range map[string]string{"acme": "[[2]]", "bolt": `!row "bolt-ann" has failed`, "cord": "!a-cord-1/1", "dune": "!the event a-dune-1/1"} {
		own := s.dialWith(tenant, "read:a-"+tenant+"-", "read:b-"+tenant+"-")
		lookup := [2]string{total + " WHERE _key = '" + tenant + "-bob'", "[[1]]"}
		wantOrFails(t, own, firn.Point{}, [][2]string{{total, want}, lookup})
		wantOrFails(t, s.admin, firn.Point{}, [][2]string{{total + " WHERE _tenant = '" + tenant + "'", want}, lookup, {total, "!owners is incomplete"}})
	}
}

func TestLookupFailsForAnEventThatPointsToItsKey(t *testing.T) {
	t.Parallel()
	n := start(t)
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "cents", []byte(`{upcaster: cents, category: pay, steps: [{type: Paid, from: 1, to: 2, jq: .n |= tonumber}]}`), firn.Any))
	const sum = ", initial: {n: 0}, columns: {n: integer}, on: {Paid: .n += 1}}"
	n.define(`{view: upcast, category: pay, key: '"to \($event.data.to)"'` + sum)
	n.define(`{view: places, category: pay, key: $event.position` + sum)
	n.define(`{view: recalled, category: pay, remember: {Paid: . // $event.data.to}, key: $remembered | ascii_upcase` + sum)
	n.define(`{view: moves, category: move, each: '{who: $event.data.to, n: -$event.data.n}', key: $item.who` + sum)
	n.define(`{view: lines, category: order, each: '$event.data[]', replace: $event.type == "Paid", key: '"\($event.stream)/\($item)"'` + sum)
	n.define(`{view: items, category: order, each: '$event.data[]', key: '"\($event.stream)/\($item)"'` + sum)
	n.define(`{view: upper, category: move, each: '{who: $event.data.to, n: -$event.data.n}', key: $item.who // "" | upper` + sum)
	n.define(`{view: named, category: move, each: '{who: $event.data.to, n: -$event.data.n}', key: '"of \($item.who) in \($event.type)"'` + sum)
	n.define(`{view: direct, category: move, each: -$event.data.n, key: '"of \($event.data.to)"'` + sum)
	first := n.append("pay-1", `Paid {"to": "ann", "n": "1"}`, `Paid {"to": "ann", "n": "9,00"}`) - 1
	n.append("pay-2", `Paid {"to": "bob", "n": "1"}`)
	n.append("move-1", `Paid {"to": "ann", "n": 1}`, `Paid {"to": "ann", "n": "9"}`, `Paid {"to": "bob", "n": 1}`)
	n.append("order-1", `Paid [1]`, `Paid 2`)
	n.append("order-11", `Paid [1]`)
	wantOrFails(t, n.views, firn.Point{}, [][2]string{
		{"SELECT n FROM upcast WHERE _key = 'to ann'", "!pay-1/1"}, {"SELECT n FROM upcast WHERE _key = 'to bob'", "[[1]]"},
		{"SELECT n FROM recalled WHERE _key = 'ANN'", "!pay-1/1"}, {"SELECT n FROM recalled WHERE _key = 'BOB'", "[[1]]"},
		{"SELECT n FROM moves WHERE _key = 'ann'", "!move-1/1"}, {"SELECT n FROM moves WHERE _key = 'bob'", "[[1]]"},
		{"SELECT n FROM lines WHERE _key = 'order-1/1'", "!order-1/1"}, {"SELECT n FROM lines WHERE _key = 'order-11/1'", "[[1]]"},
		{"SELECT n FROM items WHERE _key = 'order-1/2'", "!order-1/1"}, {"SELECT n FROM items WHERE _key = 'order-11/1'", "[[1]]"},
		{"SELECT n FROM upper WHERE _key = 'ANN'", "!move-1/1"}, {"SELECT n FROM upper WHERE _key = 'BOB'", "[[1]]"},
		{"SELECT n FROM named WHERE _key = 'of ann in Paid'", "!move-1/1"}, {"SELECT n FROM named WHERE _key = 'of bob in Paid'", "[[1]]"},
		{"SELECT n FROM direct WHERE _key = 'of ann'", "!move-1/1"}, {"SELECT n FROM direct WHERE _key = 'of bob'", "[[1]]"},
		{fmt.Sprint("SELECT n FROM places WHERE _key = ", uint64(first+1)), "!pay-1/1"},
		{fmt.Sprintf("SELECT n FROM places WHERE _key IN (%d, 0)", first), "[[1]]"},
	})
	n.append("move-2", slices.Repeat([]string{`Paid {"n": "9"}`}, 256)...)
	n.refuses("SELECT n FROM moves WHERE _key = 'bob'", firn.ErrProgram)
}

func TestErasureAndExpiryFailNoTotals(t *testing.T) {
	t.Parallel()
	n := start(t)
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "people", []byte(`{upcaster: people,
tags: [{type: Lent, key: person, value: /person}], personal: [{type: Lent, subject: person, replace: {/member: null}}]}`), firn.Any))
	n.define(`{view: direct, category: loan, key: $event.data.member, initial: {out: 0}, on: {Lent: .out += 1}, columns: {out: integer}}`)
	n.define("view: recalled\npartial: accept\nremember: {Lent: $event.data.member}\nkey: $remembered" + booksOut)
	n.append("loan-1", `Lent {"member": "ann", "person": 1}`, "Returned {}")
	n.append("loan-2", `Lent {"member": "bob", "person": 2}`, "Returned {}")
	n.append("loan-3", `Lent {"member": "cy", "person": 3}`)
	check(n.erase(firn.EraseRequest{Subject: "person:1"}))
	n.want("SELECT count(*) FROM direct", "[[2]]")
	n.change("loan-2", firn.Truncate{Before: 1})
	for _, stream := range []string{"loan-1", "loan-2"} {
		n.want("SELECT _key, out FROM recalled", `[["cy",1]]`)
		n.append(stream, "Returned {}")
	}
	n.want("SELECT _key, out FROM recalled", `[["cy",1]]`)
	n.append("loan-4", "Returned {}")
	n.refuses("SELECT _key, out FROM recalled", firn.ErrProgram, "loan-4/0")
}
