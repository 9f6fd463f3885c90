//go:build integration

package views_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

// closeInPreviousFormat stops a node with one view, and leaves the file as the previous release would.
func (n *node) closeInPreviousFormat(view string) {
	var names, stored, values string
	for i, c := range slices.DeleteFunc(n.view(view).Columns, func(c firn.Column) bool { return c.Name[0] == '_' }) {
		names += ", " + c.Name
		stored += fmt.Sprintf(", c%d %s", i, strings.ToUpper(string(c.Type)))
		values += fmt.Sprintf(", value->>%d", 4+i)
	}
	versions := n.ask(firn.SQLQuery{SQL: "SELECT _key, _until, _from, _partial" + names + " FROM " + view + "_history WHERE _until"})
	n.closeWithOldBuild(`
		CREATE TABLE _firn_old_past (key TEXT, until INTEGER, since INTEGER, partial BOOLEAN` + stored + `, PRIMARY KEY (key, since)) WITHOUT ROWID;
		INSERT INTO _firn_old_past SELECT value->>0, value->>1, value->>2, value->>3` + values + ` FROM json_each('` + rowsText(versions.Rows) + `');
		INSERT INTO _firn_old_sources SELECT key, position, stream, revision FROM _firn_old_source_log;
		ALTER TABLE _firn_old_rows DROP last_source; ALTER TABLE _firn_old_absent DROP last_source;
		DROP TABLE _firn_old_source_log; DROP TABLE _firn_old_versions; DROP TABLE _firn_old_texts; DROP TABLE IF EXISTS _firn_old_ledgers;
		ALTER TABLE _firn_old_rows DROP trail; ALTER TABLE _firn_old_absent DROP trail;
		ALTER TABLE _firn_builds DROP flat_past; ALTER TABLE _firn_builds DROP horizon;
		DROP TABLE _firn_old_keyless; DROP TABLE _firn_old_partials; DROP TABLE _firn_old_gap_blocks;
		ALTER TABLE _firn_builds DROP partial; ALTER TABLE _firn_builds DROP keyless;
		ALTER TABLE _firn_builds DROP first_keyless; ALTER TABLE _firn_builds DROP outdated;
		UPDATE _firn_file SET format = 2`)
}

// closeWithOldBuild stops a node with one view, gives its build the id "old", and runs statements on the file.
func (n *node) closeWithOldBuild(statements string) {
	n.close()
	for _, sql := range []string{`
		PRAGMA writable_schema = ON;
		UPDATE sqlite_schema SET (name, tbl_name, sql) = (
			SELECT replace(sqlite_schema.name, id, 'old'), replace(tbl_name, id, 'old'), replace(sql, id, 'old') FROM _firn_builds);
		UPDATE _firn_builds SET id = 'old'`, statements,
	} {
		db := must(sqlite3.Open(filepath.Join(n.viewsDir(), "views.db")))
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
	n.closeInPreviousFormat("members")

	n.free.Store(roomToServe)
	n.open()
	want("[[1]]", firn.WarnPartialRows, firn.WarnOutdatedView)
	n.restartWith(n.viewFiles())
	n.append("loan-2", lent)
	n.append("loan-3", lent)
	n.want("SELECT out FROM members_history ORDER BY _from", "[[1],[2],[3]]")
	n.change("loan-3", firn.Delete{})
	n.want("SELECT out FROM members_history ORDER BY _from", "[[1],[2]]")
	want("[[2]]", firn.WarnPartialRows, firn.WarnOutdatedView)

	n.free.Store(1 << 40)
	n.awaitBuilds()
	want("[[2]]", firn.WarnPartialRows, firn.WarnKeylessEvents)
}

func TestTheFeedAndTheListSayThatAViewIsOutdated(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("loan-1", "Lent {}")
	n.define("view: loans" + booksOut)
	n.closeWithOldBuild("")
	n.free.Store(roomToServe)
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

// After a crash the engine has the old cluster version, until it has applied the log again.
func TestViewsSurviveACrashAfterAnUpgrade(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.close()
	n.config.Dir, n.in.Knows = t.TempDir(), command.Version4
	n.Node = must(server.StartIn(n.config, n.in))
	db := n.dial()
	testenv.Await(t, "the old version", func() bool { return must(db.Status(t.Context(), "")).Version == command.Version4 })
	n.close()
	engine, flushed := filepath.Join(n.config.Dir, "engine"), t.TempDir()
	check(os.CopyFS(flushed, os.DirFS(engine)))
	n.in.Knows = 0
	n.open()
	n.append("loan-1", "Lent {}")
	n.define("view: loans" + booksOut)
	n.awaitBuilds()
	n.close()

	check(os.RemoveAll(engine))
	check(os.CopyFS(engine, os.DirFS(flushed)))
	n.free.Store(roomToServe)
	n.config.Heartbeat *= 10 // so that the file is opened before the election
	n.open()
	if got := n.ask(firn.SQLQuery{SQL: "SELECT out FROM loans"}); len(got.Rows) != 1 || len(got.Warnings) > 0 {
		t.Errorf("got %v and %v", got.Rows, got.Warnings)
	}
}
