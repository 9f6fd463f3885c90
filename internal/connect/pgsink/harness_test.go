//go:build integration && postgres

package pgsink_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// world is a cluster of processes with the view notes, and a new database.
type world struct {
	t     testing.TB
	nodes *servertest.Processes
	db    *client.Client
	pg    *pgconn.PgConn
	to    string // for sinks; through PgBouncer if FIRN_POOLER_PORT is set
}

const notes = "view: notes\ncategory: note\nhistory: false\ncolumns: {text: text, n: integer}"

func newWorld(t testing.TB, nodes int) *world {
	server := os.Getenv("FIRN_POSTGRES")
	if server == "" {
		t.Fatal("FIRN_POSTGRES is not set; .ci/run postgres starts a server and sets it")
	}
	name := "sink_" + strings.ReplaceAll(firn.NewID().String(), "-", "")
	admin := must(pgconn.Connect(t.Context(), server))
	defer admin.Close(t.Context())
	must(admin.Exec(t.Context(), "CREATE DATABASE "+name+" TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'").ReadAll())
	w := &world{t: t, nodes: servertest.Spawn(t, nodes), to: server + " dbname=" + name}
	w.db, w.pg = w.nodes.Dial(), must(pgconn.Connect(t.Context(), w.to))
	if port := os.Getenv("FIRN_POOLER_PORT"); port != "" {
		w.to += " port=" + port
	}
	t.Cleanup(func() { w.pg.Conn().Close() })
	w.define(notes)
	return w
}

func (w *world) firn(args ...string) servertest.Ran {
	return servertest.Firn(w.t, "", append(args, "--addr", w.nodes.Addresses)...)
}

func (w *world) define(source string) {
	w.t.Helper()
	servertest.Firn(w.t, source, "view", "create", "-", "--wait", "--addr", w.nodes.Addresses).Want(w.t, 0)
}

func (w *world) set(stream, data string) {
	must(w.db.Append(w.t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: "Set", Data: []byte(data)})))
}

// fill sets note-0 and so on.
func (w *world) fill(rows int, text string) {
	var writes []firn.Write
	for i := range rows {
		writes = append(writes, firn.To(fmt.Sprint("note-", i), firn.Any, firn.Draft{Type: "Set", Data: fmt.Appendf(nil, `{"text":%q,"n":%d}`, text, i)}))
		if len(writes) == 100 || i == rows-1 {
			must(w.db.Append(w.t.Context(), writes...))
			writes = nil
		}
	}
}

// sql returns the rows of the last statement, as psql -At prints them.
func (w *world) sql(statements string) string {
	results := must(w.pg.Exec(w.t.Context(), statements).ReadAll())
	var lines []string
	for _, row := range results[len(results)-1].Rows {
		var cells []string
		for _, cell := range row {
			cells = append(cells, string(cell))
		}
		lines = append(lines, strings.Join(cells, "|"))
	}
	return strings.Join(lines, "\n")
}

func (w *world) want(statements, want string) {
	w.t.Helper()
	if got := w.sql(statements); got != want {
		w.t.Errorf("%s\n got %s\nwant %s", statements, got, want)
	}
}

func (w *world) has(table string) bool { return w.sql("SELECT to_regclass('"+table+"')") != "" }

// awaitEqual waits until the table has the rows that Firn answers.
func (w *world) awaitEqual() {
	w.t.Helper()
	const query = "SELECT _key, coalesce(text, ''), coalesce(n, -1), _position FROM notes ORDER BY _key"
	var lines []string
	for _, row := range must(w.db.SQL(w.t.Context(), firn.SQLQuery{SQL: query})).Rows {
		lines = append(lines, fmt.Sprintf("%v|%v|%v|%v", row...))
	}
	want := strings.Join(lines, "\n")
	testenv.Await(w.t, "the table to equal the view", func() bool { return w.has("notes") && w.sql(query) == want })
}

func (w *world) catchUp(flags ...string) servertest.Ran {
	return w.firn(append([]string{"sink", "postgres", "notes", "--to", w.to, "--until-caught-up"}, flags...)...)
}

func jsonText(text string) string { return string(must(json.Marshal(text))) }

// running is a sink that runs until it is killed.
type running struct {
	*exec.Cmd
	log *servertest.Log
}

func (w *world) start() running {
	r := running{exec.Command(servertest.Binary(w.t), "sink", "postgres", "notes", "--to", w.to, "--addr", w.nodes.Addresses), new(servertest.Log)}
	r.Stderr = r.log
	if err := r.Start(); err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() {
		if r.kill(); w.t.Failed() {
			w.t.Logf("a sink said:\n%s", r.log)
		}
	})
	return r
}

func (r running) kill() {
	_ = r.Process.Kill() // it may have ended
	_ = r.Wait()
}

func (w *world) awaitNote(r running, text string) {
	w.t.Helper()
	testenv.Await(w.t, "the sink to say "+text, func() bool { return strings.Contains(r.log.String(), text) })
}
