//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/servertest"
)

func TestAppendHistory(t *testing.T) {
	t.Parallel()
	ctx, db := t.Context(), servertest.Start(t, 1).Dial()
	years := func(years ...int) (times []time.Time) {
		for _, year := range years {
			times = append(times, time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC))
		}
		return times
	}
	to := func(stream string) firn.Write {
		return firn.To(stream, firn.Any, firn.Draft{ID: firn.NewID(), Type: "T"})
	}
	writes := []firn.Write{firn.Check("gate", firn.None), to("a-1"), to("b-1"), to("a-1")}
	for _, repeated := range []bool{false, true} {
		done, err := db.AppendHistory(ctx, years(2000, 2001, 2001, 2003), writes...)
		if err != nil || done.Repeated != repeated || done.Position != 3 || len(done.Writes) != 3 || done.Time.Year() != 2001 {
			t.Fatalf("%+v, %v", done, err)
		}
	}
	for name, test := range map[string]struct {
		times []time.Time
		want  firn.Kind
	}{
		"before the last event": {years(2002, 2004), firn.ErrConflict},
		"going back":            {years(2005, 2004), firn.ErrConflict},
		"in the future":         {years(2004, 2999), firn.ErrConflict},
		"before 1970":           {years(1969, 2004), firn.ErrInvalid},
		"too few":               {years(2004), firn.ErrInvalid},
	} {
		if _, err := db.AppendHistory(ctx, test.times, to("a-1"), to("b-1")); !errors.Is(err, test.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
	got := ""
	for e, err := range db.Read(ctx, firn.Query{All: true}) {
		if err != nil {
			t.Fatal(err)
		}
		got += fmt.Sprintf("%s@%d %d %d/%d, ", e.Stream, e.Revision, e.Time.Year(), e.Index, e.Count)
	}
	if want := "a-1@0 2001 0/2, b-1@0 2001 1/2, a-1@1 2003 0/1, "; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
