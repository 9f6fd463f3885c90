//go:build integration

package views_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

func (n *node) erase(r firn.EraseRequest) error {
	r.AcceptFindings = true // these tests are about the rows, whatever the rules leave
	_, err := n.store.(firn.Eraser).Erase(n.t.Context(), r)
	return err
}

func TestErasure(t *testing.T) {
	t.Parallel()
	n := start(t)
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "people", []byte(`
upcaster: people
category: order
tags: [{type: Placed, key: customer, value: /customer}]
personal: [{type: Placed, subject: customer, replace: {/mail: "", /name: ""}}]`), firn.Any))
	const rules = `
category: order
on:
  Placed: 'if $event.data.name == "secret-fault" then error($event.data.name) else {name: $event.data.name} end'
  Renamed: '{name: "other"}'
columns: {name: text}
indexes: [name]
`
	n.define("view: orders" + rules)
	n.define("view: mails\nkey: 'if $event.data.mail == \"secret-key\" then error($event.data.mail) else $event.data.mail end'" + rules)
	placed := n.append("order-1", `Placed {"customer": 7, "mail": "secret@a", "name": "secret-ann"}`)
	n.append("order-1", `Renamed {}`)
	n.append("order-2", `Placed {"customer": 7, "mail": "secret@b", "name": "secret-fault"}`)
	n.append("order-3", `Placed {"customer": 7, "mail": "secret-key", "name": "secret-ann"}`)
	n.append("order-4", `Placed {"customer": 8, "mail": "bob@b", "name": "bob"}`)
	n.append("order-5", `Placed {"customer": 9, "mail": "secret@c", "name": "secret-cy"}`)
	n.wantRest("SELECT _key FROM mails ORDER BY 1", `[["bob@b"],["secret@a"],["secret@c"]]`)
	n.wantAt(placed, "SELECT name FROM orders", `[["secret-ann"]]`)
	holdsSecret := func() bool {
		files := n.viewFiles()
		return bytes.Contains(files["views.db"], []byte("secret")) || bytes.Contains(files["views.db-wal"], []byte("secret"))
	}
	if !holdsSecret() {
		t.Fatal("the search does not find the values before the erasure")
	}

	check(n.erase(firn.EraseRequest{Subject: "customer:7"}))
	n.wantAt(placed, "SELECT name FROM orders", `[[""]]`)
	n.wantAt(placed, "SELECT _key, name FROM mails", `[["",""]]`)
	n.want("SELECT position - ?, erased FROM events WHERE stream = 'order-1'", `[[0,true],[1,false]]`, int64(placed))

	check(n.erase(firn.EraseRequest{Stream: "order-5", Purge: true}))
	n.want("SELECT _key, name FROM orders ORDER BY 1", `[["order-1","other"],["order-2",""],["order-3",""],["order-4","bob"]]`)
	n.wantRest("SELECT _key, name FROM mails ORDER BY 1", `[["",""],["bob@b","bob"]]`)
	if failed := n.view("orders").Failed + n.view("mails").Failed; failed > 0 {
		t.Errorf("%d failures of erased events are left", failed)
	}
	if holdsSecret() {
		t.Error("the files hold erased values after the purge")
	}
}

func TestPurgeLeavesUnaffectedViewsAlone(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define("view: orders\ncategory: order\non: {Placed: .name = $event.data.name}\ncolumns: {name: text}")
	for _, stream := range []string{"order-1", "order-2", "person-1", "person-2"} {
		n.append(stream, `Placed {"name": "secret-`+stream+`"}`)
	}
	n.want("SELECT count(*) FROM orders", "[[2]]")
	rewrites := func(stream string) bool {
		path, old := filepath.Join(n.viewsDir(), "views.db"), filepath.Join(t.TempDir(), "old")
		check(os.Link(path, old)) // so that a new file cannot get its number
		check(n.erase(firn.EraseRequest{Stream: stream, Purge: true}))
		return !os.SameFile(must(os.Stat(old)), must(os.Stat(path)))
	}
	if first, second, third := rewrites("person-1"), rewrites("order-1"), rewrites("person-2"); first || !second || third {
		t.Errorf("the file is rewritten for a stream without rows: %t, with a row: %t, and without again: %t", first, second, third)
	}

	check(n.erase(firn.EraseRequest{Stream: "order-2"}))
	n.want("SELECT count(*) FROM orders", "[[0]]")
	n.close()
	n.open()
	if rewrites("order-2"); bytes.Contains(n.viewFiles()["views.db"], []byte("secret")) {
		t.Error("a restart has made the node forget that the file lost a row")
	}
}

func TestCheckTriesErasedEvents(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("order-1", `Placed {"customer": 7, "mail": "ann@example.com"}`)
	const view = "view: domains\ncategory: order\ncolumns: {domain: text}\non: {Placed: '.domain = ($event.data.mail | %s)'}"
	check := func(rule string) firn.ViewCheck {
		return must(n.dial().CheckView(t.Context(), fmt.Appendf(nil, view, rule)))
	}
	const fragile = `split("@")[1]`
	if found := check(fragile); found.Failed > 0 {
		t.Errorf("without personal fields: %+v", found)
	}
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "people", []byte(`
upcaster: people
tags: [{type: Placed, key: customer, value: /customer}]
personal: [{type: Placed, subject: customer, replace: {/mail: null}}]`), firn.Any))
	found := check(fragile)
	if found.Failed != 1 || len(found.Failures) != 1 || found.Failures[0].Key != "order-1" || !strings.Contains(found.Failures[0].Reason, "erasing by rule 1 of people") {
		t.Errorf("a view that an erasure would break: %+v", found)
	}
	if found := check(`. // "@" | ` + fragile); found.Failed > 0 || len(found.Warnings) > 0 {
		t.Errorf("a view that expects the replacement: %+v", found)
	}
}
