//go:build integration && postgres

package postgres_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/importer/importtest"
)

const (
	takeNumber   = "SELECT nextval('message_store.messages_global_position_seq');"
	insertNumber = "INSERT INTO message_store.messages (global_position, stream_name, type) VALUES (3, 'slow-1', 'Slow');"
)

// insert returns the SQL that adds an event to a new stream of Message DB.
func insert(typ string) string {
	return fmt.Sprintf("INSERT INTO message_store.messages (stream_name, type) VALUES ('s-%s', '%[1]s');", typ)
}

func wantTypes(t *testing.T, store importer.Store, want string) {
	t.Helper()
	var types []string
	for _, e := range importtest.Events(t, store) {
		types = append(types, e.Type)
	}
	if got := strings.Join(types, " "); got != want {
		t.Fatalf("the store has %s; want %s", got, want)
	}
}

func impatient(o *importer.Options) { o.Timeout = 2 * time.Second }

func TestCommitsOutOfOrder(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ begin, end, want string }{
		"commit":              {insert("Slow"), "COMMIT", "Placed Paid Slow Quick"},
		"rollback":            {insert("Slow"), "ROLLBACK", "Placed Paid Quick"},
		"only a number taken": {takeNumber, insertNumber + "COMMIT", "Placed Paid Slow Quick"},
		"in a savepoint":      {"SAVEPOINT s;" + takeNumber + "ROLLBACK TO s", insertNumber + "COMMIT", "Placed Paid Slow Quick"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, store := newDatabase(t, "messagedb"), importtest.NewStore()
			connect(t, db.url).exec("BEGIN; CREATE TABLE unrelated (); TABLE message_store.messages") // never ends
			slow := connect(t, db.url)
			slow.exec("BEGIN;" + test.begin)
			db.exec(insert("Quick"))
			_, err := db.importTo(t.Context(), store, impatient)
			wantError(t, err, fmt.Sprintf("process %d, which can still commit global_position 3", slow.conn.PgConn().PID()))
			wantTypes(t, store, "Placed Paid")
			slow.exec(test.end)
			_, err = db.importTo(t.Context(), store)
			must(t, err)
			wantTypes(t, store, test.want)
		})
	}
}

// follow returns once an import has caught up. cutOver ends it.
func (db *database) follow(store importer.Store, changes ...func(*importer.Options)) (cutOver func() error) {
	ctx, cancel := context.WithCancel(db.t.Context())
	caughtUp, ended := make(chan struct{}), make(chan error, 1)
	go func() {
		_, err := db.importTo(ctx, store, append(changes, func(o *importer.Options) {
			note := o.Note
			o.Follow, o.Note = true, func(line string) {
				if note(line); strings.Contains(line, "caught up") {
					close(caughtUp)
				}
			}
		})...)
		ended <- err
	}()
	select {
	case <-caughtUp:
	case err := <-ended:
		db.t.Fatal(err)
	}
	return func() error { cancel(); return <-ended }
}

func TestFollowManyWriters(t *testing.T) {
	t.Parallel()
	db, store := newDatabase(t, "messagedb"), importtest.NewStore()
	cutOver := db.follow(store)
	var writers sync.WaitGroup
	for w := range 6 {
		writer := connect(t, db.url)
		writers.Go(func() {
			for i := range 40 {
				end := []string{"COMMIT", "COMMIT", "ROLLBACK"}[(w+i)%3]
				writer.exec(fmt.Sprintf("BEGIN; %s SELECT pg_sleep(%d / 100.0); %s", insert(fmt.Sprint(w, "_", i)), w*i%7, end))
				if w == 0 && i == 20 {
					writer.exec("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'firn import'")
				}
			}
		})
	}
	writers.Wait()
	must(t, cutOver())
	var want string
	must(t, db.conn.QueryRow(t.Context(), "SELECT string_agg(type, ' ' ORDER BY global_position) FROM message_store.messages").Scan(&want))
	wantTypes(t, store, want)
}

func TestNoCutOverWhileSomebodyWrites(t *testing.T) {
	t.Parallel()
	db := newDatabase(t, "messagedb")
	cutOver := db.follow(importtest.NewStore(), impatient)
	db.exec("BEGIN;" + insert("Slow"))
	wantError(t, cutOver(), "no cut-over")
}
