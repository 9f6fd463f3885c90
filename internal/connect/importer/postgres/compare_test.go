//go:build integration && postgres

package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/importer/importtest"
)

// failingStore fails after some appends with times.
type failingStore struct {
	importer.Store
	appends int
}

func (s *failingStore) AppendAt(ctx context.Context, at time.Time, writes ...firn.Write) (firn.Appended, error) {
	if s.appends--; s.appends < 0 {
		return firn.Appended{}, errors.New("interrupted")
	}
	return s.Store.AppendAt(ctx, at, writes...)
}

func TestADeletedRowDoesNotHideAMissedOne(t *testing.T) {
	t.Parallel()
	db, store := newDatabase(t, "messagedb"), importtest.NewStore()
	db.exec(takeNumber + insert("Quick"))
	db.mustImport(store)
	db.exec(insertNumber + "DELETE FROM message_store.messages WHERE global_position = 1")
	db.mustImport(store)
	db.wantNote(`that the source does not have (they were deleted or compacted there, or come from another import), in 1 stream: "order-1"`)
	wantTypes(t, store, "Placed Paid Quick Slow")
}

func TestADifferenceNamesItsStreams(t *testing.T) {
	t.Parallel()
	for change, want := range map[string]string{
		"UPDATE mt_events SET version = 3 - version WHERE stream_id = 'a-1'": `1 stream: "a-1" (`,
		"UPDATE mt_events SET id = gen_random_uuid() WHERE seq_id IN (2, 3)": `2 streams: "a-1" (the source's event number 2 is missing`,
	} {
		db, store := newDatabase(t, "marten_keys"), importtest.NewStore()
		db.put(1, "a-1:1 a-1:2 b-1:1 c-1:1")
		db.mustImport(store)
		db.exec(change)
		db.importFails(store, "differ in "+want)
		wantTypes(t, store, "v1 v2 v1 v1")
	}
}

func TestStreamsThatWereChangedInFirn(t *testing.T) {
	t.Parallel()
	db, store := newDatabase(t, "marten_keys"), importtest.NewStore()
	db.put(1, "a-1:1 b-1:1 b-1:2 c-1:1 d-1:1")
	db.mustImport(store)
	_, err := store.Append(t.Context(), firn.To("a-1", firn.Any, firn.Draft{Type: "Own", Data: []byte("1")}))
	must(t, err)
	for stream, change := range map[string]firn.Life{"b-1": firn.Truncate{Before: 1}, "c-1": firn.Delete{}, "d-1": firn.Tombstone{}} {
		_, err = store.Change(t.Context(), stream, firn.Any, change)
		must(t, err)
	}
	db.mustImport(store)
	db.wantNote(`later events of its own, in 1 stream: "a-1"`)
	db.wantNote(`since they were imported, in 3 streams: "b-1", "c-1", "d-1"`)
	db.mustImport(store, again)
	db.put(6, "a-1:2")
	db.importFails(store, `stream "a-1" has a different event at revision 1`)
	wantStreams(t, store, "a-1/0:v1 b-1/1:v2 a-1/1:Own")
}

func TestSourceGoesBackWhileItIsFollowed(t *testing.T) {
	t.Parallel()
	const table = " message_store.messages "
	for name, restore := range map[string]string{
		"numbers are used again": "DELETE FROM" + table + "WHERE global_position > 2; SELECT setval('message_store.messages_global_position_seq', 2);",
		"numbers go on": "CREATE TABLE message_store.copy (LIKE" + table + "INCLUDING ALL); INSERT INTO message_store.copy SELECT * FROM" + table + "WHERE global_position <= 2;" +
			"ALTER TABLE" + table + "RENAME TO old; ALTER TABLE message_store.copy RENAME TO messages;",
	} {
		t.Run(name, func(t *testing.T) {
			db, store := newDatabase(t, "messagedb"), importtest.NewStore()
			db.exec(insert("Lost"))
			cutOver := db.follow(store)
			db.exec(restore + insert("New") + insert("Newer"))
			wantError(t, cutOver(), "restored to an earlier state")
			wantTypes(t, store, "Placed Paid Lost")
			db.mustImport(store, again)
			db.wantNote(`in 1 stream: "s-Lost"`)
			wantTypes(t, store, "Placed Paid Lost New Newer")
		})
	}
}

func TestRailsLinksAndDeletesBetweenImports(t *testing.T) {
	t.Parallel()
	db, store := newRails(t), importtest.NewStore()
	db.exec(fmt.Sprintf(publish, "Paid") + fmt.Sprintf(publish, "Placed") + fmt.Sprintf(link, "Placed", "Order-2"))
	db.mustImport(store)
	db.exec("DELETE FROM event_store_events_in_streams;" + fmt.Sprintf(link, "Paid", "Order-1"))
	for _, flags := range []func(*importer.Options){again, func(o *importer.Options) { o.Name = "other" }} {
		if r := db.mustImport(store, flags); r.Appended != 0 || r.AlreadyStored != 2 {
			t.Errorf("%+v", r)
		}
		db.wantNote(`when they were imported, in 2 streams: "Order-1", "all"`)
	}
	db.mapping.ID = "="
	db.importFails(store, "could store its events twice", again)
	db.importFails(store, "could store its events twice", func(o *importer.Options) { o.Name = "third" })
	wantStreams(t, store, "all/0:Paid Order-2/0:Placed")
}

func TestOtherFlagsDoNotSplitAStream(t *testing.T) {
	t.Parallel()
	db, store := newDatabase(t, "marten_keys"), importtest.NewStore()
	db.put(1, "a:1 a:2")
	db.mustImport(store)
	db.mapping.Category = "cart"
	db.mustImport(store, again)
	db.put(3, "a:3")
	const split = `the earlier events of stream "cart-a" are in Firn as "a"`
	db.importFails(store, split)
	db.importFails(store, split, again)
	wantStreams(t, store, "a/0:v1 a/1:v2")
}

// Without a pooler, the other client has a connection of its own.
func TestOtherClientsAreNotDisturbed(t *testing.T) {
	t.Parallel()
	db, store := newDatabase(t, "messagedb"), importtest.NewStore()
	other := connect(t, db.importURL()+"&default_query_exec_mode=simple_protocol")
	check := func() {
		var changed []string
		const query = "SELECT array(SELECT name FROM pg_settings WHERE name IN ('row_security', 'jit', 'bytea_output') AND source = 'session')"
		if err := other.conn.QueryRow(t.Context(), query).Scan(&changed); err != nil || len(changed) > 0 {
			t.Errorf("changed settings: %v, %v", changed, err)
		}
	}
	db.mustImport(store)
	check()
	ctx, stop := context.WithCancel(t.Context())
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for ctx.Err() == nil && !t.Failed() {
			check()
		}
	}()
	defer func() { stop(); <-stopped }()
	for range 10 {
		db.mustImport(store, again)
	}
}
