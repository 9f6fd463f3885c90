//go:build integration && postgres

package postgres_test

import (
	"bytes"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/importer/file"
	"github.com/firndb/firn/internal/connect/importer/importtest"
	"github.com/firndb/firn/server/servertest"
)

// put adds events to testdata/marten_keys.sql, numbered from first on: "a-1:1 a-1:2".
func (db *database) put(first int, events string) {
	db.t.Helper()
	for i, event := range strings.Fields(events) {
		stream, version, _ := strings.Cut(event, ":")
		db.exec(fmt.Sprintf("CALL put(%d, '%s', %s)", first+i, stream, version))
	}
}

// importExport imports what psql exports for a query.
func (db *database) importExport(store importer.Store, query string) (*importer.Result, error) {
	text, err := exec.Command("psql", "-X", db.url, "--csv", "-c", query).Output()
	must(db.t, err)
	f, err := file.Open(db.t.Context(), file.Options{Path: "-", Stdin: bytes.NewReader(text), Mapping: db.mapping})
	must(db.t, err)
	defer f.Close()
	db.notes = ""
	o := importtest.Options(func(line string) { db.notes += line + "\n" })
	o.KeepTime = true
	return importer.FromFile(db.t.Context(), store, &f.File, o)
}

// bothWays imports Marten's table into one node directly and into another as a file, twice each.
func (db *database) bothWays(check func(importer.Store)) {
	db.t.Helper()
	const export = "SELECT * FROM mt_events ORDER BY seq_id"
	direct, exported := servertest.Start(db.t, 1).Dial(), servertest.Start(db.t, 1).Dial()
	db.mustImport(direct)
	check(direct)
	_, err := db.importExport(exported, export)
	must(db.t, err)
	check(exported)
	want := importtest.Listing(db.t, direct)
	db.mustImport(exported)
	_, err = db.importExport(direct, export)
	must(db.t, err)
	for _, store := range []importer.Store{direct, exported} {
		if got := importtest.Listing(db.t, store); got != want {
			db.t.Errorf("the store has\n%swant\n%s", got, want)
		}
	}
}

func TestCompactedStreams(t *testing.T) {
	t.Parallel()
	db := newDatabase(t, "marten_keys")
	db.put(1, "a-1:1 a-1:2 a-1:3 b-1:1 c-1:1 c-1:2 a-1:4 c-1:3")
	db.exec("CALL compact('a-1', 3); CALL compact('c-1', 2)")
	db.bothWays(func(store importer.Store) {
		wantStreams(t, store, "a-1/2:Compacted<Cart> b-1/0:v1 c-1/1:Compacted<Cart> a-1/3:v4 c-1/2:v3")
		years := ""
		for _, e := range importtest.Events(t, store) {
			years += e.Time.Format(" 2006")
		}
		if years != " 2004 2004 2004 2007 2008" {
			t.Errorf("recorded in%s", years)
		}
	})
	db.importFails(importtest.NewStore(), "cannot keep its revisions")
}

func TestCompactionAfterTheImport(t *testing.T) {
	t.Parallel()
	db, store := newDatabase(t, "marten_keys"), servertest.Start(t, 1).Dial()
	db.put(1, "b-1:1 a-1:1 a-1:2")
	db.mustImport(store)
	db.put(4, "b-1:2 b-1:3 a-1:3")
	db.exec("CALL compact('a-1', 2); CALL compact('b-1', 3)")
	db.mustImport(store)
	db.wantNote(`compacted there, or come from another import), in 1 stream: "a-1"`)
	db.mustImport(store, again)
	wantStreams(t, store, "a-1/0:v1 a-1/1:v2 b-1/2:Compacted<Cart> a-1/2:v3")
}

func TestSkippedEvents(t *testing.T) {
	t.Parallel()
	db := newDatabase(t, "marten_keys")
	db.put(1, "a-1:1 a-1:2 a-1:3 a-1:4")
	early := importtest.NewStore()
	db.mustImport(early)
	db.exec(`UPDATE mt_events SET is_skipped = true, data = '{"n": 999999}' WHERE version IN (2, 4)`)
	db.bothWays(func(store importer.Store) {
		wantStreams(t, store, "a-1/0:v1 a-1/1:marten_skipped a-1/2:v3 a-1/3:marten_skipped")
		db.wantNote("is_skipped are skipped: 2")
		if listing := importtest.Listing(t, store); strings.Contains(listing, "999999") {
			t.Error(listing)
		}
	})
	db.importFails(early, "was marked as skipped after it was imported")
	db.importFails(early, "marked it as skipped after it was imported", again)
	wantTypes(t, early, "v1 v2 v3 v4")
}

func TestArchivedStreamWithTheIDOfALiveOne(t *testing.T) {
	t.Parallel()
	db := newDatabase(t, "marten_keys")
	db.put(1, "a-1:2 a-1:1 b-1:1")
	db.exec("UPDATE mt_events SET is_archived = true; UPDATE mt_streams SET is_archived = true")
	early := importtest.NewStore()
	db.mustImport(early)
	db.put(4, "a-1:1")
	db.bothWays(func(store importer.Store) {
		wantStreams(t, store, "a-1~archived/0:v1 a-1~archived/1:v2 b-1/0:v1 a-1/0:v1")
	})
	db.importFails(early, "reused its name")
	wantStreams(t, early, "a-1/0:v1 a-1/1:v2 b-1/0:v1")
}

func TestTagsOfTenants(t *testing.T) {
	t.Parallel()
	db := newDatabase(t, "marten_keys")
	db.exec(`CALL put(1, 'a-1', 1, 'acme'); CALL put(2, 'a-1', 1);
		CREATE TABLE mt_event_tag_seat AS SELECT 1 AS value, tenant_id, seq_id FROM mt_events`)
	wantTags := func(store importer.Store, want string) {
		events := importtest.Events(t, store)
		if got := fmt.Sprint(events[0].Tags, events[1].Tags); got != want {
			t.Errorf("the tags are %s; want %s", got, want)
		}
	}
	store := importtest.NewStore()
	db.mustImport(store)
	wantTags(store, "[seat:1@acme] [seat:1]")
	db.mapping.Tags = []string{"n=data.n"}
	db.bothWays(func(store importer.Store) { wantTags(store, "[n:1@acme] [n:2]") })
}

func TestTagsOfManyRows(t *testing.T) {
	t.Parallel()
	db, store := newDatabase(t, "marten_keys"), importtest.NewStore()
	db.exec(`INSERT INTO mt_events (seq_id, stream_id, version, data, type, timestamp)
			SELECT n, 'a-1', n, '{}', 'T', '2020-01-01' FROM generate_series(1, 5000) n;
		CREATE TABLE mt_event_tag_n AS SELECT seq_id AS value, seq_id FROM mt_events WHERE seq_id % 3 > 0`)
	db.mustImport(store)
	for i, e := range importtest.Events(t, store) {
		want := fmt.Sprintf("[n:%d]", i+1)
		if (i+1)%3 == 0 {
			want = "[]"
		}
		if got := fmt.Sprint(e.Tags); got != want {
			t.Fatalf("event %d has the tags %s", i+1, got)
		}
	}
}

func TestImportUnderTheOldRulesIsRefused(t *testing.T) {
	t.Parallel()
	db, store := newDatabase(t, "marten_keys"), importtest.NewStore()
	db.put(1, "a-1:1")
	stream := firn.ImportStreamPrefix + db.mustImport(store).Name
	for e, err := range store.Read(t.Context(), firn.Query{Stream: stream, Backwards: true, Limit: 1}) {
		must(t, err)
		old := firn.Draft{Type: e.Type, Data: bytes.Replace(e.Data, []byte(`"rules"`), []byte(`"other"`), 1)}
		_, err = store.AppendAt(t.Context(), e.Time, firn.To(stream, firn.Any, old))
		must(t, err)
	}
	db.put(2, "a-1:2")
	const refusal = "began under the rules of Firn 0.3 or earlier"
	db.importFails(store, refusal)
	db.importFails(store, refusal, again)
	db.importFails(store, refusal, func(o *importer.Options) { o.Name = "other" })
	wantTypes(t, store, "v1")
}
