//go:build integration

package group_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
)

// attemptsOf describes deliveries as stream#attempt.
func attemptsOf(deliveries []group.Delivery) string {
	var all []string
	for _, d := range deliveries {
		all = append(all, fmt.Sprintf("%s#%d", d.Stream, d.Attempt))
	}
	return strings.Join(all, " ")
}

func (w *world) wantNext(u *group.Consumer, want string) []group.Delivery {
	w.t.Helper()
	got := w.next(u, 100)
	if attemptsOf(got) != want {
		w.t.Fatalf("delivered %q, want %q", attemptsOf(got), want)
	}
	return got
}

func (w *world) appendOneTo(streams ...string) {
	w.t.Helper()
	for _, stream := range streams {
		w.append(stream, 1)
	}
}

func TestPrefetchGrowsAndShrinks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true})
		w.appendOneTo("a", "b", "c", "d")
		u := w.join(1)
		a := w.wantNext(u, "a#1")
		u.Prefetch(2, nil)
		buffered := w.wantNext(u, "b#1 c#1")
		u.Prefetch(0, []firn.Token{buffered[0].Token, buffered[1].Token})
		w.wantNext(u, "")
		w.wantNext(w.join(1), "b#1")
		w.settle(u, firn.Ack, a...)
		w.wantNext(u, "c#1")
	})
}

func TestRetriesAndLastAttemptsAreNotPrefetched(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, RetryMin: time.Second, Lease: time.Hour})
		w.appendOneTo("a", "b")
		u := w.join(1)
		u.Prefetch(10, nil)
		got := w.wantNext(u, "a#1 b#1")
		w.settle(u, firn.RetryLater, got[0])
		time.Sleep(time.Minute)
		w.wantNext(u, "") // the retry would wait for b
		w.settle(u, firn.Ack, got[1])
		retry := w.wantNext(u, "a#2")
		w.appendOneTo("c", "d")
		w.wantNext(u, "")
		w.settle(u, firn.Ack, retry...)
		w.wantNext(u, "c#1 d#1")
	})
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, MaxAttempts: 1})
		w.appendOneTo("a", "b", "c")
		u := w.join(2)
		u.Prefetch(10, nil)
		w.wantNext(u, "a#1 b#1")
	})
}

// crashing runs a worker until it has nothing left to do. It crashes whenever it holds the stream
// "poison", before it answers anything, and is started again.
type crashing struct {
	*world
	handlers, prefetch uint32
	polls              bool // it has a detached consumer for each handler; else one that is connected
}

func (w crashing) run() {
	for idle := 0; idle < 2; {
		var held []group.Delivery
		consumers, limit := uint32(1), w.handlers
		if w.polls {
			consumers, limit = w.handlers, 1
		}
		var u *group.Consumer
		for range consumers {
			next := w.join(limit)
			next.Prefetch(w.prefetch, nil)
			got := w.next(next, 100)
			if held = append(held, got...); u == nil || len(got) > 0 { // a poll that holds nothing has ended
				u = next
			}
			if w.polls {
				next.Detach()
			}
		}
		if !slices.ContainsFunc(held, func(d group.Delivery) bool { return d.Stream == "poison" }) {
			w.settle(u, firn.Ack, held...)
		}
		if !w.polls {
			if err := u.Close(); err != nil {
				w.t.Fatal(err)
			}
		}
		time.Sleep(2 * w.group.Lease)
		if idle++; len(held) > 0 {
			idle = 0
		}
	}
}

func TestCrashParksOnlyItsCause(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ attempts, handlers, prefetch uint32 }{{1, 1, 20}, {2, 1, 20}, {3, 1, 20}, {2, 4, 20}, {5, 4, 20}, {3, 4, 0}} {
		for _, polls := range []bool{true, false} {
			t.Run(fmt.Sprintf("%+v, polls: %t", c, polls), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					w := newWorld(t, firn.Group{Name: "g", All: true, MaxAttempts: c.attempts, Lease: time.Second})
					w.appendOneTo("a", "b", "c", "d", "e", "poison", "f", "g", "h", "i", "j")
					crashing{w, c.handlers, c.prefetch, polls}.run()
					page, err := w.s.Engine().Asides("g", command.AsideParked, nil, 100)
					if err != nil || len(page.Asides) != 1 || string(page.Asides[0].Stream) != "poison" {
						t.Errorf("parked are %+v, %v; want only the poison", page.Asides, err)
					}
					if progress, _ := w.s.Engine().GroupProgress("g"); progress.Counts.Due > 0 || len(progress.Open) > 0 {
						t.Errorf("events are left: %+v", progress)
					}
				})
			})
		}
	}
}

func TestExpiredLeaseDelaysNoOtherStream(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, MaxAttempts: 2, Lease: time.Minute})
		u := w.join(8)
		w.appendOneTo("hung")
		w.wantNext(u, "hung#1")
		time.Sleep(40 * time.Second)
		w.appendOneTo("slow")
		w.wantNext(u, "slow#1")
		time.Sleep(40 * time.Second)
		w.wantNext(u, "hung#2")
		w.appendOneTo("a", "b")
		w.wantNext(u, "a#1 b#1")
	})
}

func TestStillDueForPolls(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true})
		w.appendOneTo("a", "b", "c")
		poll := w.join(2)
		got := w.wantNext(poll, "a#1 b#1")
		poll.Detach()
		connected := w.wantNext(w.join(1), "c#1")
		w.change("a", firn.Tombstone{})
		tokens := []firn.Token{got[0].Token, {Epoch: 99, Number: 1}, got[1].Token, connected[0].Token}
		for range 2 { // as after a lost response
			if due, err := w.c.StillDue(tokens); err != nil || !slices.Equal(due, tokens[2:3]) {
				t.Errorf("still due are %v, %v; want %v", due, err, tokens[2])
			}
		}
		w.settle(poll, firn.Ack, got[1])
		w.wantHidden("without an answer to the hidden event", 1)
	})
}
