//go:build integration && postgres

package postgres_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/importer/importtest"
)

func TestVersionsWinOverNumbers(t *testing.T) {
	t.Parallel()
	db := newDatabase(t, "marten_keys")
	db.put(1, "a-1:1 a-1:3 b-1:1 a-1:2 a-1:4")
	for _, flags := range []func(*importer.Options){
		func(*importer.Options) {},
		func(o *importer.Options) { o.AllowGaps = true },
		func(o *importer.Options) { o.IgnoreVersions = true },
	} {
		store := importtest.NewStore()
		db.mustImport(store, flags)
		db.wantNote("have the same 5 events")
		wantStreams(t, store, "a-1/0:v1 b-1/0:v1 a-1/1:v2 a-1/2:v3 a-1/3:v4")
	}
}

func TestHeldEventsOutlastTheRun(t *testing.T) {
	t.Parallel()
	db, store := newDatabase(t, "marten_keys"), importtest.NewStore()
	db.put(1, "a-1:1 a-1:4 a-1:3 b-1:1")
	for range 2 {
		db.importFails(store, " 2 is missing")
	}
	db.put(5, "a-1:2")
	if r := db.mustImport(store); r.Lines != 5 || r.Events != 5 || r.Appended != 3 {
		t.Errorf("%+v", r)
	}
	wantStreams(t, store, "a-1/0:v1 b-1/0:v1 a-1/1:v2 a-1/2:v3 a-1/3:v4")
}

func TestFollowWaitsForAPredecessor(t *testing.T) {
	t.Parallel()
	db, store := newDatabase(t, "marten_keys"), importtest.NewStore()
	db.put(1, "a-1:1")
	db.put(3, "a-1:4 a-1:3 b-1:2 c-1:1")
	cutOver := db.follow(store)
	db.put(7, "b-1:1")
	awaitStreams(t, store, "a-1/0:v1 c-1/0:v1 b-1/0:v1 b-1/1:v2")
	db.put(2, "a-1:2") // in a gap that was passed
	awaitStreams(t, store, "a-1/0:v1 c-1/0:v1 b-1/0:v1 b-1/1:v2 a-1/1:v2 a-1/2:v3 a-1/3:v4")
	must(t, cutOver())
}

const (
	publish = "INSERT INTO event_store_events (event_id, event_type, data, created_at) VALUES (md5('%[1]s')::uuid, '%[1]s', '{}', now());"
	link    = "INSERT INTO event_store_events_in_streams (event_id, stream) VALUES (md5('%s')::uuid, '%s');"
)

func newRails(t *testing.T) *database {
	db := newDatabase(t, "rails")
	db.exec("TRUNCATE event_store_events, event_store_events_in_streams RESTART IDENTITY")
	return db
}

func TestRailsOrdersByLinks(t *testing.T) {
	t.Parallel()
	db, direct, exported := newRails(t), importtest.NewStore(), importtest.NewStore()
	for _, event := range strings.Fields("A B C D") {
		db.exec(fmt.Sprintf(publish, event))
	}
	db.exec(fmt.Sprintf(link, "D", "s-1") + fmt.Sprintf(link, "B", "s-1") + fmt.Sprintf(link, "A", "s-1"))
	const want = "all/0:C s-1/0:D s-1/1:B s-1/2:A"
	interrupted := &failingStore{Store: direct, appends: 2}
	db.importFails(interrupted, "interrupted", func(o *importer.Options) { o.Batch = 1 })
	db.mustImport(direct)
	wantStreams(t, direct, want)
	_, err := db.importExport(exported, `SELECT e.*, coalesce(stream, 'all') AS stream, position, s.id AS link_id
		FROM event_store_events e LEFT JOIN event_store_events_in_streams s USING (event_id) ORDER BY e.id`)
	must(t, err)
	wantStreams(t, exported, want)
}

func TestFollowRailsWithOverlappingWriters(t *testing.T) {
	t.Parallel()
	db, store := newRails(t), importtest.NewStore()
	cutOver := db.follow(store)
	var writers sync.WaitGroup
	for w := range 4 {
		writer := connect(t, db.url)
		writers.Go(func() {
			for i := range 30 {
				event, pause := fmt.Sprint(w, "_", i), fmt.Sprintf("SELECT pg_sleep(%d / 100.0);", (w+1)*i%5)
				writer.exec(fmt.Sprintf(publish, event) + pause + fmt.Sprintf(link, event, "s-1") + pause)
			}
		})
	}
	writers.Wait()
	must(t, cutOver())
	var want string
	const query = "SELECT string_agg(event_type, ' ' ORDER BY s.id) FROM event_store_events JOIN event_store_events_in_streams s USING (event_id)"
	must(t, db.conn.QueryRow(t.Context(), query).Scan(&want))
	wantTypes(t, store, want)
}
