//go:build integration

package backup

import (
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
)

// TestChoose chooses among backups of one history. The one called late was taken
// by a clock that is ahead, or of a node that was behind: after the event of
// 12:02, which it does not hold.
func TestChoose(t *testing.T) {
	noon := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	at := func(minutes float64) time.Time { return noon.Add(time.Duration(minutes * float64(time.Minute))) }
	backups := []Manifest{
		{Name: "first", Taken: at(0.5), Position: 10, Time: at(0)},
		{Name: "late", Taken: at(2.5), Position: 20, Time: at(1)},
		{Name: "next", Taken: at(3), Position: 30, Time: at(2)},
		{Name: "other", Taken: at(4), Position: 99, Time: at(4), History: firn.ID{1}},
		{Name: "quiet", Taken: at(5), Position: 30, Time: at(2)},
		{Name: "local", Taken: at(9), Position: 30, Time: at(2), Local: true},
	}
	fs := vfs.NewMem()
	place, err := Create(fs, "place")
	if err != nil {
		t.Fatal(err)
	}
	for i := range backups {
		f, err := fs.Create(place.path(manifestsDir, backups[i].Name), vfs.WriteCategoryUnspecified)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := f.Write(backups[i].append(nil)); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		at          firn.Point
		name        string
		cut, before string // "": none
	}{
		{firn.PositionPoint(5), "", "first", ""},
		{firn.PositionPoint(10), "", "first", "first"},
		{firn.PositionPoint(11), "", "late", "first"},
		{firn.PositionPoint(31), "", "", ""},
		{firn.PositionPoint(11), "next", "next", "first"},
		{firn.PositionPoint(11), "first", "", ""},
		{firn.MomentPoint(at(-1)), "", "first", ""},
		{firn.MomentPoint(at(0)), "", "late", "first"},
		{firn.MomentPoint(at(1.5)), "", "next", "late"},
		{firn.MomentPoint(at(2)), "", "next", "local"}, // not late, though it was taken later
		{firn.MomentPoint(at(4.5)), "", "next", "local"},
		{firn.MomentPoint(at(6)), "", "", ""},
		{firn.MomentPoint(at(2.9)), "next", "next", "local"},
		{firn.MomentPoint(at(2)), "local", "local", "local"},
		{firn.MomentPoint(at(2)), "late", "", ""},
		{firn.MomentPoint(at(1)), "local", "local", "late"},
	} {
		chosen, err := place.Choose("", c.at, c.name)
		cut, before := "", ""
		if chosen.Cut != nil {
			cut = chosen.Cut.Name
		}
		if chosen.Before != nil {
			before = chosen.Before.Name
		}
		if cut != c.cut || before != c.before || (err != nil) != (cut == "") {
			t.Errorf("as of %v, named %q: %q is cut, %q is from before (%v); want %q and %q", c.at, c.name, cut, before, err, c.cut, c.before)
		}
	}
	if _, err := place.Choose("", firn.EndPoint(), ""); err == nil {
		t.Error("a store is restored as of the end")
	}
}
