//go:build integration

package views_test

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/wire"
)

// closeWithOldBuild stops a node with one view, gives its build the id "old", and runs statements on the
// file. So the next start is like that of a release which has changed the ids.
func (n *node) closeWithOldBuild(statements string) {
	n.close()
	for _, sql := range []string{`
		PRAGMA writable_schema = ON;
		UPDATE sqlite_schema SET (name, tbl_name, sql) = (
			SELECT replace(sqlite_schema.name, id, 'old'), replace(tbl_name, id, 'old'), replace(sql, id, 'old') FROM _firn_builds);
		UPDATE _firn_builds SET id = 'old'; UPDATE _firn_sizes SET id = 'old'`, statements,
	} {
		db := must(sqlite3.Open(filepath.Join(n.viewsDir(), "views.db")))
		check(db.Exec(sql))
		check(db.Close())
	}
}

func (n *node) changeViewsFile(statements string) {
	db := must(sqlite3.Open(filepath.Join(n.viewsDir(), "views.db")))
	check(db.EnableChecksums("main"))
	check(db.Exec(statements))
	check(db.Close())
}

// startWithOldBuilds starts a node on a directory that release 0.4 has filled, and that release 0.6 has
// then served on a full disk. It first runs a change on the file. The feeds have the checkpoints of 0.6.
//
//	fees   has reals in its decimal column, and is outdated; its successor is begun
//	dues   has a time column, and has continued under its former id
//	books  has the id and the tables that this release gives it
func startWithOldBuilds(t *testing.T, free uint64, change string) (_ *node, feeds map[string]*mirror) {
	testenv.AllowRepairs(t, testenv.RepairView)
	kept := must(zip.OpenReader("testdata/old_builds.zip"))
	defer kept.Close()
	n := start(t)
	n.close()
	n.config.Dir = t.TempDir()
	check(os.CopyFS(n.config.Dir, must(fs.Sub(kept, "n1"))))
	if change != "" {
		n.changeViewsFile(change)
	}
	n.pass(time.Date(2027, 1, 6, 0, 0, 0, 0, time.UTC).Sub(n.now())) // after its events
	n.free.Store(free)
	n.open()
	t.Cleanup(n.close)
	feeds = map[string]*mirror{}
	for _, name := range []string{"fees", "dues", "books"} {
		feeds[name] = &mirror{node: n, name: name, checkpoint: string(must(fs.ReadFile(kept, name+".checkpoint")))}
	}
	return n, feeds
}

// wantUnbuilt waits until a view lacks only the room to be built.
func (n *node) wantUnbuilt(view string) {
	n.t.Helper()
	testenv.Await(n.t, "the pause of "+view, func() bool { return n.view(view).Trouble != "" })
	n.refuses("SELECT * FROM "+view, firn.ErrUnavailable, "the view "+view+" has no rows on this node", "too full to build it")
}

func TestOldBuildsAreDroppedAndBuiltAgain(t *testing.T) {
	t.Parallel()
	n, feeds := startWithOldBuilds(t, roomToServe, "")
	n.want("SELECT _key, shelf FROM books", `[["b","s2"]]`)
	if v := n.view("books"); v.Outdated || v.FirstTruncated != "book-1" {
		t.Errorf("the build that was kept is %+v", v)
	}
	n.wantUnbuilt("fees")
	n.wantUnbuilt("dues")

	n.free.Store(1 << 40)
	n.awaitBuilds()
	n.want("SELECT _key, fee FROM fees WHERE fee > 2 ORDER BY fee", `[["loan-1",2.50],["loan-2",10.00]]`)
	n.want("SELECT count(due) FROM dues", `[[2]]`)
	feeds["fees"].wantStarts("fees", "["+string(wire.FeedOtherVersion)+"]")
	feeds["dues"].wantStarts("dues", "["+string(wire.FeedOtherVersion)+"]")
	if feeds["books"].read(-1); len(feeds["books"].starts) > 0 {
		t.Errorf("the feed of the build that was kept has started for %v", feeds["books"].starts)
	}
	n.wantNoFaults()
}

func TestOldBuildsStayDroppedAfterACrash(t *testing.T) {
	t.Parallel()
	n, _ := startWithOldBuilds(t, 1<<40, "")
	n.want("SELECT sum(fee) FROM fees", "[[12.50]]")
	files := n.viewFiles()
	wal := files["views.db-wal"]
	if len(wal) == 0 {
		t.Fatal("there is no log for a crash to cut")
	}
	for kept := 8 << 10; kept < len(wal); kept *= 2 {
		files["views.db-wal"] = wal[:kept]
		n.restartWith(files)
		n.want("SELECT sum(fee), count(due) FROM fees JOIN dues USING (_key) WHERE fee > 2", "[[12.50,2]]")
		n.wantWarnings("SELECT * FROM fees, dues")
		n.wantNoFaults()
	}
}

// The new builds never see the erased name, so only the drop tells the purge that the file has it.
func TestAPurgeRemovesTheRowsOfOldBuilds(t *testing.T) {
	t.Parallel()
	const moreThanIsReused = `WITH RECURSIVE i(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM i WHERE n < 2000)
		INSERT INTO _firn_cddae0532f2ad1d3f042504e_failures (reason) SELECT printf('secret-ann%500d', n) FROM i;`
	n, _ := startWithOldBuilds(t, roomToServe, moreThanIsReused+"PRAGMA user_version = 1") // as after a purge
	n.wantUnbuilt("dues")
	check(n.erase(firn.EraseRequest{Subject: "member:1"}))
	n.free.Store(1 << 40)
	n.awaitBuilds()
	hasName := func() bool {
		files := n.viewFiles()
		return bytes.Contains(files["views.db"], []byte("secret-ann")) || bytes.Contains(files["views.db-wal"], []byte("secret-ann"))
	}
	if !hasName() {
		t.Fatal("the name has left the files before the purge")
	}
	check(n.erase(firn.EraseRequest{Subject: "member:1", Purge: true}))
	if hasName() {
		t.Error("the erased name is in a file")
	}
}

func TestBuildsThatNoUpgradeHasCompletedAreBuiltAgain(t *testing.T) {
	t.Parallel()
	testenv.AllowRepairs(t, testenv.RepairViews)
	const truncated = "_firn_5c4806c9d7c86f2eb40c594b_truncated"
	for _, change := range []string{"UPDATE _firn_file SET format = 4", "DROP TABLE " + truncated, "DELETE FROM " + truncated} {
		t.Run(change, func(t *testing.T) {
			t.Parallel()
			n, feeds := startWithOldBuilds(t, roomToServe, change)
			n.wantUnbuilt("books")
			n.free.Store(1 << 40)
			n.awaitBuilds()
			if stream := n.view("books").FirstTruncated; stream != "book-1" {
				t.Errorf("the first truncated stream is %q", stream)
			}
			feeds["books"].wantStarts("with the same id", "["+string(wire.FeedExpired)+"]")
		})
	}
}

func TestViewsAnswerDuringAnUpgrade(t *testing.T) {
	t.Parallel()
	n := start(t)
	want := func(rows string, kinds ...firn.SQLWarningKind) {
		t.Helper()
		got := n.ask(firn.SQLQuery{SQL: "SELECT out FROM members WHERE _key = 'ann'"})
		isKind := func(w firn.SQLWarning, kind firn.SQLWarningKind) bool { return w.Kind == kind }
		if rowsText(got.Rows) != rows || !slices.EqualFunc(got.Warnings, kinds, isKind) {
			t.Errorf("got %v and %v, want %s and %v", got.Rows, got.Warnings, rows, kinds)
		}
	}
	const lent = `Lent {"member": "ann"}`
	n.append("loan-1", lent, lent, "Returned {}")
	n.change("loan-1", firn.Truncate{Before: 1})
	n.define("view: members\nkey: $event.data.member" + booksOut)
	n.closeWithOldBuild("")

	n.free.Store(roomToServe)
	n.open()
	want("[[1]]", firn.WarnPartialRows)
	if v := n.view("members"); !v.Outdated || v.Keyless != 1 {
		t.Errorf("the view is listed as %+v", v)
	}
	n.restartWith(n.viewFiles())
	n.append("loan-2", lent)
	n.append("loan-3", lent)
	n.want("SELECT out FROM members_history WHERE _key = 'ann' ORDER BY _from", "[[1],[2],[3]]")
	n.change("loan-3", firn.Delete{})
	n.want("SELECT out FROM members_history WHERE _key = 'ann' ORDER BY _from", "[[1],[2]]")
	want("[[2]]", firn.WarnPartialRows)

	n.free.Store(1 << 40)
	n.awaitBuilds()
	want("[[2]]", firn.WarnPartialRows)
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
