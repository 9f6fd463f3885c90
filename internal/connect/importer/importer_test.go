//go:build integration

package importer_test

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/importer/file"
	"github.com/firndb/firn/internal/connect/importer/importtest"
)

// run imports a text, and returns the result with the notes and the error. An import that stops has
// an empty result.
func run(t *testing.T, db importer.Store, text string, change func(*importer.Options)) (*importer.Result, string) {
	t.Helper()
	f, err := file.Open(t.Context(), file.Options{Path: "-", Stdin: strings.NewReader(text)})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	notes := ""
	o := importtest.Options(func(line string) { notes += line + "\n" })
	change(&o)
	r, err := importer.FromFile(t.Context(), db, &f.File, o)
	return cmp.Or(r, &importer.Result{}), fmt.Sprint(notes, err)
}

func plain(*importer.Options)      {}
func keepTime(o *importer.Options) { o.KeepTime = true }

// rows returns a table with a stream's versions from, up to but not including to.
func rows(stream string, from, to int) string {
	text := "stream,version,type,data\n"
	for v := from; v < to; v++ {
		text += fmt.Sprintf("%s,%d,T,%[2]d\n", stream, v)
	}
	return text
}

func TestDryRunForetellsTheImport(t *testing.T) {
	db := importtest.NewStore()
	run(t, db, rows("a-1", 0, 3)+rows("gone-1", 0, 1), plain)
	if _, err := db.Change(t.Context(), "gone-1", firn.Any, firn.Tombstone{}); err != nil {
		t.Fatal(err)
	}
	text := rows("a-1", 0, 10) + rows("gone-1", 1, 3) + strings.Repeat("b-1,0,T,{\n", 7)
	before, _, _ := db.Head(t.Context(), firn.Consistency{})
	dry, notes := run(t, db, text, func(o *importer.Options) { o.DryRun = true })
	if after, _, _ := db.Head(t.Context(), firn.Consistency{}); after != before {
		t.Errorf("the head moved from %d to %d", before, after)
	}
	if strings.Count(notes, ": would store: ") != 5 || strings.Count(notes, ": would refuse: ") != 9 {
		t.Error(notes)
	}
	if dry.Appended != 7 || dry.AlreadyStored != 3 || dry.Refused != 9 {
		t.Errorf("%d appended, %d stored already, %d refused", dry.Appended, dry.AlreadyStored, dry.Refused)
	}
	if _, notes := run(t, db, text, plain); !strings.HasPrefix(notes[strings.LastIndex(notes, "\n")+1:], "-:13: ") || len(importtest.Events(t, db)) != 10 {
		t.Errorf("%s%s", importtest.Listing(t, db), notes)
	}
}

func TestVersionsContinueFromTheStore(t *testing.T) {
	db := importtest.NewStore()
	run(t, db, rows("a-1", 1, 4), plain)
	if r, notes := run(t, db, rows("a-1", 5, 7), plain); r.Appended != 0 || !strings.Contains(notes, "version 4 is missing") {
		t.Errorf("%d appended: %s", r.Appended, notes)
	}
	if r, notes := run(t, db, rows("a-1", 3, 7), plain); r.Appended != 3 || r.AlreadyStored != 1 {
		t.Errorf("%d appended: %s", r.Appended, notes)
	}
}

func TestTimesOfRowsMayGoBack(t *testing.T) {
	db, text := importtest.NewStore(), "stream,type,data,time\n"
	for _, year := range []int{2001, 2003, 2001, 2999, 2004} { // the file grows, so each is a new run
		text += fmt.Sprintf("a-1,T,1,%d-01-01T00:00:00Z\n", year)
		run(t, db, text, func(o *importer.Options) { o.KeepTime, o.AllowOlder, o.Name = true, true, "growing" })
	}
	got := ""
	for _, e := range importtest.Events(t, db) {
		got += fmt.Sprintf("%d/%d ", e.Time.Year(), e.Occurred.Year())
	}
	if want := "2001/2001 2003/2003 2003/2001 2003/2999 2004/2004 "; got != want {
		t.Errorf("recorded/occurred: %s; want %s", got, want)
	}
}

func TestAdviceWhenTimesCannotBeKept(t *testing.T) {
	const event = `{"specversion":"1.0","source":"s","subject":"a-%d","type":"T","id":"%[1]d","time":"%[1]d-01-01T00:00:00Z"}` + "\n"
	db := importtest.NewStore()
	if r, notes := run(t, db, fmt.Sprintf(event, 2000)+fmt.Sprintf(event, 2002)+fmt.Sprintf(event, 2001), keepTime); r.OwnTime != 2 || strings.Contains(notes, "new store") {
		t.Errorf("the file goes back in time: %s", notes)
	}
	for _, dry := range []bool{true, false} {
		_, notes := run(t, db, fmt.Sprintf(event, 2003), func(o *importer.Options) { o.KeepTime, o.DryRun = true, dry })
		if !strings.Contains(notes, "--admin-token-file") {
			t.Errorf("the store has later events: %s", notes)
		}
	}
}

func TestAFailedAttemptLeavesTheStoreEmpty(t *testing.T) {
	db := importtest.NewStore()
	const text = "stream,type,data,time\na-1,T,%s,2001-01-01T00:00:00Z\n"
	run(t, db, fmt.Sprintf(text, "{"), keepTime)
	if r, notes := run(t, db, fmt.Sprintf(text, "{}"), keepTime); r.OwnTime != 1 {
		t.Error(notes)
	}
}

// largeStore claims to have millions of events.
type largeStore struct{ importer.Store }

func (s largeStore) Head(ctx context.Context, c firn.Consistency) (firn.Position, time.Time, error) {
	head, at, err := s.Store.Head(ctx, c)
	return head + 5<<20, at, err
}

func TestCorrectedFileBeyondTheWindowOfIDs(t *testing.T) {
	db := largeStore{firn.NewMemory(firn.MemoryOptions{Window: 5}).(importer.Store)}
	text := rows("a-1", 0, 30) + rows("b-1", 0, 33) + rows("c-1", 0, 30)
	small := func(o *importer.Options) { o.Batch = 16 }
	run(t, db, strings.Replace(text, "b-1,0,T,0", "b-1,0,T,{", 1), small)
	if r, notes := run(t, db, text, small); r.Appended != 63 || r.AlreadyStored != 30 {
		t.Errorf("%d appended, %d stored already: %s", r.Appended, r.AlreadyStored, notes)
	}
}
