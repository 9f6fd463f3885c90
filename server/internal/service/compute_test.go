//go:build integration

package service

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/snapshot"
)

func newLook(t *testing.T, s *Service) (context.Context, *look) {
	l := &look{service: s}
	ctx, end := l.startJob(t.Context(), s.looks, time.Minute)
	t.Cleanup(end)
	return ctx, l
}

// However many states are computed at once, one core is left, and each of them comes
// to its end.
func TestComputingLeavesACore(t *testing.T) {
	most := int64(max(1, runtime.GOMAXPROCS(0)-1))
	var running atomic.Int64
	many := func(yield func(firn.Event, error) bool) {
		for range 100 {
			if !yield(firn.Event{}, nil) {
				return
			}
		}
	}
	var all sync.WaitGroup
	for range most + 7 { // the last ones get a core only if the others release theirs
		_, l := newLook(t, &Service{scheduler: cores.Process})
		all.Go(func() {
			for _, err := range l.onCore(many) {
				if err != nil {
					t.Error(err)
				}
				if n := running.Add(1); n > most {
					t.Errorf("%d computations run on %d cores", n, runtime.GOMAXPROCS(0))
				}
				for begun := time.Now(); time.Since(begun) < 500*time.Microsecond; {
				}
				running.Add(-1)
			}
		})
	}
	all.Wait()
}

// Equal states that are asked for together are computed once. If the caller for whom
// that is done goes, another one takes over.
func TestEqualStatesAreComputedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &Service{scheduler: cores.Process}
		key := computation{stream: "s", revision: 7}
		ctx, first := newLook(t, s)
		ctx, leave := context.WithCancel(ctx)
		go func() {
			if _, err := first.once(ctx, key, func() (snapshot.Computed, error) {
				<-ctx.Done()
				return snapshot.Computed{}, ctx.Err()
			}); !errors.Is(err, context.Canceled) {
				t.Error(err)
			}
		}()
		synctest.Wait()
		times := 0
		for range 7 {
			ctx, l := newLook(t, s)
			go func() {
				c, err := l.once(ctx, key, func() (snapshot.Computed, error) {
					times++
					time.Sleep(time.Second) // until all others wait
					return snapshot.Computed{Revision: 7}, nil
				})
				if c.Revision != 7 || err != nil {
					t.Error(c, err)
				}
			}()
		}
		synctest.Wait()
		leave()
		time.Sleep(2 * time.Second)
		synctest.Wait()
		if times != 1 {
			t.Errorf("it was computed %d times", times)
		}
	})
}

// A look that waits for an equal one must leave it the slot that it needs after the bucket has answered.
func TestEqualStatesWaitForTheBucket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &Service{scheduler: cores.Process, looks: cores.NewSlots(1)}
		var all sync.WaitGroup
		for range 3 {
			ctx, l := newLook(t, s)
			l.hasArchive = true
			all.Go(func() {
				defer l.job.End()
				if err := l.job.Admit(); err != nil {
					t.Error(err)
				}
				_, err := l.once(ctx, computation{}, func() (snapshot.Computed, error) {
					resume := l.job.Suspend()
					time.Sleep(time.Second)
					resume()
					return snapshot.Computed{}, l.job.Admit()
				})
				if err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
	})
}
