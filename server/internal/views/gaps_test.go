//go:build integration

package views_test

import (
	"iter"
	"slices"
	"testing"

	"github.com/firndb/firn"
)

const booksOut = `
category: loan
initial: {out: 0}
on: {Lent: .out += 1, Returned: .out -= 1, Noted: ignore}
columns: {out: integer}
`

func TestEventsWithoutAKey(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define("view: members\nkey: $event.data.member" + booksOut)
	n.define("view: skipping\nkey: $event.data.member // empty" + booksOut)
	complete := n.append("loan-1", `Lent {"member": "ann"}`, "Noted {}", "Other {}")
	db, q := n.dial(), firn.SQLQuery{SQL: "SELECT out FROM members", AllowIncomplete: true}
	next, stop := iter.Pull2(db.WatchSQL(t.Context(), q))
	defer stop()
	if got, err, _ := next(); err != nil || len(got.Warnings) > 0 {
		t.Fatalf("events without a rule: %+v, %v", got, err)
	}

	n.append("loan-1", "Returned {}")
	if got, err, _ := next(); err != nil || len(got.Warnings) != 1 || got.Views[0].Keyless != 1 {
		t.Errorf("the same rows with a warning: %+v, %v", got, err)
	}
	for page, err := range db.FollowView(t.Context(), "members", "") {
		if err != nil || page.Gaps() != (firn.ViewGaps{Keyless: 1, FirstKeyless: "loan-1/3 @6 Returned"}) {
			t.Errorf("the feed: %+v, %v", page, err)
		}
		break
	}
	q.AllowIncomplete = false
	_, err := db.SQL(t.Context(), q)
	wantError(t, err, firn.ErrProgram, "members", "loan-1/3 @6 Returned", "// empty")
	q.At = firn.PositionPoint(complete)
	n.ask(q)
	n.ask(firn.SQLQuery{SQL: "SELECT out FROM skipping", FailOnWarning: true})
}

// The past is counted in blocks of positions, of which TestRandomLife fills only the first.
func TestGapsOfALongPast(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("loan-1", slices.Repeat([]string{`Lent {"member": "ann"}`, "Returned {}"}, 1100)...)
	n.define("view: lent\nkey: if $event.data.member then $event.position else null end" + booksOut)
	for _, hidden := range []uint64{2, 1100} {
		n.change("loan-1", firn.Truncate{Before: firn.Revision(hidden)})
		for _, at := range []uint64{1, 1022, 1023, 1024, 1025, 2047, 2048, 2049, 2200} {
			visible := max(at, hidden) - hidden
			got := n.ask(firn.SQLQuery{SQL: "SELECT out FROM lent LIMIT 1", At: firn.PositionPoint(firn.Position(at)), AllowIncomplete: true}).Views[0]
			if got.Partial != (visible+1)/2 || got.Keyless != visible/2 {
				t.Errorf("at %d, without the first %d events: %+v", at, hidden, got)
			}
		}
	}
}

func TestAViewCanAcceptPartialRows(t *testing.T) {
	t.Parallel()
	const view = "view: latest\ncategory: meter\ncolumns: {value: integer}\npartial: accept"
	n := start(t)
	last := n.append("meter-1", `Read {"value": 1}`, `Read {"value": 2}`)
	n.change("meter-1", firn.Truncate{Before: 1})
	n.define(view)
	for _, at := range []firn.Point{{}, firn.PositionPoint(last)} {
		if got := n.ask(firn.SQLQuery{SQL: "SELECT value, _partial FROM latest", At: at, FailOnWarning: true}); rowsText(got.Rows) != "[[2,true]]" {
			t.Errorf("at %v: %v", at, got.Rows)
		}
	}
	if v := n.view("latest"); v.Partial != 0 {
		t.Errorf("the list counts %d partial rows", v.Partial)
	}
}
