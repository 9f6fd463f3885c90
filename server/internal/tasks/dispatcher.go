package tasks

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
)

// dispatcher is the task that fires schedules. Each batch is proposed by a goroutine of its own, so a
// step never waits for one.
type dispatcher struct {
	replica  *Replica
	picker   engine.FiringPicker
	running  sync.WaitGroup
	wake     chan struct{} // a batch has ended
	underWay int           // batches; only for steps

	mu    sync.Mutex
	ended []endedBatch
}

type endedBatch struct {
	batch *engine.FiringBatch
	err   error
}

func newDispatcher(r *Replica) *dispatcher {
	return &dispatcher{replica: r, picker: r.newPicker(engine.FireFairly), wake: make(chan struct{}, 1)}
}

func (d *dispatcher) step(ctx context.Context) (task.Next, error) {
	ended, failure := d.collect()
	wait, err := d.replica.reviewAndFire(ctx, d.dispatch)
	next := task.On(d.replica.Engine.ScheduledEarlier(), d.wake)
	if wait != forever {
		next = next.OrAfter(wait)
	}
	if ended == 0 && d.underWay > 0 {
		next = next.Undecided()
	}
	return next, cmp.Or(failure, err)
}

// dispatch starts the batches that can go, and returns when to look again.
func (d *dispatcher) dispatch(ctx context.Context) (time.Duration, error) {
	now, wait, err := d.replica.untilDue()
	if wait > 0 {
		d.picker.Clear()
		return wait, err
	}
	began := time.Now()
	picked, err := d.picker.Pick(now, d.replica.Checker.Pace)
	if err != nil {
		return retryPause, err
	}
	for _, b := range picked.Batches {
		d.underWay++
		d.running.Go(func() { d.fire(ctx, b, now) })
	}
	wait = waitMax
	switch {
	case picked.More:
		return 0, nil
	case picked.Stalled || d.underWay == 0:
		wait = stalledPause(began)
	}
	if picked.NextDue.After(now) {
		wait = min(wait, picked.NextDue.Sub(now))
	}
	return wait, nil
}

func (d *dispatcher) fire(ctx context.Context, b *engine.FiringBatch, now time.Time) {
	searching, stop := d.replica.besideSlowBucket(ctx)
	rest, err := d.replica.fire(searching, b, now)
	stop()
	if rest > 0 {
		_ = sleep.For(ctx, rest) // the task ends too
	}
	d.mu.Lock()
	d.ended = append(d.ended, endedBatch{b, err})
	d.mu.Unlock()
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

// collect frees the lanes of the batches that have ended, and returns their number and the first error.
func (d *dispatcher) collect() (count int, failure error) {
	d.mu.Lock()
	ended := d.ended
	d.ended = nil
	d.mu.Unlock()
	for _, e := range ended {
		d.picker.End(e.batch)
		d.underWay--
		failure = cmp.Or(failure, e.err)
	}
	return len(ended), failure
}

func (d *dispatcher) close() {
	d.running.Wait()
	d.picker.Clear()
}
