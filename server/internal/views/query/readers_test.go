//go:build integration

package query

import (
	"context"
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

func TestLongQueriesGiveWayWithoutHoldingUpOthers(t *testing.T) {
	p := NewReaders()
	startLong := func(ctx context.Context) error {
		ctx, stop := context.WithCancelCause(ctx)
		_, release, err := p.awaitLongSlot(ctx, stop)
		if err == nil {
			context.AfterFunc(ctx, release)
		}
		return err
	}
	if p.PauseLongQueries() {
		t.Fatal("long queries were paused, although none was running")
	}
	for _, resume := range []func(){p.ResumeLongQueries, func() { p.Exclusively(func() {}) }} {
		if err := startLong(t.Context()); err != nil || !p.PauseLongQueries() || !p.PauseLongQueries() {
			t.Fatalf("a long query was not paused: %v", err)
		}
		_, release, err := p.admit(t.Context(), p.slots)
		if err != nil || p.longSlots.TryAcquire(1) {
			t.Fatalf("during the pause, a long slot is free, or an ordinary query gets %v", err)
		}
		release()
		resume()
	}
	if !p.longSlots.TryAcquire(longSlotsMax) {
		t.Error("a long slot is lost")
	}
}
