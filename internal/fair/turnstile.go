package fair

import (
	"context"
	"runtime"
	"runtime/metrics"
	"sync/atomic"
	"time"
)

// Turnstile keeps the backlog of work out of Go's run queue, in which a small call would wait for
// all of it. Work calls [Pass] before each step of up to a few milliseconds. That costs almost nothing
// until the run queue is long. Then each goroutine holds a place until it has been through the run
// queue once, and meanwhile the others wait, by party. If each only woke the next, they
// would stay in a core's own queue, which Go prefers to goroutines that come back from the network.
//
// Nobody holds a place while working, so a step may take long or block.
type Turnstile struct {
	places    *Semaphore
	inside    atomic.Int64 // goroutines that hold a place or wait for one
	isCrowded func() bool
}

// NewTurnstile returns a turnstile for the process's cores.
func NewTurnstile() *Turnstile {
	cores := runtime.GOMAXPROCS(0)
	queue := &runQueue{lengthMax: 4 * uint64(cores), epoch: time.Now()}
	return &Turnstile{places: NewSemaphore(max(1, cores/2), 0), isCrowded: queue.isLong}
}

// With is like the function [With], for work that goes through the turnstile.
func (t *Turnstile) With(ctx context.Context, p Party) context.Context {
	return context.WithValue(ctx, workerKey{}, worker{p, t})
}

// Pass waits for the turn of the context's party, if the context has a turnstile. The caller should
// hold nothing that other parties need. The error is the context's.
func Pass(ctx context.Context) error {
	if w := workerOf(ctx); w.turnstile != nil {
		w.turnstile.pass(ctx, w.party)
	}
	return ctx.Err()
}

// Turn is for work of many steps that may be far cheaper than waiting. The zero value has just begun.
type Turn struct {
	spent time.Duration
	begun time.Time // of the last step
}

const turnTime = 250 * time.Microsecond

// BeginStep is [Pass] if the earlier steps have used up the turn.
func (t *Turn) BeginStep(ctx context.Context) error {
	err := ctx.Err()
	if t.spent >= turnTime {
		t.spent, err = 0, Pass(ctx)
	}
	t.begun = time.Now()
	return err
}

// EndStep counts the time since BeginStep.
func (t *Turn) EndStep() { t.spent += time.Since(t.begun) }

func (t *Turnstile) pass(ctx context.Context, p Party) {
	if t.inside.Load() == 0 && !t.isCrowded() {
		return
	}
	t.inside.Add(1)
	defer t.inside.Add(-1)
	place, _ := t.places.Acquire(ctx, p) // Pass returns the error
	runtime.Gosched()
	place.Release()
}

// runQueue samples how many goroutines wait for a core.
type runQueue struct {
	lengthMax uint64
	epoch     time.Time
	sampledAt atomic.Int64 // milliseconds since epoch
	wasLong   atomic.Bool
}

func (q *runQueue) isLong() bool {
	now := time.Since(q.epoch).Milliseconds()
	if last := q.sampledAt.Load(); last != now && q.sampledAt.CompareAndSwap(last, now) {
		sample := []metrics.Sample{{Name: "/sched/goroutines/runnable:goroutines"}}
		metrics.Read(sample)
		q.wasLong.Store(sample[0].Value.Uint64() > q.lengthMax)
	}
	return q.wasLong.Load()
}
