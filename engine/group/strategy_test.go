//go:build integration

package group_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/group"
)

// wantPositions checks all that a consumer gets now.
func (w *world) wantPositions(u *group.Consumer, want string) []group.Delivery {
	w.t.Helper()
	deliveries := w.next(u, 100)
	var got []firn.Position
	for _, d := range deliveries {
		got = append(got, d.Position)
	}
	if fmt.Sprint(got) != want {
		w.t.Fatalf("got the positions %v, want %s", got, want)
	}
	return deliveries
}

func TestToSingle(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, Unordered: true, Strategy: firn.ToSingle})
		first, second := w.join(3), w.join(1)
		w.append("a", 7)
		w.wantPositions(second, "[]")
		held := w.wantPositions(first, "[2 3 4]")
		w.wantPositions(second, "[5]")
		w.settle(first, firn.RetryLater, held...)
		time.Sleep(2 * time.Second)
		w.wantPositions(first, "[2 3 4]") // retries come before newer events
	})
}

func TestPinnedByStream(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, Unordered: true, Strategy: firn.PinnedByStream})
		first, second := w.join(2), w.join(9)
		w.append("a", 3)
		w.append("b", 2)
		held := w.wantPositions(first, "[2 3]")
		w.settle(second, firn.Ack, w.wantPositions(second, "[5 6]")...) // although the first is full

		w.settle(first, firn.GiveBack, held[1])
		w.wantPositions(second, "[]") // the first still holds an event of a
		w.settle(first, firn.Ack, held[0])
		w.settle(second, firn.Ack, w.wantPositions(second, "[3 4]")...)
		first.Close()

		third := w.join(9)
		w.append("a", 2)
		w.append("b", 2)
		for _, u := range []*group.Consumer{second, third} {
			if got := w.next(u, 9); len(got) != 2 || got[0].Stream != got[1].Stream {
				t.Fatalf("after a consumer has joined, one got %s", places(got))
			}
		}
	})
}

func TestPinnedByCorrelation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, Unordered: true, Strategy: firn.PinnedByStream})
		first, second := w.join(9), w.join(9)
		w.append("a", 1)
		_, err := w.s.Append(t.Context(),
			firn.To("b", firn.Any, firn.Draft{Type: "T", CorrelationID: "x"}, firn.Draft{Type: firn.TypeLink, Data: []byte("0@a")}),
			firn.To("a", firn.Any, firn.Draft{Type: "T", CorrelationID: "x"}))
		if err != nil {
			t.Fatal(err)
		}
		w.wantPositions(first, "[2 4 5]")
		w.group.Strategy = firn.PinnedByCorrelation
		stored, _, _ := group.Decode("g", group.Encode(&w.group, 0))
		w.c.Update(stored)
		synctest.Wait()
		w.wantPositions(first, "[2 4]")
		w.wantPositions(second, "[3 5]")
	})
}

func TestRetryWithoutPauseIsNotOvertaken(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, Unordered: true, MaxAttempts: 2, RetryMin: time.Microsecond, RetryMax: time.Microsecond})
		u := w.join(1)
		w.append("a", 3)
		for _, want := range []string{"[2]", "[2]", "[3]", "[3]", "[4]"} {
			u.Answer([]firn.Settlement{{Token: w.wantPositions(u, want)[0].Token, Outcome: firn.RetryLater}})
		}
	})
}

func TestInTurn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, Unordered: true, Strategy: firn.InTurn})
		first, second, third := w.join(9), w.join(1), w.join(9)
		w.append("a", 7)
		w.wantPositions(first, "[2 5 7]")
		w.wantPositions(third, "[4 6 8]")
		second.Detach() // before it has fetched its event
		w.wantPositions(first, "[3]")
	})
}

// A lease that ends before the consumer has fetched the event is no attempt.
func TestUnfetchedEventsAreNotParked(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, Unordered: true, Strategy: firn.InTurn, Lease: time.Second, MaxAttempts: 2})
		slow := w.join(2)
		w.append("a", 4)
		time.Sleep(5500 * time.Millisecond)
		w.wantPositions(slow, "[2 3]")
	})
}
