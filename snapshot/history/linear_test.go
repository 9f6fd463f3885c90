//go:build integration

package history_test

import (
	"context"
	"fmt"
	"runtime"
	"testing"

	"github.com/firndb/firn/snapshot"
)

// allocated is how many bytes a call takes from the heap: a measure of its work that
// does not depend on the machine.
func allocated(call func()) float64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	call()
	runtime.ReadMemStats(&after)
	return float64(after.TotalAlloc - before.TotalAlloc)
}

// TestWorkGrowsWithTheChanges lets each event add a field. Four times the events must
// not be sixteen times the work.
func TestWorkGrowsWithTheChanges(t *testing.T) {
	ctx := context.Background()
	work := func(n uint64) (blame, log, scan float64) {
		p, m := past(snapshot.Merge)
		for i := range int(n) {
			m.events = append(m.events, event(i, "T", fmt.Sprintf(`{"items":{"sku-%d":{"n":%d}}}`, i, i)))
		}
		p.End = n
		if _, err := m.State(ctx, n); err != nil { // makes the snapshots
			t.Fatal(err)
		}
		blame = allocated(func() {
			if all, err := p.Blame(ctx, ""); err != nil || len(all) != int(n) || uint64(all[n-1].Event.Revision) != n-1 {
				t.Errorf("%d fields, %v", len(all), err)
			}
		})
		log = allocated(func() {
			for e, err := range p.Log(ctx, 0) {
				if err != nil || len(e.Change) != 1 {
					t.Fatalf("%+v, %v", e.Change, err)
				}
			}
		})
		last := condition(t, fmt.Sprintf(`.items["sku-%d"] != null`, n-1))
		scan = allocated(func() {
			if b, err := p.Bisect(ctx, last); err != nil || !b.Found || uint64(b.Event.Revision) != n-1 {
				t.Errorf("%+v, %v", b.Event, err)
			}
		})
		return blame, log, scan
	}
	blame, log, scan := work(1000)
	blame4, log4, scan4 := work(4000)
	if blame4 > 8*blame || log4 > 8*log || scan4 > 8*scan {
		t.Errorf("for four times the events it takes %.1f times the work to blame, %.1f times to log, and %.1f times to scan", blame4/blame, log4/log, scan4/scan)
	}
}
