//go:build integration

package importer_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/importer/file"
	"github.com/firndb/firn/internal/connect/importer/importtest"
)

// table returns a file with a row for each word of "a0 a1 b0": a stream and a version.
func table(words string) string {
	text := "stream,version,type,data\n"
	for word := range strings.FieldsSeq(words) {
		text += fmt.Sprintf("%s-1,%s,%s,1\n", word[:1], word[1:], word)
	}
	return text
}

func typesOf(t *testing.T, db firn.Store) string {
	var types []string
	for _, e := range importtest.Events(t, db) {
		types = append(types, e.Type)
	}
	return strings.Join(types, " ")
}

func TestAStreamsOwnOrderWins(t *testing.T) {
	for _, test := range []struct {
		rows, want, note string
		allowGaps        bool
	}{
		{rows: "a0 a2 b0 a1 a3", want: "a0 b0 a1 a2 a3", note: "1 line came before an earlier one"},
		{rows: "a0 a3 b0 a1", want: "a0 b0 a1", note: "-:3: column 2 (version): version 3 of stream \"a-1\" comes after version 1, so 2 is missing"},
		{rows: "a5 b3 a9 a7 b4 a12", want: "a5 b3 a7 a9 b4 a12", allowGaps: true},
		{rows: "a0 a1 a0", want: "a0 a1", note: "use --ignore-versions"},
		{rows: "a1 a0 a1 a1", want: "a0 a1", note: "two streams may have been mapped to the same name"},
	} {
		db := importtest.NewStore()
		_, notes := run(t, db, table(test.rows), func(o *importer.Options) { o.AllowGaps = test.allowGaps })
		if got := typesOf(t, db); got != test.want || !strings.Contains(notes, test.note) {
			t.Errorf("%s gives %s; want %s\n%s", test.rows, got, test.want, notes)
		}
	}
}

// interruptedStore fails after some appends.
type interruptedStore struct {
	importer.Store
	appends int
}

func (s *interruptedStore) Append(ctx context.Context, writes ...firn.Write) (firn.Appended, error) {
	if s.appends--; s.appends < 0 {
		return firn.Appended{}, errors.New("interrupted")
	}
	return s.Store.Append(ctx, writes...)
}

func TestHeldEventsSurviveAnInterruption(t *testing.T) {
	text := table("a2 b1 a1 c0 a0 c1 b0")
	single := func(o *importer.Options) { o.Batch = 1 }
	for appends := 2; appends < 8; appends++ {
		db := importtest.NewStore()
		f, err := file.Open(t.Context(), file.Options{Path: "-", Stdin: strings.NewReader(text)})
		if err != nil {
			t.Fatal(err)
		}
		o := importtest.Options(func(string) {})
		single(&o)
		if _, err := importer.FromFile(t.Context(), &interruptedStore{db, appends}, &f.File, o); err == nil {
			t.Fatalf("%d appends were enough", appends)
		}
		f.Close()
		r, notes := run(t, db, text, single)
		if got := typesOf(t, db); got != "c0 a0 a1 a2 c1 b0 b1" || r.Events != 7 || r.AlreadyStored != 0 {
			t.Errorf("after %d appends: %s, %+v\n%s", appends, got, r, notes)
		}
	}
}

func TestACorrectedRowReleasesItsSuccessors(t *testing.T) {
	db, text := importtest.NewStore(), table("b0 a1 b1 a0 b2")
	named := func(o *importer.Options) { o.Name = "feed" }
	if r, notes := run(t, db, strings.Replace(text, "a0,1", "a0,{", 1), named); typesOf(t, db) != "b0 b1" {
		t.Errorf("%+v\n%s", r, notes)
	}
	if r, notes := run(t, db, text, named); typesOf(t, db) != "b0 b1 a0 a1 b2" || r.Events != 5 {
		t.Errorf("%s, %+v\n%s", typesOf(t, db), r, notes)
	}
}

func TestADeletedRowReleasesItsSuccessors(t *testing.T) {
	db := importtest.NewStore()
	named := func(o *importer.Options) { o.Name, o.AllowGaps = "feed", true }
	run(t, db, strings.Replace(table("b0 a1 b1 a0 b2"), "a0,1", "a0,{", 1), named)
	if _, notes := run(t, db, table("b0 a1 b1 b2"), named); typesOf(t, db) != "b0 b1 a1 b2" {
		t.Errorf("%s\n%s", typesOf(t, db), notes)
	}
}

func TestALaterExportHasRenamedAStream(t *testing.T) {
	const rails = "event_id,event_type,data,metadata,created_at,stream,position\n%032d,Paid,{},,2020-01-01 09:00,%s,\n"
	db := importtest.NewStore()
	run(t, db, fmt.Sprintf(rails, 1, "all"), plain)
	if r, notes := run(t, db, fmt.Sprintf(rails, 1, "Order-1"), plain); r.AlreadyStored != 1 || !strings.Contains(notes, "from an earlier import") {
		t.Errorf("%+v\n%s", r, notes)
	}

	const marten = "seq_id,id,stream_id,version,type,data,is_archived\n1,%032d,a-1,1,Old,{},%s\n"
	run(t, db, fmt.Sprintf(marten, 2, "f"), plain)
	reused := fmt.Sprintf(marten+"2,%032d,a-1,1,New,{},f\n", 2, "t", 3)
	if _, notes := run(t, db, reused, plain); typesOf(t, db) != "Paid Old" || !strings.Contains(notes, "reused its name") {
		t.Errorf("%s\n%s", typesOf(t, db), notes)
	}
}

func TestLiveEventsContinueAnArchivedStream(t *testing.T) {
	const marten = "seq_id,stream_id,version,type,data,is_archived\n1,a-1,1,Old,{},t\n2,a-1,2,New,{},f\n"
	db := importtest.NewStore()
	_, notes := run(t, db, marten, plain)
	if events := importtest.Events(t, db); len(events) != 2 || events[0].Stream != "a-1" {
		t.Errorf("%s%s", importtest.Listing(t, db), notes)
	}
}
