// Package cores shares a process's cores among states, SQL queries and the writer of views.
//
// Each computation is a [Job] of the [fair.Party] in its context. Parties get cores and slots in turns,
// and the jobs of one party in the order in which they ask. A job passes its core on after a time
// slice, so a short one does not wait for the end of a long one. Three rules prevent starvation and
// deadlock:
//
//  1. A job that waits for the bucket holds neither a core nor a slot.
//  2. It takes them back at its next call of Yield, not inside the read. Others may wait for that read.
//  3. It takes its slot before its core, so nobody holds a core while waiting for a slot.
package cores

import (
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn/internal/fair"
)

// TimeSlice is how long a job keeps a core that others wait for.
const TimeSlice = 5 * time.Millisecond

// Process schedules the jobs of all nodes in this process. It leaves one core to Raft: a heartbeat
// that waits behind many computations comes too late, and the cluster elects another leader.
var Process = NewScheduler(max(1, runtime.GOMAXPROCS(0)-1))

// Scheduler limits how many jobs compute at once.
type Scheduler struct {
	cores  *fair.Semaphore
	spare  atomic.Bool  // Raft's core is lent; see [Scheduler.ParallelWithSpare]
	urgent atomic.Int32 // jobs that wait; see [Options.Urgent]
}

// NewScheduler returns a scheduler of n cores.
func NewScheduler(n int) *Scheduler { return &Scheduler{cores: fair.NewSemaphore(n, 0)} }

// Slots limits how many jobs of one kind are in progress, and so their memory.
type Slots struct {
	places *fair.Semaphore // nil: there is no limit
}

// NewSlots returns n slots, and a quarter more that are reserved for parties which hold none.
func NewSlots(n int) Slots { return Slots{places: fair.NewSemaphore(n, n/4)} }

// Parallel calls work for 0 to n-1, on the caller's core and on idle ones. It stops at the first
// error. work must not wait for the bucket.
func (s *Scheduler) Parallel(n int, work func(i int) error) error { return s.parallel(n, false, work) }

// ParallelWithSpare is like Parallel, and also borrows the core that is left to Raft. It is for
// some milliseconds of work while nobody appends.
func (s *Scheduler) ParallelWithSpare(n int, work func(i int) error) error {
	if !s.spare.CompareAndSwap(false, true) {
		return s.parallel(n, false, work)
	}
	defer s.spare.Store(false)
	return s.parallel(n, runtime.GOMAXPROCS(0) > s.cores.Size(), work)
}

func (s *Scheduler) parallel(n int, withSpare bool, work func(i int) error) error {
	const perCore = 16 // fewer are not worth a goroutine
	var (
		next    atomic.Int64
		failure atomic.Pointer[error]
		helpers sync.WaitGroup
	)
	drain := func() {
		for failure.Load() == nil {
			i := int(next.Add(1)) - 1
			if i >= n {
				return
			}
			if err := work(i); err != nil {
				failure.CompareAndSwap(nil, new(err))
			}
		}
	}
	for range min(s.cores.Size()-1, n/perCore) {
		if core, ok := s.cores.TryAcquire(""); ok {
			helpers.Go(func() {
				drain()
				core.Release()
			})
		}
	}
	if withSpare && n >= perCore {
		helpers.Go(drain)
	}
	drain()
	helpers.Wait()
	if err := failure.Load(); err != nil {
		return *err
	}
	return nil
}
