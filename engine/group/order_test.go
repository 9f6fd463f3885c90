//go:build integration

package group_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// A single consumer that takes one event after the other gets them in the order of
// the store, also where it waits for the next one while it answers, and where one
// stream fills the memory of the group.
func TestOneByOneInOrder(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true})
		w.append("a-1", 4)
		w.append("a-2", 4)
		w.append("big", 4000)
		w.append("big", 500)
		w.append("a-3", 3)
		w.append("big", 3)
		head, _ := w.s.Engine().Head()
		time.Sleep(time.Second) // nobody is there yet
		u := w.join(1)
		for want := firn.Position(2); want <= head; want++ {
			got, err := u.Next(t.Context(), 1)
			if err != nil || got[0].Position != want {
				t.Fatalf("got %s, %v; want position %d", places(got), err, want)
			}
			answer := []firn.Settlement{{Token: got[0].Token, Outcome: firn.Ack}}
			if want%2 == 0 {
				go u.Settle(context.Background(), answer)
			} else if _, err := u.Settle(t.Context(), answer); err != nil {
				t.Fatal(err)
			}
		}
	})
}

// Events that were parked and are replayed take turns with new ones.
func TestReplayTakesTurns(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, Unordered: true, MaxAttempts: 1})
		w.append("a", 6) // @2 to @7
		u := w.join(1)
		for range 6 {
			w.settle(u, firn.Park, w.next(u, 1)...)
		}
		w.append("b", 6) // @8 to @13
		if _, err := w.c.Replay(t.Context(), firn.ParkedSelection{All: true}); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		replays := 0
		for range 6 {
			got := w.next(u, 1)
			if got[0].Replay {
				replays++
			}
			w.settle(u, firn.Ack, got...)
		}
		if replays != 3 {
			t.Errorf("of the first six deliveries, %d are replays, want every second one", replays)
		}
	})
}

// A group whose consumers are away writes nothing, however much others append: not
// while an event waits for them, and less than once in 10,000 positions where none
// does.
func TestIdleGroupWritesNothing(t *testing.T) {
	t.Parallel()
	for _, waits := range []int{0, 1, 5000} {
		t.Run(fmt.Sprint(waits, " events wait"), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, firn.Group{Name: "g", Category: "order"})
				var steps atomic.Int64
				w.fault = func(*command.Settle) stepFault {
					if steps.Add(1) > 10 {
						time.Sleep(time.Hour) // else it would never end
					}
					return stepFault{}
				}
				for from := 0; from < waits; from += 2500 {
					w.append("order-1", min(waits, 2500))
				}
				for range 20 {
					w.append("meter-1", 1000)
					time.Sleep(11 * time.Second)
				}
				time.Sleep(time.Minute)
				if n := steps.Load(); n > 1 {
					t.Errorf("an idle group has made %d steps", n)
				}
			})
		})
	}
}
