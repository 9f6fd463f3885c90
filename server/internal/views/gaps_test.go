package views_test

import (
	"iter"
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
	db, q := n.dial(), firn.SQLQuery{SQL: "SELECT out FROM members", Strict: true}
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
	q.FailOnWarning = true
	_, err := db.SQL(t.Context(), q)
	wantError(t, err, firn.ErrProgram, "members", "loan-1/3 @6 Returned", "// empty")
	q.At = firn.PositionPoint(complete)
	n.ask(q)
	n.ask(firn.SQLQuery{SQL: "SELECT out FROM skipping", FailOnWarning: true})
}
