//go:build integration

package group_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
)

func TestEventsSettledWhileUnorderedComeAgainAsReplays(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, Unordered: true})
		w.append("a", 5)
		u := w.join(0)
		got := w.next(u, 5)
		w.settle(u, firn.Ack, got[1], got[3])
		w.group.Unordered = false
		w.c.Update(w.group)
		synctest.Wait()
		w.settle(u, firn.RetryLater, w.next(u, 1)...)
		time.Sleep(time.Second)
		var replays []bool
		for range 5 {
			d := w.next(u, 1)[0]
			replays = append(replays, d.Replay)
			w.settle(u, firn.Ack, d)
		}
		if want := []bool{false, true, false, true, false}; !slices.Equal(replays, want) {
			t.Errorf("the replays are %v, want %v", replays, want)
		}
	})
}
