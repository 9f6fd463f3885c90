//go:build integration

package query

import (
	"errors"
	"testing"

	"golang.org/x/sync/semaphore"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/archivewait"
)

func TestWatchesLeaveTheArchiveToPlainQueries(t *testing.T) {
	p := NewReaders()
	var running []func()
	fill := func(slots *semaphore.Weighted) (admitted int) {
		for ; ; admitted++ {
			ctx, release, err := p.admit(t.Context(), slots)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := archivewait.Begin(ctx); errors.Is(err, firn.ErrBusy) {
				release()
				return admitted
			}
			running = append(running, release)
		}
	}
	endAll := func() {
		for _, release := range running {
			release()
		}
		running = nil
	}
	for range 3 { // no slot is lost
		if watches, plain := fill(p.watchSlots), fill(p.slots); watches != 2 || plain != 2 {
			t.Fatalf("%d watches and then %d plain queries read the archive, want 2 and 2", watches, plain)
		}
		endAll()
		if plain, watches := fill(p.slots), fill(p.watchSlots); plain != 4 || watches != 0 {
			t.Fatalf("%d plain queries and then %d watches read the archive, want 4 and 0", plain, watches)
		}
		endAll()
	}
}
