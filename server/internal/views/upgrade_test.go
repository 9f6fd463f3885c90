package views_test

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testenv"
)

// toPreviousFormat turns a file with one build into what the previous release would have written.
func toPreviousFormat(path string) {
	for _, sql := range []string{`
		PRAGMA writable_schema = ON;
		UPDATE sqlite_schema SET (name, tbl_name, sql) = (
			SELECT replace(sqlite_schema.name, id, 'old'), replace(tbl_name, id, 'old'), replace(sql, id, 'old') FROM _firn_builds);
		UPDATE _firn_builds SET id = 'old'`, `
		DROP TABLE _firn_old_keyless; DROP TABLE _firn_old_partials; DROP TABLE _firn_old_gap_blocks;
		ALTER TABLE _firn_builds DROP partial; ALTER TABLE _firn_builds DROP keyless;
		ALTER TABLE _firn_builds DROP first_keyless; ALTER TABLE _firn_builds DROP outdated;
		UPDATE _firn_file SET format = 2`,
	} {
		db := must(sqlite3.Open(path))
		check(db.Exec(sql))
		check(db.Close())
	}
}

func TestViewsAnswerDuringAnUpgrade(t *testing.T) {
	t.Parallel()
	n := start(t)
	want := func(rows string, kinds ...firn.SQLWarningKind) {
		t.Helper()
		got := n.ask(firn.SQLQuery{SQL: "SELECT out FROM members"})
		isKind := func(w firn.SQLWarning, kind firn.SQLWarningKind) bool { return w.Kind == kind }
		if rowsText(got.Rows) != rows || !slices.EqualFunc(got.Warnings, kinds, isKind) {
			t.Errorf("got %v and %v, want %s and %v", got.Rows, got.Warnings, rows, kinds)
		}
	}
	const lent = `Lent {"member": "ann"}`
	n.append("loan-1", lent, lent, "Returned {}")
	n.change("loan-1", firn.Truncate{Before: 1})
	n.define("view: members\nkey: $event.data.member" + booksOut)
	n.close()
	toPreviousFormat(filepath.Join(n.viewsDir(), "views.db"))

	n.free.Store(2 << 20) // too little for a build, and enough for appends
	n.open()
	want("[[1]]", firn.WarnPartialRows, firn.WarnOutdatedView)
	n.restartWith(n.viewFiles())
	n.append("loan-2", lent)
	want("[[2]]", firn.WarnPartialRows, firn.WarnOutdatedView)

	n.free.Store(1 << 40)
	n.awaitBuilds()
	want("[[2]]", firn.WarnPartialRows, firn.WarnKeylessEvents)
}

func TestTheFeedAndTheListSayThatAViewIsOutdated(t *testing.T) {
	t.Parallel()
	n := startAt(t, command.Version4)
	n.append("loan-1", "Lent {}")
	n.define("view: loans" + booksOut)
	n.close()
	n.knows = 0
	n.free.Store(2 << 20)
	n.open()
	testenv.Await(t, "the next build", func() bool { return n.view("loans").Building != nil })

	want := func(door string, got []firn.SQLWarning) {
		if len(got) != 1 || got[0].Kind != firn.WarnOutdatedView {
			t.Errorf("%s warns of %v", door, got)
		}
	}
	db := n.dial()
	want("a query", n.ask(firn.SQLQuery{SQL: "SELECT out FROM loans"}).Warnings)
	want("the list", must(db.Views(t.Context(), firn.Consistency{}))[0].Gaps().Warnings("loans"))
	for page, err := range db.FollowView(t.Context(), "loans", "") {
		check(err)
		want("the feed", page.Gaps().Warnings("loans"))
		break
	}
}
