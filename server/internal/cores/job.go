package cores

import (
	"context"
	"sync"
	"time"

	"github.com/firndb/firn/internal/archivewait"
	"github.com/firndb/firn/internal/fair"
)

// stallMax is how long others wait for the core of a job with [Options.ReleaseIfStalled].
const stallMax = 100 * time.Millisecond

// Options configure a [Job]. All are optional.
type Options struct {
	Slots Slots // of which the job needs one

	// Queued is called before the job waits for a slot or a core, and its result after that.
	// Neither may call the job.
	Queued func() (dequeued func())

	// ReleaseIfStalled passes the core on if the job does not yield for long, as in one slow step
	// of SQLite. That step then runs beside the next job.
	ReleaseIfStalled bool

	// Before GiveWayUntil a job has short time slices, and very short ones while an Urgent job waits
	// for its first core.
	Urgent       bool
	GiveWayUntil time.Time

	// Once InBackground returns true, the job gives way, and all such jobs share the turns of one party.
	InBackground func() bool
}

const backgroundParty fair.Party = "$background"

// Job is one computation. Its methods are safe for concurrent use.
type Job struct {
	scheduler *Scheduler
	options   Options
	ctx       context.Context

	mu         sync.Mutex // is held while the job is queued, which stops all its goroutines
	party      fair.Party
	slot, core fair.Place
	suspended  int         // waits in progress; if > 0, it has neither slot nor core
	stall      *time.Timer // runs only while it has a core
}

// NewJob returns a job that holds nothing yet. The caller must call End.
func (s *Scheduler) NewJob(ctx context.Context, o Options) *Job {
	j := &Job{scheduler: s, options: o, party: fair.Of(ctx)}
	ctx = fair.With(ctx, j.party) // without a turnstile, at which the job would wait with its core
	j.ctx = archivewait.WithHook(ctx, func() (func(), error) { return j.Suspend(), nil })
	return j
}

// Context returns the context for the job's reads. They suspend it while they wait for the bucket.
func (j *Job) Context() context.Context { return j.ctx }

// YieldingContext is like Context, but its Err calls Yield, and so may block. It is for code that
// calls nothing else while it computes, such as SQLite.
func (j *Job) YieldingContext() context.Context { return yieldingContext{j.ctx, j} }

type yieldingContext struct {
	context.Context
	job *Job
}

func (c yieldingContext) Err() error { return c.job.Yield() }

// Admit waits until the job has its slot, unless it is suspended. The error is the context's.
func (j *Job) Admit() error {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.suspended == 0 {
		j.acquireSlot()
	}
	return j.ctx.Err()
}

// Yield waits until the job has its slot and a core, unless it is suspended. If its time slice is
// over, the queued jobs run first. The error is the context's.
func (j *Job) Yield() error {
	j.mu.Lock()
	defer j.mu.Unlock()
	inSlice := j.core.IsHeld() && time.Since(j.core.Since()) < j.timeSlice()
	if j.suspended == 0 && !inSlice {
		j.releaseCore()
		j.acquireSlot()
		j.acquireCore()
	}
	return j.ctx.Err()
}

func (j *Job) timeSlice() time.Duration {
	switch {
	case j.party != backgroundParty && !j.core.Since().Before(j.options.GiveWayUntil):
		return TimeSlice
	case j.scheduler.urgent.Load() > 0:
		return TimeSlice / 50
	}
	return TimeSlice / 4
}

// ReleaseCore passes the core on, and keeps the slot.
func (j *Job) ReleaseCore() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.releaseCore()
}

// Suspend releases the core and the slot. After resume, Admit and Yield take them again.
func (j *Job) Suspend() (resume func()) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.suspended++
	j.releaseCore()
	j.slot.Release()
	return func() {
		j.mu.Lock()
		defer j.mu.Unlock()
		j.suspended--
	}
}

// End releases the core and the slot for good.
func (j *Job) End() { j.Suspend() }

func (j *Job) acquireSlot() {
	if slots := j.options.Slots.places; slots != nil && !j.slot.IsHeld() {
		j.slot = j.acquire(slots)
	}
}

func (j *Job) acquireCore() {
	if j.options.InBackground != nil && j.options.InBackground() {
		j.party, j.options.Urgent = backgroundParty, false
	}
	if j.options.Urgent {
		j.options.Urgent = false
		j.scheduler.urgent.Add(1)
		defer j.scheduler.urgent.Add(-1)
	}
	j.core = j.acquire(j.scheduler.cores)
	if j.core.IsHeld() && j.options.ReleaseIfStalled {
		j.stall = time.AfterFunc(stallMax, j.ReleaseCore)
	}
}

// acquire returns no place if the context has ended.
func (j *Job) acquire(from *fair.Semaphore) fair.Place {
	if j.ctx.Err() != nil {
		return fair.Place{}
	}
	if place, ok := from.TryAcquire(j.party); ok {
		return place
	}
	if j.options.Queued != nil {
		dequeued := j.options.Queued()
		defer dequeued()
	}
	place, _ := from.Acquire(j.ctx, j.party) // the callers return the context's error
	return place
}

func (j *Job) releaseCore() {
	if j.stall != nil {
		j.stall.Stop()
	}
	j.core.Release()
}
