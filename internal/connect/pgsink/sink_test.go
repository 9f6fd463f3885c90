//go:build integration && postgres

package pgsink_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/pgsink"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
)

func TestKillAndResume(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.fill(9000, "first")
	w.catchUp().Want(t, 0, `"rows":9000`, `"written":9000`)
	w.sql("CREATE INDEX by_n ON notes (n); CREATE VIEW report AS SELECT text, count(*) FROM notes GROUP BY 1; GRANT SELECT ON notes TO PUBLIC")

	// The sink is killed while it reconciles, so all pages but the last stay in the staging table.
	w.fill(9000, "second")
	w.firn("delete", "note-7", "--yes").Want(t, 0)
	w.firn("view", "rebuild", "notes", "--wait").Want(t, 0)
	w.sql("BEGIN; SELECT FROM notes WHERE _key = 'note-8000' FOR UPDATE")
	sink := w.start()
	testenv.Await(w.t, "the reconciliation", func() bool {
		return w.sql("SELECT count(*) FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY(pg_blocking_pids(pid))") == "1"
	})
	w.want("SELECT * FROM report", "first|9000")
	sink.kill()
	w.sql("ROLLBACK")
	w.want("SELECT * FROM report", "first|9000")

	w.set("note-1", `{"n": -5}`) // a row that is staged already
	w.catchUp().Want(t, 0, fmt.Sprintf(`"written":%d`, 8999-2*4096+1))
	w.awaitEqual()
	w.want("SELECT * FROM report", "second|8999")
	w.want("SELECT to_regclass('by_n'), has_table_privilege('public', 'notes', 'SELECT')", "by_n|t")
	w.want("SELECT tablename FROM pg_tables WHERE schemaname = 'public' ORDER BY 1", "firn_sinks\nnotes")
}

func TestDeletionErasureAndRestores(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.fill(5, "a")
	sink := w.start()
	w.awaitEqual()
	backups := t.TempDir()
	w.firn("backup", "create", backups).Want(t, 0)
	w.sql("CREATE TABLE saved_notes AS TABLE notes; CREATE TABLE saved_sinks AS TABLE firn_sinks")

	w.set("note-secret", `{}`)
	w.firn("delete", "note-1", "--yes").Want(t, 0)
	w.awaitEqual()
	must(w.db.Erase(t.Context(), firn.EraseRequest{Stream: "note-secret", Purge: true}))
	w.awaitEqual()
	w.want("SELECT count(*) FROM notes", "4")

	w.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()")
	w.set("note-2", `{"text": "after the connection was lost"}`)
	w.awaitEqual()

	// PostgreSQL goes back, and then loses the table.
	w.sql("DELETE FROM firn_sinks; INSERT INTO firn_sinks TABLE saved_sinks; DELETE FROM notes; INSERT INTO notes TABLE saved_notes")
	w.awaitEqual()
	w.sql("DROP TABLE notes")
	w.awaitEqual()

	w.nodes.Kill(0)
	if err := os.RemoveAll(w.nodes.Dir(0)); err != nil {
		t.Fatal(err)
	}
	servertest.Firn(t, "", "restore", backups, "--to", w.nodes.Dir(0)).Want(t, 0)
	w.nodes.RunAlone(0)
	w.db = w.nodes.Dial()
	w.set("note-9", `{}`)
	w.awaitNote(sink, "another history")
	testenv.Await(w.t, "the restored rows", func() bool { return w.sql("SELECT count(*) FROM notes") == "6" })
	w.awaitEqual()
}

func TestChangeOfNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3)
	w.fill(5, "a")
	sink := w.start()
	w.awaitEqual()
	// Each node is away once, and so is the sink's.
	for i := range 3 {
		w.nodes.Stop(i)
		w.set("note-1", fmt.Sprintf(`{"n": %d}`, 100+i))
		w.awaitEqual()
		w.nodes.Run(i)
		w.nodes.AwaitServing(i)
	}
	w.awaitNote(sink, "from another node")
}

func TestNewVersions(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.set("note-1", `{"text": "a", "n": 1, "open": true}`)
	sink := w.start()
	w.awaitEqual()
	w.sql("ALTER TABLE notes ADD mine text; UPDATE notes SET mine = 'kept'")
	w.define(strings.Replace(notes, "n: integer", "n: integer, open: boolean", 1))
	testenv.Await(w.t, "the new column", func() bool { return strings.Contains(w.sql("SELECT to_json(notes) FROM notes"), "open") })
	w.want("SELECT open, mine FROM notes", "t|kept")
	sink.kill()

	w.define(strings.Replace(notes, "n: integer", "n: decimal", 1))
	refusal := w.catchUp()
	refusal.Want(t, 3, `DROP COLUMN "open"`, `ALTER COLUMN "n" TYPE numeric`)
	w.want("SELECT n, open FROM notes", "1|t")
	w.sql(strings.Join(regexp.MustCompile(`ALTER TABLE .*;`).FindAllString(refusal.Err, -1), ""))
	w.catchUp().Want(t, 0)
	w.want("SELECT n, mine FROM notes", "1.00|kept")
}

func TestTwoCopies(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.fill(5, "a")
	first := w.start()
	w.awaitEqual()
	w.start()
	testenv.Await(w.t, "the second sink", func() bool { return w.sql("SELECT run FROM firn_sinks") == "2" })
	w.fill(5, "b")
	w.awaitNote(first, "another sink took over")
	if _ = first.Wait(); first.ProcessState.ExitCode() != 3 {
		t.Errorf("the first sink: %v", first.ProcessState)
	}
	w.awaitEqual()
}

func TestValuesAndNames(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.define(`{view: notes, category: note, key: $event.data.k,
  columns: {'a"; --%s': text, r: real, d: decimal(3), at: time, j: json}}`)
	const odd = `NULL", \ {'}`
	w.set("note-1", `{"k": "", "a\"; --%s": `+jsonText(odd)+`, "r": 1e-7, "d": "12.5", "at": "2026-03-01T01:00:00.000001+01:00", "j": ["\\u0000"]}`)
	w.set("note-2", `{"k": "a", "at": "0000-02-29"}`)
	const table = `My "s".it's`
	w.catchUp("--table", table).Want(t, 4, "schema")
	w.sql(`CREATE SCHEMA "My ""s"""; SET search_path = "My ""s"""; SET timezone = 'UTC'`)
	w.catchUp("--table", table).Want(t, 0)
	w.want(`SELECT _key, "a""; --%s", r, d, at, j FROM "it's" ORDER BY _position`,
		"|"+odd+`|1e-07|12.500|2026-03-01 00:00:00.000001+00|["\\u0000"]`+"\na||||0001-02-29 00:00:00+00 BC|")

	for data, column := range map[string]string{
		`{"k": "a\u0000"}`:                    `"_key"`,
		`{"k": "b", "a\"; --%s": "x\u0000y"}`: `--%s"`,
		`{"k": "b", "j": {"\u0000": 1}}`:      `"j"`,
		`{"k": "b", "j": [1e999999]}`:         `"j"`,
	} {
		w.set("note-3", data)
		w.catchUp("--table", table).Want(t, 1, "cannot store", column+" of the row with _position")
		w.firn("delete", "note-3", "--yes").Want(t, 0)
	}
	w.catchUp("--table", table).Want(t, 0)
	w.want(`SELECT count(*) FROM "it's"`, "2")
}

func TestStopsBeforeAFailure(t *testing.T) {
	t.Parallel()
	for name, source := range map[string]string{"by stream": notes, "by key": "{view: notes, category: note, key: $event.stream, columns: {text: text, n: integer}}"} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1)
			w.define(source)
			w.fill(3, "a")
			w.catchUp().Want(t, 0)
			const rows = "SELECT string_agg(_key || '=' || n, ' ' ORDER BY _key) FROM notes"
			position := w.sql("SELECT position FROM firn_sinks")
			w.catchUp("--table", "again").Want(t, 0)
			w.sql("UPDATE firn_sinks SET checkpoint = '' WHERE table_name = 'again'")
			w.set("note-0", `{"n": "x"}`)
			w.set("note-1", `{"n": 10}`)
			w.catchUp().Want(t, 1, "note-0/1", "firn view failures notes")
			w.catchUp("--table", "late").Want(t, 1, "note-0/1")
			w.catchUp("--table", "again").Want(t, 1, "gets no erasures", "note-0/1")
			w.firn("view", "rebuild", "notes", "--wait")
			w.catchUp().Want(t, 1, "note-0/1")
			w.want(rows, "note-0=0 note-1=1 note-2=2")
			w.want("SELECT to_regclass('late')", "")

			sink := w.start()
			w.awaitNote(sink, "has stopped")
			must(w.db.Erase(t.Context(), firn.EraseRequest{Stream: "note-2", Purge: true}))
			testenv.Await(t, "the erasure", func() bool { return w.sql(rows) == "note-0=0 note-1=1" })
			w.want("SELECT position, failed_rows FROM firn_sinks WHERE table_name = 'notes'", position+"|1")

			w.firn("delete", "note-0", "--yes").Want(t, 0)
			w.awaitEqual()
			w.catchUp("--table", "late").Want(t, 0, `"rows":1,`)
			if n := strings.Count(sink.log.String(), "has stopped"); n != 1 {
				t.Errorf("the sink has reported the stop %d times", n)
			}
		})
	}
}

func TestStopsBeforeAValueThatPostgresRefuses(t *testing.T) {
	t.Parallel()
	for name, source := range map[string]string{"by stream": notes, "by key": "{view: notes, category: note, key: $event.stream, columns: {text: text, n: integer}}"} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1)
			w.define(source)
			w.fill(4, "a")
			w.catchUp().Want(t, 0)
			w.catchUp("--table", "again").Want(t, 0)
			w.sql("UPDATE firn_sinks SET checkpoint = '' WHERE table_name = 'again'")
			const rows = "SELECT string_agg(_key || '=' || text, ' ' ORDER BY _key) FROM notes"
			w.set("note-0", `{"text": "a\u0000"}`)
			w.set("note-1", `{"text": "b"}`)
			w.catchUp("--table", "again").Want(t, 1, "cannot store", "gets no erasures")
			w.catchUp("--table", "late").Want(t, 1, "cannot store")
			must(w.db.Erase(t.Context(), firn.EraseRequest{Stream: "note-3", Purge: true}))
			w.catchUp().Want(t, 1, "cannot store")
			w.want(rows, "note-0=a note-1=a note-2=a")

			sink := w.start()
			w.awaitNote(sink, "gets only erasures")
			must(w.db.Erase(t.Context(), firn.EraseRequest{Stream: "note-2", Purge: true}))
			testenv.Await(t, "the erasure", func() bool { return w.sql(rows) == "note-0=a note-1=a" })
			w.set("note-0", `{"text": "c"}`)
			w.awaitEqual()
			if n := strings.Count(sink.log.String(), "cannot store"); n != 1 {
				t.Errorf("the sink has reported the value %d times", n)
			}
		})
	}
}

func TestRefusedValuesHoldUpNoErasureWithoutHistory(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.define("{view: notes, category: note, key: $event.data.k // $event.stream, history: false, columns: {text: text, n: integer}}")
	w.fill(3, "a")
	w.catchUp().Want(t, 0)
	w.set("note-1", `{"text": "a\u0000"}`)
	w.set("note-3", `{"k": "\u0000"}`)
	must(w.db.Erase(t.Context(), firn.EraseRequest{Stream: "note-2", Purge: true}))
	w.catchUp().Want(t, 1, "cannot store")
	w.want("SELECT _key, text, n FROM notes ORDER BY 1", "note-0|a|0\nnote-1||1")
	w.set("note-1", `{"text": "b"}`)
	w.firn("delete", "note-3", "--yes").Want(t, 0)
	w.catchUp().Want(t, 0)
	w.awaitEqual()
}

func TestStopsWhileItStages(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.fill(3, "a")
	w.catchUp().Want(t, 0)
	var start wire.FeedPage
	for page, err := range w.db.FollowView(t.Context(), "notes", "") {
		start = must(page, err)
		break
	}
	start.CaughtUp = false
	stop := wire.FeedPage{Columns: start.Columns, Checkpoint: start.Checkpoint, Stopped: "stopped", Removed: []string{"note-1"}}
	feed := func(context.Context, string, string) iter.Seq2[wire.FeedPage, error] {
		return func(yield func(wire.FeedPage, error) bool) { _ = yield(start, nil) && yield(stop, nil) }
	}
	for _, table := range []string{"notes", "late"} {
		o := pgsink.Options{View: "notes", URL: w.to, Table: table, UntilCaughtUp: true, Note: func(string) {}, Progress: func(pgsink.Status) {}}
		if _, err := pgsink.Run(t.Context(), feed, o); !errors.Is(err, firn.ErrProgram) {
			t.Errorf("%s: %v", table, err)
		}
	}
	w.want("SELECT _key FROM notes ORDER BY 1", "note-0\nnote-2")
	w.want("SELECT tablename FROM pg_tables WHERE schemaname = 'public' ORDER BY 1", "firn_sinks\nnotes")
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.fill(2, "a")
	w.sql("CREATE TABLE customers AS SELECT 1 AS id")
	w.catchUp("--table", "customers").Want(t, 3, "not a sink's table")
	w.want("TABLE customers", "1")
	w.catchUp("--table", "a.b.c").Want(t, 2, "is not a valid table name")
	w.firn("sink", "postgres", "none", "--to", w.to, "--table", "notes").Want(t, 4, `no view "none"`)

	w.catchUp().Want(t, 0)
	w.define(strings.Replace(notes, "notes", "others", 1))
	w.firn("sink", "postgres", "others", "--to", w.to, "--table", "notes").Want(t, 3, "already belongs to the view notes")

	w.sql("ALTER TABLE notes ADD CONSTRAINT small CHECK (n < 10)")
	w.set("note-1", `{"n": 10}`)
	w.catchUp().Want(t, 1, `"small"`, "nothing is lost")
	w.sql("ALTER TABLE notes DROP CONSTRAINT small")
	w.catchUp().Want(t, 0, `"written":1`)

	closed := servertest.FreeAddress(t)
	for to, status := range map[string]int{"postgres://ann:secret@" + closed + "/db": 5, "postgres://ann:secret%@" + closed: 2} {
		ran := w.firn("sink", "postgres", "notes", "--to", to, "--until-caught-up")
		if ran.Want(t, status); strings.Contains(ran.Err, "secret") {
			t.Errorf("the password is shown: %s", ran.Err)
		}
	}
}

func TestGapsAreCounted(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.define(`{view: notes, category: note, key: $event.data.text, on: {Set: merge}, columns: {n: integer}}`)
	const counts = "SELECT failed_rows, partial_rows, keyless_events FROM firn_sinks"
	w.set("note-1", `{"text": "a"}`)
	w.catchUp().Want(t, 0)
	w.want(counts, "0|0|0")

	w.set("note-2", `{}`) // changes no row
	w.catchUp().Want(t, 1, "note-2/0", "no key")
	w.want(counts, "0|0|1")

	w.set("note-4", `{"text": "a"}`)
	w.firn("truncate", "note-4", "--before", "1", "--yes").Want(t, 0)
	w.catchUp("--allow-incomplete").Want(t, 0, "first note-4")
	w.want("SELECT count(*) FROM firn_sinks WHERE partial_rows IS NULL", "1")

	w.sql("ALTER TABLE firn_sinks DROP failed_rows, DROP partial_rows, DROP keyless_events") // as an earlier release made it
	w.set("note-3", `{"text": "b", "n": "x"}`)
	w.set("note-1", `{"text": "a"}`)
	w.firn("truncate", "note-1", "--before", "1", "--yes").Want(t, 0)
	w.catchUp("--allow-incomplete").Want(t, 0, `"failed":1,"partial":1,"keyless":1`)
	w.want(counts, "1|1|1")
}

func TestRowsSwapUniqueValues(t *testing.T) {
	t.Parallel()
	for name, unique := range map[string]string{
		"index":    "CREATE UNIQUE INDEX ON notes (abs(n))",
		"deferred": "ALTER TABLE notes ALTER n SET NOT NULL, ADD UNIQUE (n) DEFERRABLE INITIALLY DEFERRED",
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1)
			w.set("note-a", `{"n": 10001}`)
			w.set("note-b", `{"n": 10002}`)
			w.catchUp().Want(t, 0)
			w.sql(unique + `; ALTER TABLE notes ADD mine text; UPDATE notes SET mine = 'kept';
				CREATE TABLE links (note text REFERENCES notes ON DELETE CASCADE); INSERT INTO links VALUES ('note-a')`)
			w.set("note-a", `{"n": 10002}`)
			w.set("note-b", `{"n": 10001}`)
			w.catchUp().Want(t, 0, `"written":2,`)
			w.awaitEqual()

			w.set("note-a", `{"n": 10001}`)
			w.catchUp().Want(t, 1, "two rows of the view", "DEFERRABLE")
			w.fill(5000, "the other half of the swap is in a later page")
			w.firn("sql", "SELECT count(*) FROM notes").Want(t, 0)
			w.set("note-b", `{"n": 10002}`)
			w.catchUp().Want(t, 0, "reading all rows again")
			w.awaitEqual()
			w.want("SELECT mine FROM notes JOIN links ON note = _key", "kept")
		})
	}
}

func TestStalledStatement(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.fill(1, "a")
	w.catchUp().Want(t, 0)
	w.fill(1, "b")
	w.sql("BEGIN; LOCK notes")
	w.catchUp("--timeout", "4s").Want(t, 5, "waiting for PostgreSQL", "no response")
	sink := w.start()
	w.awaitNote(sink, "no response")
	w.sql("ROLLBACK")
	w.awaitEqual()
}

func TestSlowStatementGetsAllOfTheTimeout(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.fill(1, "a")
	w.catchUp().Want(t, 0)
	w.sql(`CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(4.1); RETURN NEW; END';
		CREATE TRIGGER slow AFTER UPDATE ON notes FOR EACH ROW EXECUTE FUNCTION slow()`)
	w.fill(1, "b")
	w.catchUp("--timeout", "8s").Want(t, 0, `"written":1,`)
}

func TestJSONNeedsUTF8(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	name := w.sql("SELECT current_database()") + "_ascii"
	w.sql("CREATE DATABASE " + name + " TEMPLATE template0 ENCODING 'SQL_ASCII' LOCALE 'C'")
	w.to += " dbname=" + name
	w.set("note-1", `{"text": "\u00eb", "j": ["\u00eb"]}`)
	w.catchUp().Want(t, 0)
	w.define(strings.Replace(notes, "n: integer", "n: integer, j: json", 1))
	w.catchUp().Want(t, 2, "SQL_ASCII", "UTF8")
}

// BenchmarkFill fills a new table with the command. The baseline reads the same feed and drops it.
func BenchmarkFill(b *testing.B) {
	const rows = 200_000
	w := newWorld(b, 1)
	w.fill(rows, "a text of some thirty characters")
	w.define(notes + "\nindexes: [n]") // waits for all rows
	measure := func(name string, run func()) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				run()
			}
			b.ReportMetric(float64(rows*b.N)/b.Elapsed().Seconds(), "rows/s")
		})
	}
	measure("feed", func() {
		for page, err := range w.db.FollowView(b.Context(), "notes", "") {
			if must(page, err).CaughtUp {
				break
			}
		}
	})
	measure("sink", func() {
		w.sql("DROP TABLE IF EXISTS notes")
		w.catchUp().Want(b, 0, fmt.Sprintf(`"written":%d`, rows))
	})
}
