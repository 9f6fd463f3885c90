//go:build integration

package views_test

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
)

const booksOutView = `
view: books_out
category: loan
remember: {Lent: merge}
key: $remembered.member
initial: {books: 0, deposits: 0}
on:
  Lent: .books += 1 | .deposits += $remembered.deposit
  Returned: .books -= 1 | .deposits -= $remembered.deposit
columns: {books: integer, deposits: decimal}`

func TestKeyOfAnEarlierEvent(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(booksOutView)
	n.append("loan-1", `Lent {"member": "ann", "deposit": 2.5}`)
	n.append("loan-2", `Lent {"member": "ann", "deposit": 4}`)
	const all = "SELECT _key, books, deposits FROM books_out ORDER BY 1"
	n.want(all, `[["ann",2,6.50]]`)
	n.close()
	n.open()
	n.append("loan-1", `Returned`, `Lent {"member": "bob", "deposit": 1}`, `Returned`)
	n.want(all, `[["ann",1,4.00],["bob",0,0.00]]`)

	// The first Returned has lost its member, and the answer says so.
	n.change("loan-1", firn.Truncate{Before: 1})
	n.want(all, `[["ann",1,4.00],["bob",0,0.00]]`)
	if v := n.view("books_out"); v.Keyless != 0 || v.FirstTruncated != "loan-1" {
		t.Errorf("the view is %+v", v)
	}
}

func TestErasureReachesTheEventsThatRemember(t *testing.T) {
	t.Parallel()
	n := start(t)
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "people", []byte(`
upcaster: people
category: loan
tags: [{type: Lent, key: person, value: /person}]
personal: [{type: Lent, subject: person, replace: {/member: gone, /deposit: none}}]`), firn.Any))
	n.define(strings.Replace(strings.ReplaceAll(booksOutView, "$remembered.deposit", "1"), "key: $remembered.member", "each: $remembered\nkey: $item.member\nsearch: _key", 1))
	n.append("loan-1", `Lent {"person": 1, "member": "Zebulon Quux", "deposit": 1}`, `Returned`)
	n.want("SELECT books FROM books_out WHERE matches(_key, 'zebu')", `[[0]]`)

	// A check sees what the erasure would do to an event that it does not change.
	found := must(n.views.CheckView(t.Context(), []byte(strings.Replace(booksOutView, " | .deposits += $remembered.deposit", "", 1))))
	if len(found.Failures) != 1 || found.Failures[0].Type != "Returned" {
		t.Errorf("the check has found %+v", found)
	}

	check(n.erase(firn.EraseRequest{Subject: "person:1", Purge: true}))
	n.want("SELECT _key, books FROM books_out_history ORDER BY _from", `[["gone",1],["gone",0]]`)
	n.want("SELECT books FROM books_out WHERE matches(_key, 'zebu')", `[]`)
	for name, content := range n.viewFiles() {
		if text := strings.ToLower(string(content)); strings.Contains(text, "zebulon") || strings.Contains(text, "quux") {
			t.Errorf("%s still has the name", name)
		}
	}
}
