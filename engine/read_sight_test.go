//go:build integration

package engine_test

import (
	"slices"
	"testing"

	"github.com/firndb/firn"
)

// Views find the rows of removed events by these positions.
func TestPositionsOutliveTheirEvents(t *testing.T) {
	t.Parallel()
	for _, archived := range []bool{false, true} {
		s := newLossStore(t, archived)
		var all []firn.Position
		for _, e := range readAll(t, s.Engine(), firn.Query{Stream: "a-1"}) {
			all = append(all, e.Position)
		}
		for step, remove := range []func(){
			func() {},
			func() { s.erase("a-1"); s.purge() },
			func() { s.change("a-1", firn.Truncate{Before: 300}); s.scavenge() },
			func() { s.change("a-1", firn.Tombstone{}); s.scavenge(); s.purge() },
		} {
			remove()
			for _, c := range []struct{ from, end, last int }{{0, 9999, 699}, {100, 400, 699}, {299, 700, 333}, {5, 5, 699}, {9, 20, 8}} {
				var got []firn.Position
				for position, err := range s.Engine().Sight(s.now).Positions("a-1", firn.Revision(c.from), firn.Revision(c.end), all[c.last]) {
					s.must(err)
					got = append(got, position)
				}
				if want := all[c.from:min(c.end, c.last+1)]; !slices.Equal(got, want) {
					t.Errorf("archived %t, step %d, %+v:\n got %v\nwant %v", archived, step, c, got, want)
				}
			}
		}
	}
}
