package aggregate

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
)

var counters = Type[int]{Category: "counter", Apply: func(n int, _ firn.Event) (int, error) { return n + 1, nil }}

// count decides with a repository of its own, which gives up after one conflict.
func count(ctx context.Context, store firn.Store, id string, during func() error) error {
	_, _, err := New(store, counters, Options{Tries: 1}).Decide(ctx, id, firn.ID{}, func(Aggregate[int]) ([]firn.Draft, error) {
		return []firn.Draft{{Type: "Counted"}}, during()
	})
	return err
}

func atOnce() error { return nil }

func takes(d time.Duration) func() error {
	return func() error {
		time.Sleep(d)
		return nil
	}
}

// inBubble runs a test in virtual time, and checks that it leaves no queue.
func inBubble(t *testing.T, test func(t *testing.T, store firn.Store, all *sync.WaitGroup)) {
	synctest.Test(t, func(t *testing.T) {
		var all sync.WaitGroup
		test(t, firn.Memory(), &all)
		all.Wait()
		if len(queues.byStream) > 0 {
			t.Errorf("queues are left: %v", queues.byStream)
		}
	})
}

// incomparable is a store that cannot be the key of a map.
type incomparable struct {
	firn.Store
	_ func()
}

func TestDecisionsTakeTurnsInOrder(t *testing.T) {
	inBubble(t, func(t *testing.T, memory firn.Store, all *sync.WaitGroup) {
		for _, store := range []firn.Store{memory, incomparable{Store: memory}} {
			var order []int
			for i := range 100 {
				all.Go(func() {
					err := count(t.Context(), store, "1", func() error {
						order = append(order, i)
						return takes(stallMax / 2)()
					})
					if err != nil {
						t.Error(err)
					}
				})
				synctest.Wait()
			}
			all.Wait()
			if len(order) != 100 || !slices.IsSorted(order) {
				t.Errorf("the order of the decisions: %v", order)
			}
		}
	})
}

func TestTurnEndsWithFailurePanicAndCancellation(t *testing.T) {
	inBubble(t, func(t *testing.T, store firn.Store, all *sync.WaitGroup) {
		began, release, refusal := time.Now(), make(chan struct{}), errors.New("refused")
		cancelled, cancel := context.WithCancel(t.Context())
		start := func(ctx context.Context, want error, during func() error) {
			all.Go(func() {
				defer func() { _ = recover() }()
				if err := count(ctx, store, "1", during); !errors.Is(err, want) {
					t.Errorf("got %v, want %v", err, want)
				}
			})
			synctest.Wait()
		}
		start(t.Context(), refusal, func() error { <-release; return refusal })
		start(cancelled, context.Canceled, atOnce)
		start(t.Context(), nil, func() error { panic("in a decision") })
		start(t.Context(), nil, atOnce)
		cancel()
		synctest.Wait()
		if _, err := store.Stream(t.Context(), "counter-1", firn.Point{}); !errors.Is(err, firn.ErrNotFound) {
			t.Errorf("a decision has passed the first one: %v", err)
		}
		close(release)
		all.Wait()
		if info, err := store.Stream(t.Context(), "counter-1", firn.Point{}); info.Events != 1 || time.Since(began) > 0 {
			t.Errorf("%d events after %v of virtual time: %v", info.Events, time.Since(began), err)
		}
	})
}

func TestNestedDecisionsDoNotWait(t *testing.T) {
	inBubble(t, func(t *testing.T, store firn.Store, all *sync.WaitGroup) {
		began, done := time.Now(), errors.New("the inner decision is stored")
		var bothHaveTurns sync.WaitGroup
		bothHaveTurns.Add(2)
		for outer, inner := range map[string]string{"a": "b", "b": "a"} {
			all.Go(func() {
				err := count(t.Context(), store, outer, func() error {
					bothHaveTurns.Done()
					bothHaveTurns.Wait()
					return errors.Join(count(t.Context(), store, inner, atOnce), done)
				})
				if err.Error() != done.Error() {
					t.Error(err)
				}
			})
		}
		all.Wait()
		err := count(t.Context(), store, "a", func() error { return count(t.Context(), store, "a", atOnce) })
		if !errors.Is(err, firn.ErrConflict) || time.Since(began) > 0 {
			t.Errorf("after %v of virtual time: %v", time.Since(began), err)
		}
	})
}

func TestStalledQueueIsPassed(t *testing.T) {
	inBubble(t, func(t *testing.T, store firn.Store, _ *sync.WaitGroup) {
		for _, timeout := range []time.Duration{time.Hour, time.Second} {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			err := count(ctx, store, "1", func() error {
				inner := make(chan error)
				go func() { inner <- count(ctx, store, "1", atOnce) }()
				return <-inner
			})
			cancel()
			if !errors.Is(err, firn.ErrConflict) {
				t.Errorf("with a timeout of %v: %v, want a conflict with the inner decision", timeout, err)
			}
		}
	})
}

func TestOtherStreamsAndStoresDoNotWait(t *testing.T) {
	inBubble(t, func(t *testing.T, store firn.Store, all *sync.WaitGroup) {
		began := time.Now()
		all.Go(func() { _ = count(t.Context(), store, "1", takes(time.Second)) })
		synctest.Wait()
		err := errors.Join(count(t.Context(), store, "2", atOnce), count(t.Context(), firn.Memory(), "1", atOnce))
		if err != nil || time.Since(began) > 0 {
			t.Errorf("after %v of virtual time: %v", time.Since(began), err)
		}
	})
}
