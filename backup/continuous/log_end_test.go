//go:build integration

package continuous_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
)

func TestLostEndOfLogIsShown(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, ctx := newWorld(t).start(1), t.Context()
		kept := c.rounds(1)[0].Position
		store, before := c.store(), c.names("/log/")
		lost := c.rounds(2)[1].Position
		c.stop(0)
		check(c.bucket.Delete(ctx, c.names("/log/")[len(before):]...))
		_, err := store.CheckEnd(ctx)
		c.wantError(err, firn.ErrDamaged, fmt.Sprint("can restore up to position ", kept), fmt.Sprint("up to position ", lost))

		c.run(0)
		c.wantWhole()
		if !must(store.CheckEnd(ctx)) {
			t.Error("the repaired log has no end marker")
		}

		c.stop(0) // without markers, as from an earlier release, the new leader's claim still shows it
		check(c.bucket.Delete(ctx, slices.Concat(c.names("/ends/"), c.names("/log/")[len(before):])...))
		_, err = store.CheckEnd(ctx)
		c.wantError(err, firn.ErrDamaged, "had reached entry")
	})
}

func TestLiveLogHasNoLostEnd(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, ctx := newWorld(t).start(1), t.Context()
		c.rounds(1)
		c.bucket.SetFault(func(call, name string) error {
			if call == "list" && !strings.HasPrefix(name, "writers/") { // uploads fall between two listings
				time.Sleep(30 * time.Millisecond)
			}
			return nil
		})
		var stops atomic.Bool
		store, result := c.store(), make(chan error, 1)
		go func() {
			var err error
			for err == nil && !stops.Load() {
				_, err = store.CheckEnd(ctx)
			}
			result <- err
		}()
		c.rounds(2)
		must(c.db.PurgeAndDropBackups(ctx, firn.ID{}, nil))
		c.stop(0)
		c.run(0)
		for range 90 {
			c.append(1, "x")
			time.Sleep(30 * time.Millisecond)
		}
		stops.Store(true)
		if err, markers := <-result, len(c.names("/ends/")); err != nil || markers > 61 {
			t.Errorf("with %d end markers: %v", markers, err)
		}
	})
}
