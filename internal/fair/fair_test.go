package fair

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestPartiesShareByCost(t *testing.T) {
	var q Queue[int]
	costs := map[Party]int64{"small": 10, "medium": 100, "large": 1000}
	for p := range costs {
		for i := range 10_000 {
			q.Push(p, i)
		}
	}
	served := map[Party]int{}
	for range 5000 {
		p, i, _ := q.Pop()
		if i != served[p] {
			t.Fatalf("%s gets its value %d after %d others", p, i, served[p])
		}
		served[p]++
		q.Charge(p, costs[p])
	}
	for p, cost := range costs {
		if used, want := cost*int64(served[p]), 10*int64(served["small"]); used < want-1000 || used > want+1000 {
			t.Errorf("%s has used %d, want about %d", p, used, want)
		}
	}
}

// Each of the others has one request at a time, as a connection of a simple client has.
func TestNewcomerIsServedSoon(t *testing.T) {
	var q Queue[int]
	random := rand.New(rand.NewPCG(1, 0))
	for i := range 100 {
		q.Push(Party(fmt.Sprint(i)), 0)
	}
	serve := func() Party {
		p, _, _ := q.Pop()
		if p != "new" {
			q.Charge(p, 1000+random.Int64N(1000))
			q.Push(p, 0)
		}
		return p
	}
	for range 100 {
		for range 500 {
			serve()
		}
		q.Push("new", 0)
		for before := 0; serve() != "new"; before++ {
			if before > 10 {
				t.Fatal("more than 10 of 100 parties go before a newcomer")
			}
		}
	}
}

func TestNewcomersStarveNobody(t *testing.T) {
	var q Queue[int]
	q.Push("old", 0)
	q.Charge("old", 1000)
	q.Push("first", 0)
	for i := range 1000 {
		q.Push(Party(fmt.Sprint(i)), 0)
		p, _, _ := q.Pop()
		if p == "old" {
			return
		}
		q.Charge(p, 1000)
	}
	t.Error("a party with a debt is never served")
}

func TestQueueForgetsIdleParties(t *testing.T) {
	var q Queue[int]
	q.Push("flood", 0)
	for i := range 10_000 {
		q.Push("flood", 0)
		q.Push(Party(fmt.Sprint(i)), i)
		if i%2 == 0 && !q.Remove(Party(fmt.Sprint(i)), i) {
			t.Fatal("the value is missing")
		}
		for range 1 + i%2 {
			p, _, _ := q.Pop()
			q.Charge(p, 100)
		}
	}
	if q.Len() != 1 || len(q.lanes) > 10 {
		t.Errorf("%d values are left, in %d lanes", q.Len(), len(q.lanes))
	}
}

func TestReserveIsForThoseWhoHoldNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewSemaphore(3, 1)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		for range 10 {
			go func() { _, _ = s.Acquire(ctx, "acme") }()
		}
		synctest.Wait()
		first, ok := s.TryAcquire("bolt")
		if !ok || s.Taken() != 4 {
			t.Fatalf("the newcomer has a place: %t; %d are taken", ok, s.Taken())
		}
		second := make(chan error)
		go func() {
			_, err := s.Acquire(ctx, "bolt")
			second <- err
		}()
		time.Sleep(time.Hour) // so acme is first in the queue
		first.Release()
		if err := <-second; err != nil || s.Taken() != 4 {
			t.Errorf("%v; %d are taken", err, s.Taken())
		}
	})
}

func TestSemaphoreLosesNoPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewSemaphore(2, 1)
		var all sync.WaitGroup
		for i := range 300 {
			all.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), time.Duration(i)*time.Millisecond)
				defer cancel()
				place, _ := s.Acquire(ctx, Party(fmt.Sprint(i%5)))
				defer place.Release()
				if s.Taken() > 3 {
					t.Error("more than 3 places are taken")
				}
				time.Sleep(5 * time.Millisecond)
			})
		}
		all.Wait()
		if s.Taken() != 0 || len(s.holders) != 0 || s.waiting.Len() != 0 {
			t.Errorf("%d places are taken by %v, and %d wait", s.Taken(), s.holders, s.waiting.Len())
		}
	})
}

func TestFloodLeavesABudgetForOthers(t *testing.T) {
	b := NewBudget(51_200)
	fill := func(p Party) (taken int) {
		for ; b.Allows(p, 10); taken += 10 {
			b.Take(p, 10)
		}
		return taken
	}
	if acme, bolt := fill("acme"), fill("bolt"); acme != 51_200 || bolt != 100 {
		t.Errorf("the flood takes %d, and another user %d", acme, bolt)
	}
	b.Return("bolt", 100)
	for i := range 100 {
		fill(Party(fmt.Sprint(i)))
	}
	if b.Used() != 54_400 || len(b.byParty) != 33 {
		t.Errorf("%d are used by %d parties", b.Used(), len(b.byParty))
	}
}
