//go:build integration && postgres

package postgres_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/importer/importtest"
	"github.com/firndb/firn/internal/connect/importer/mapping"
	"github.com/firndb/firn/internal/connect/importer/postgres"
)

// database is a connection to a database that a test has to itself.
type database struct {
	t    *testing.T
	url  string
	conn *pgx.Conn

	mapping mapping.Options // for its imports
	notes   string          // of its last import, once that has ended
}

// newDatabase creates a database with the tables of testdata/NAME.sql, on the server that
// FIRN_POSTGRES names in the form "host=/tmp/socket user=postgres".
func newDatabase(t *testing.T, systems ...string) *database {
	t.Helper()
	settings := url.Values{}
	for setting := range strings.FieldsSeq(os.Getenv("FIRN_POSTGRES")) {
		key, value, _ := strings.Cut(setting, "=")
		settings.Set(key, value)
	}
	if len(settings) == 0 {
		t.Fatal("FIRN_POSTGRES is not set; .ci/run postgres starts a server and sets it")
	}
	name := "import_" + strings.ToLower(rand.Text())
	server := connect(t, "postgres:///postgres?"+settings.Encode())
	server.exec("CREATE DATABASE " + name + " TEMPLATE template0 ENCODING 'UTF8'")
	t.Cleanup(func() { server.exec("DROP DATABASE " + name + " WITH (FORCE)") })
	db := connect(t, "postgres:///"+name+"?"+settings.Encode())
	for _, system := range systems {
		script, err := os.ReadFile("testdata/" + system + ".sql")
		must(t, err)
		db.exec(string(script))
	}
	return db
}

func connect(t *testing.T, url string) *database {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), url)
	must(t, err)
	t.Cleanup(func() { conn.Close(context.Background()) })
	return &database{t: t, url: url, conn: conn}
}

func (db *database) exec(sql string) {
	db.t.Helper()
	if _, err := db.conn.Exec(context.Background(), sql); err != nil {
		db.t.Errorf("%s: %v", sql, err)
	}
}

// importURL leads through the PgBouncer on the port FIRN_POOLER_PORT, if that is set.
func (db *database) importURL() string {
	if port := os.Getenv("FIRN_POOLER_PORT"); port != "" {
		return db.url + "&port=" + port
	}
	return db.url
}

func (db *database) open(table string) (importer.Source, error) {
	s, err := postgres.Open(db.t.Context(), postgres.Options{URL: db.importURL(), Table: table, Mapping: db.mapping, Timeout: time.Minute, Note: func(string) {}})
	if err == nil {
		db.t.Cleanup(func() { s.Close() })
	}
	return s, err
}

// importTo runs an import that keeps times.
func (db *database) importTo(ctx context.Context, store importer.Store, changes ...func(*importer.Options)) (*importer.Result, error) {
	source, err := db.open("")
	if err != nil {
		return nil, err
	}
	defer source.Close()
	notes := ""
	defer func() { db.notes = notes }()
	o := importtest.Options(func(line string) { notes += line + "\n" })
	o.KeepTime, o.Mapping = true, db.mapping.String()
	for _, change := range changes {
		change(&o)
	}
	return importer.FromSource(ctx, store, source, o)
}

// mustImport runs an import that must succeed.
func (db *database) mustImport(store importer.Store, changes ...func(*importer.Options)) *importer.Result {
	db.t.Helper()
	result, err := db.importTo(db.t.Context(), store, changes...)
	if err != nil {
		db.t.Fatalf("%s%v", db.notes, err)
	}
	return result
}

// importFails runs an import whose notes or error must have these words.
func (db *database) importFails(store importer.Store, words string, changes ...func(*importer.Options)) {
	db.t.Helper()
	if _, err := db.importTo(db.t.Context(), store, changes...); err == nil || !strings.Contains(db.notes+err.Error(), words) {
		db.t.Fatalf("%sthe error is %v; want one with %q", db.notes, err, words)
	}
}

func (db *database) wantNote(words string) {
	db.t.Helper()
	if !strings.Contains(db.notes, words) {
		db.t.Errorf("no note has %q:\n%s", words, db.notes)
	}
}

func again(o *importer.Options) { o.Again = true }

// wantStreams compares a store's events with a list like "cart-1/0:Opened cart-1/1:Closed".
func wantStreams(t *testing.T, store firn.Store, want string) {
	t.Helper()
	if got := streamsOf(t, store); got != want {
		t.Fatalf("the store has\n%s\nwant\n%s", got, want)
	}
}

func streamsOf(t *testing.T, store firn.Store) string {
	var all []string
	for _, e := range importtest.Events(t, store) {
		all = append(all, fmt.Sprintf("%s/%d:%s", e.Stream, e.Revision, e.Type))
	}
	return strings.Join(all, " ")
}

// awaitStreams waits until an import that follows has stored these events.
func awaitStreams(t *testing.T, store firn.Store, want string) {
	t.Helper()
	for end := time.Now().Add(time.Minute); streamsOf(t, store) != want && time.Now().Before(end); {
		time.Sleep(20 * time.Millisecond)
	}
	wantStreams(t, store, want)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, words string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), words) {
		t.Fatalf("the error is %v; want one with %q", err, words)
	}
}
