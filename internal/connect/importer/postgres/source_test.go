//go:build integration && postgres

package postgres_test

import (
	"bytes"
	"fmt"
	"os/exec"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/importer/file"
	"github.com/firndb/firn/internal/connect/importer/importtest"
)

func TestSystems(t *testing.T) {
	t.Parallel()
	datadriven.RunTest(t, "testdata/systems.txt", func(t *testing.T, d *datadriven.TestData) string {
		db, store := newDatabase(t, d.Cmd), importtest.NewStore()
		for range 2 {
			_, err := db.importTo(t.Context(), store)
			must(t, err)
		}
		recorded := "recorded:"
		for _, e := range importtest.Events(t, store) {
			recorded += e.Time.Format(" 2006-01-02T15:04")
		}
		return importtest.Listing(t, store) + recorded
	})
}

func TestEachExportOfPsqlGivesTheSameEvents(t *testing.T) {
	t.Parallel()
	db, direct := newDatabase(t, "messagedb"), importtest.NewStore()
	_, err := db.importTo(t.Context(), direct)
	must(t, err)
	const table = " message_store.messages "
	for _, args := range [][]string{
		{"--csv", "-c", "TABLE" + table},
		{"-A", "-c", "TABLE" + table},
		{"-A", "-F", "\t", "-c", "TABLE" + table},
		{"-At", "-c", "SELECT row_to_json(m) FROM" + table + "m"},
		{"-At", "-c", "SELECT json_agg(m) FROM" + table + "m"},
		{"-At", "-c", "SELECT jsonb_pretty(to_jsonb(m)) FROM" + table + "m"},
		{"-c", "COPY" + table + "TO STDOUT (HEADER)"},
		{"-c", "COPY" + table + "TO STDOUT (HEADER, FORMAT csv, DELIMITER '\t')"},
		{"-c", "COPY" + table + "TO STDOUT (HEADER, FORMAT csv, DELIMITER ';', FORCE_QUOTE *, NULL 'NULL')"},
	} {
		text, err := exec.Command("psql", append([]string{"-X", db.url}, args...)...).Output()
		must(t, err)
		f, err := file.Open(t.Context(), file.Options{Path: "-", Stdin: bytes.NewReader(text)})
		must(t, err)
		store := importtest.NewStore()
		_, err = importer.FromFile(t.Context(), store, &f.File, importtest.Options(func(string) {}))
		f.Close()
		if got, want := importtest.Listing(t, store), importtest.Listing(t, direct); err != nil || got != want {
			t.Errorf("psql %q: %v\n%swant\n%s", args, err, got, want)
		}
	}
}

func TestChoiceOfTheTable(t *testing.T) {
	t.Parallel()
	_, err := newDatabase(t).open("")
	wantError(t, err, "has no table of Marten")

	db := newDatabase(t, "marten", "messagedb")
	db.exec(`ALTER SCHEMA message_store RENAME TO "odd ""{id}"`)
	_, err = db.open("")
	wantError(t, err, `public.mt_events (Marten), odd "{id}.messages (Message DB)`)
	source, err := db.open("messages")
	must(t, err)
	if activity, err := source.Activity(t.Context()); err != nil || activity.Ahead != 2 {
		t.Errorf("%d events, %v", activity.Ahead, err)
	}

	db.exec("CREATE SEQUENCE mt_events_sequence_acme")
	_, err = db.open("public")
	wantError(t, err, "a sequence for each tenant")
	db.exec("ALTER SEQUENCE mt_events_sequence CACHE 20")
	_, err = db.open("public.mt_events")
	wantError(t, err, "CACHE")
}

func TestAnotherTableUnderTheSameName(t *testing.T) {
	t.Parallel()
	db, store := newDatabase(t, "messagedb"), importtest.NewStore()
	_, err := db.importTo(t.Context(), store)
	must(t, err)
	db.exec("UPDATE message_store.messages SET id = gen_random_uuid()")
	_, err = db.importTo(t.Context(), store)
	wantError(t, err, "if it is another database")
}

func TestWrongRowIsCorrectedAtTheSource(t *testing.T) {
	t.Parallel()
	db, store := newDatabase(t, "messagedb"), importtest.NewStore()
	db.exec("UPDATE message_store.messages SET type = '' WHERE position = 0;" + insert("Other"))
	for range 2 {
		_, err := db.importTo(t.Context(), store)
		wantError(t, err, "the import stopped at this event, after storing 0 events")
		wantTypes(t, store, "")
	}
	db.exec("UPDATE message_store.messages SET type = 'Placed' WHERE type = ''")
	_, err := db.importTo(t.Context(), store)
	must(t, err)
	wantTypes(t, store, "Placed Paid Other")
}

func TestTagsOfMarten(t *testing.T) {
	t.Parallel()
	db, store := newDatabase(t, "marten"), importtest.NewStore()
	db.exec(`CREATE TABLE mt_event_tag_course (value text, seq_id bigint, PRIMARY KEY (value, seq_id));
		CREATE TABLE mt_event_tag_student (value integer, seq_id bigint, PRIMARY KEY (value, seq_id));
		INSERT INTO mt_event_tag_course VALUES ('c2', 1), ('c1', 1);
		INSERT INTO mt_event_tag_student VALUES (7, 1)`)
	_, err := db.importTo(t.Context(), store)
	must(t, err)
	events := importtest.Events(t, store)
	if got := fmt.Sprint(events[0].Tags, events[1].Tags); got != "[course:c1 course:c2 student:7] []" {
		t.Errorf("the first two events have the tags %s", got)
	}
}

func TestAPathThatFindsNothing(t *testing.T) {
	t.Parallel()
	db, store := newDatabase(t, "marten_keys"), importtest.NewStore()
	db.put(1, "a-1:1 a-1:2")
	db.mapping.Data = "data.ordre"
	db.importFails(store, `--data data.ordre finds nothing: "data" has the fields`)
	wantStreams(t, store, "")
}
