//go:build integration

package group_test

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// While disks are full, answers cannot be stored. An event whose answer was refused
// comes again once they can, not again and again meanwhile.
func TestFullDisk(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true})
		var full atomic.Bool
		full.Store(true)
		w.fault = func(*command.Settle) stepFault { return stepFault{full: full.Load()} }
		w.append("a", 3)
		u := w.join(1)
		refused := 0
		work := func() {
			for _, d := range w.next(u, 1) {
				_, err := u.Settle(t.Context(), []firn.Settlement{{Token: d.Token, Outcome: firn.Ack}})
				if errors.Is(err, firn.ErrNoSpace) {
					refused++
				}
			}
		}
		for range 1000 {
			work()
			time.Sleep(time.Minute / 1000)
		}
		if refused != 1 {
			t.Errorf("%d answers were refused; want the first one only", refused)
		}
		full.Store(false)
		time.Sleep(time.Minute)
		for range 3 {
			work()
		}
		head, _ := w.s.Engine().Head()
		if info, err := w.c.Info(t.Context()); err != nil || info.Passed != head {
			t.Errorf("with space again, the group has passed %d of %d, %v", info.Passed, head, err)
		}
	})
}

// A checkpoint stays due while its step fails, so nothing but a pause slows the attempts down.
func TestFailedStepsAreRetriedAfterAPause(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", Stream: "rare"})
		var steps atomic.Int32
		w.fault = func(*command.Settle) stepFault {
			fails := steps.Add(1) < 100 // so that a busy loop ends
			return stepFault{lost: fails, unknown: fails}
		}
		synctest.Wait()
		for range 17 {
			w.append("other", 1000)
		}
		time.Sleep(11 * time.Second) // an idle group sleeps through the first ten
		if n := steps.Load(); n < 2 || n > 20 {
			t.Errorf("%d steps were proposed in the last second, want about 10", n)
		}
	})
}
