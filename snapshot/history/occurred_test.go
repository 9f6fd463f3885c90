//go:build integration

package history_test

import (
	"cmp"
	"encoding/json"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/firndb/firn"
)

func TestEventsAreAppliedAsTheyOccurred(t *testing.T) {
	fold := parse(t, `{fold: f, category: order, initial: [], on: {T: '. + [$event.revision]'}}`)
	day := func(n int) time.Time { return time.Date(1969, 12, 29+n, 0, 0, 0, 0, time.UTC) }
	rapid.Check(t, func(r *rapid.T) {
		days, by := rapid.SliceOfN(rapid.IntRange(0, 6), 1, 30).Draw(r, "days"), rapid.IntRange(0, 6).Draw(r, "by")
		slices.Sort(days[:rapid.IntRange(0, len(days)).Draw(r, "in order")])
		var events []firn.Event
		var want, got []int
		for i, n := range days {
			events = append(events, event(i, "T", "{}"))
			if events[i].Occurred = day(n); n <= by {
				want = append(want, i)
			}
		}
		slices.SortStableFunc(want, func(a, b int) int { return cmp.Compare(days[a], days[b]) })
		p, _ := past(fold, events...)
		c, warnings, err := p.Occurred(t.Context(), day(by))
		if err != nil || warnings != nil || c.Empty != (want == nil) {
			r.Fatalf("%+v, %q, %v", c, warnings, err)
		}
		if !c.Empty && (json.Unmarshal(c.State, &got) != nil || !slices.Equal(got, want) || int(c.Revision) != slices.Max(want)) {
			r.Fatalf("%s at revision %d, want %v", c.State, c.Revision, want)
		}
	})
}
