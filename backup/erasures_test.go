//go:build integration

package backup_test

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/internal/testing/strictfs"
)

// A cluster that was restored without the list knows fewer erasures than the place.
func TestErasuresOutliveBackups(t *testing.T) {
	s, fs := newStore(t), vfs.NewCrashableMem()
	place, err := backup.Create(strictfs.Wrap(fs), "place")
	if err != nil {
		t.Fatal(err)
	}
	a, b := firn.Erasure{ID: firn.ID{1}, Stream: "a"}, firn.Erasure{ID: firn.ID{2}, Stream: "b"}
	sameID := firn.Erasure{ID: a.ID, Stream: "c"}
	for i, erasures := range [][]firn.Erasure{{a}, {a, b}, {sameID}} {
		taking, err := place.Take()
		if err != nil {
			t.Fatal(err)
		}
		from := backup.Source{Taken: time.Unix(int64(i), 0), Local: i == 2}
		m, err := taking.Receive(t.Context(), bytes.NewReader(s.image(taking.Held())), from, func(int64) {})
		if err == nil {
			err = taking.AddErasures(m, erasures)
		}
		if err == nil {
			_, err = taking.Keep(1)
		}
		if err != nil || taking.Close() != nil {
			t.Fatal(err)
		}
	}
	if place, err = backup.Open(fs.CrashClone(vfs.CrashCloneCfg{}), "place"); err != nil {
		t.Fatal(err)
	}
	all, until, err := place.Erasures()
	same := slices.EqualFunc(all, []string{"a", "b", "c"}, func(e firn.Erasure, stream string) bool { return e.Stream == stream })
	if err != nil || !same || until.Unix() != 1 {
		t.Errorf("the place has %+v, complete until %v: %v", all, until, err)
	}
}
