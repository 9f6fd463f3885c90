package cores

import (
	"context"
	"errors"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/internal/archivewait"
	"github.com/firndb/firn/internal/fair"
)

// In virtual time, a job that waits forever fails its test as a deadlock.

func startJob(t *testing.T, s *Scheduler, o Options) *Job {
	j := s.NewJob(t.Context(), o)
	mustYield(t, j)
	return j
}

func mustYield(t *testing.T, j *Job) {
	if err := j.YieldingContext().Err(); err != nil {
		t.Error(err)
	}
}

func beginWait(t *testing.T, j *Job) (end func()) {
	end, err := archivewait.Begin(j.Context())
	if err != nil {
		t.Error(err)
	}
	return end
}

func TestWaitingJobHoldsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, o := NewScheduler(1), Options{Slots: NewSlots(1)}
		cold := startJob(t, s, o)
		endFirst, endSecond := beginWait(t, cold), beginWait(t, cold)
		endFirst()
		mustYield(t, cold) // one of its goroutines continues, and then waits for the other
		local := startJob(t, s, o)
		endSecond() // while the core is taken
		local.End()
		mustYield(t, cold)
		if s.cores.Taken() != 1 || o.Slots.places.Taken() != 1 {
			t.Error("the job continues without its core or its slot")
		}
		cold.End()
		mustYield(t, cold)
		startJob(t, s, o).End()
	})
}

func TestShortJobOvertakesLongOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewScheduler(1)
		long := startJob(t, s, Options{})
		defer long.End()
		var dequeued atomic.Bool
		o := Options{Queued: func() func() { return func() { dequeued.Store(true) } }}
		go func() { startJob(t, s, o).End() }()
		for _, want := range []bool{false, true} {
			time.Sleep(TimeSlice / 2)
			mustYield(t, long)
			if dequeued.Load() != want {
				t.Errorf("the short job has run: %t, want %t", !want, want)
			}
		}
	})
}

func TestPartiesShareTheCores(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, o := NewScheduler(1), Options{Slots: NewSlots(8)}
		ctx, cancel := context.WithTimeout(t.Context(), 100*TimeSlice)
		defer cancel()
		var all sync.WaitGroup
		compute := func(p fair.Party, slices *atomic.Int32) {
			j := s.NewJob(fair.With(ctx, p), o)
			defer j.End()
			for ; j.Yield() == nil; slices.Add(1) {
				time.Sleep(TimeSlice)
			}
		}
		var acme, bolt atomic.Int32
		for range 20 {
			all.Go(func() { compute("acme", &acme) })
		}
		synctest.Wait()
		all.Go(func() { compute("bolt", &bolt) })
		all.Wait()
		if bolt.Load() < 48 {
			t.Errorf("20 jobs of one user get %d time slices, and one of another %d", acme.Load(), bolt.Load())
		}
	})
}

func TestStalledJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, releases := range []bool{false, true} {
			s := NewScheduler(1)
			startJob(t, s, Options{ReleaseIfStalled: releases})
			ctx, cancel := context.WithTimeout(t.Context(), 2*stallMax)
			if err := s.NewJob(ctx, Options{}).Yield(); (err == nil) != releases {
				t.Errorf("ReleaseIfStalled is %t, and the next job gets %v", releases, err)
			}
			cancel()
		}
	})
}

// Jobs compute, wait for the bucket and are cancelled, while the bucket never answers some of them.
func TestRandomJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const cores = 2
		s, slots := NewScheduler(cores), NewSlots(3)
		var computing atomic.Int32
		var all sync.WaitGroup
		for seed := range uint64(200) {
			all.Go(func() {
				random := rand.New(rand.NewPCG(seed, 0))
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				if seed%3 == 0 {
					time.AfterFunc(time.Duration(random.IntN(2000))*time.Millisecond, cancel)
				}
				j := s.NewJob(ctx, Options{Slots: []Slots{slots, {}}[seed%2]})
				for step := 0; step < 30 && j.Yield() == nil; step++ {
					if n := computing.Add(1); n > cores {
						t.Errorf("%d jobs compute on %d cores", n, cores)
					}
					time.Sleep(time.Millisecond)
					computing.Add(-1)
					switch random.IntN(30) {
					case 0:
						beginWait(t, j)
						return
					case 1, 2, 3:
						end := beginWait(t, j)
						time.Sleep(20 * time.Millisecond)
						end()
					case 4, 5:
						j.ReleaseCore()
					}
				}
				j.End()
			})
		}
		all.Wait()
		if s.cores.Taken() > 0 || slots.places.Taken() > 0 {
			t.Errorf("%d cores and %d slots are still taken", s.cores.Taken(), slots.places.Taken())
		}
	})
}

func TestParallelUsesIdleCores(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewScheduler(4)
		startJob(t, s, Options{}) // the caller
		startJob(t, s, Options{})
		var sum atomic.Int64
		start := time.Now()
		err := s.Parallel(90, func(i int) error {
			time.Sleep(time.Second)
			sum.Add(int64(i) + 1)
			return nil
		})
		if err != nil || sum.Load() != 90*91/2 || time.Since(start) != 30*time.Second {
			t.Errorf("the sum is %d after %v of virtual time: %v", sum.Load(), time.Since(start), err)
		}
		failure := errors.New("failure")
		if err := s.Parallel(90, func(int) error { return failure }); !errors.Is(err, failure) || s.cores.Taken() != 2 {
			t.Errorf("%v, with %d cores taken", err, s.cores.Taken())
		}
	})
}

func TestOneCallerAtATimeGetsTheSpareCore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewScheduler(1)
		var working atomic.Int32
		end := make(chan struct{})
		defer close(end)
		for range 2 {
			go func() {
				_ = s.ParallelWithSpare(90, func(int) error {
					working.Add(1)
					<-end
					return nil
				})
			}()
		}
		synctest.Wait()
		if got, want := int(working.Load()), min(3, 1+runtime.GOMAXPROCS(0)); got != want {
			t.Errorf("two callers work on %d goroutines, want %d", got, want)
		}
	})
}
