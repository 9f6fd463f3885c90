package tasks

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/archivewait"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/internal/constraints"
)

const (
	// waitMax is how long the task trusts a timer while schedules are pending. Timers do
	// not notice that a clock was set, or that the machine has slept.
	waitMax = time.Second

	retryPause = 100 * time.Millisecond
	forever    = time.Duration(1<<63 - 1)
)

// FireSchedules is the leader's task that proposes to fire the schedules that are due. What is pending
// is in the store, and the log decides about each proposal, so one that is lost, repeated or outdated
// does no harm.
func (r *Replica) FireSchedules() task.Task {
	d := newDispatcher(r)
	// Term task: Fires [schedules](../reference/schedules.md). If it fails: Schedules fire late.
	return task.Task{Name: "schedules", Step: d.step, Close: d.close, Warning: "due schedules are delayed", Level: slog.LevelInfo}
}

// FireNow fires one batch beside that task, and reports whether it should be called again at once.
func (r *Replica) FireNow(ctx context.Context) (bool, error) {
	wait, err := r.reviewAndFire(ctx, r.fireOneBatch)
	return wait == 0, err
}

// reviewAndFire continues a review, calls fire, and returns when to look again.
func (r *Replica) reviewAndFire(ctx context.Context, fire func(context.Context) (time.Duration, error)) (wait time.Duration, err error) {
	if r.Engine.ReviewingSchedules() { // applying this step signals if another is needed
		searching, stop := r.besideSlowBucket(ctx)
		_, err = r.Propose(searching, &command.ReviewSchedules{}, nil)
		stop()
	}
	switch {
	case err == nil:
		return fire(ctx)
	case engine.FromArchive(err): // schedules that do not need the bucket still fire
		wait, firing := fire(ctx)
		return min(wait, waitMax), cmp.Or(firing, err)
	}
	return retryPause, err
}

// besideSlowBucket returns a context whose searches let other schedules pass while they wait for the bucket.
func (r *Replica) besideSlowBucket(ctx context.Context) (_ context.Context, stop func()) {
	return archivewait.WhenSlow(ctx, archivewait.Patience, func(ctx context.Context) {
		offline := archivewait.Before(ctx, func() error { return firn.ErrUnavailable })
		for ctx.Err() == nil {
			wait, _ := r.fireOneBatch(offline)     // the task meets the error too
			_ = sleep.For(ctx, min(wait, waitMax)) // the loop's condition sees the error
		}
	})
}

// untilDue returns how long no schedule can fire, and the time if that is 0.
func (r *Replica) untilDue() (now time.Time, wait time.Duration, _ error) {
	status, err := r.Engine.ScheduleStatus()
	if err != nil {
		return now, waitMax, err
	}
	if status.Paused || status.Pending == 0 {
		return now, forever, nil
	}
	now, trusted := r.Log.AgreedTime()
	if status.Next.After(now) {
		return now, min(status.Next.Sub(now), waitMax), nil
	}
	if !trusted { // replication reports that
		return now, retryPause, nil
	}
	return now, 0, nil
}

// fireOneBatch fires the first schedules that are due, and returns when to look again.
func (r *Replica) fireOneBatch(ctx context.Context) (time.Duration, error) {
	now, wait, err := r.untilDue()
	if wait > 0 {
		return wait, err
	}
	began := time.Now()
	picked, err := r.newPicker(engine.FireSingly).Pick(now, r.Checker.Pace)
	if len(picked.Batches) == 0 {
		return stalledPause(began), err
	}
	return r.fire(ctx, picked.Batches[0], now)
}

// stalledPause returns when to look again at schedules that have to wait. They may be many.
func stalledPause(picking time.Time) time.Duration { return max(retryPause, 4*time.Since(picking)) }

func (r *Replica) newPicker(order engine.FiringOrder) engine.FiringPicker {
	if r.HasTestClock {
		order = engine.FireInTotalOrder
	}
	return r.Engine.NewFiringPicker(order)
}

// fire proposes a batch, and returns how long its lane should rest.
func (r *Replica) fire(ctx context.Context, b *engine.FiringBatch, now time.Time) (wait time.Duration, err error) {
	_, defined := r.Engine.Definitions(command.ClassUser)
	hasConditions := false
	fire := b.Fire(func(s *engine.DueSchedule) *firn.Error {
		hasConditions = hasConditions || command.Conditions(s.Writes) != nil
		return r.Refuse(s, now)
	})
	trial := &constraints.Trial{Keys: b.OnTrial()}
	ctx = constraints.WithTrial(fair.With(ctx, fair.Party(cmp.Or(b.Party(), "$schedules"))), trial)
	var result command.Result
	if hasConditions {
		result, err = r.Propose(ctx, fire, nil)
	} else { // a search would only read the schedules again
		result, err = r.Checker.Propose(ctx, fire)
	}
	b.FailTrial(trial.Failed())
	if errors.Is(err, constraints.ErrPickAgain) {
		return 0, nil
	}
	if _, since := r.Engine.Definitions(command.ClassUser); err != nil || len(result.Appended.Schedules) == 0 && since == defined {
		return retryPause, err
	}
	r.logFailedSchedules(result.Appended.Schedules)
	return 0, nil
}

func (r *Replica) logFailedSchedules(ended []firn.ScheduleResult) {
	var failed []string
	for _, s := range ended {
		if s.State == firn.ScheduleFailed {
			failed = append(failed, s.Key)
		}
	}
	if len(failed) > 0 {
		r.Logger.Warn("schedules failed; see firn schedule list --state failed", "count", len(failed), "first", failed[0])
	}
}

// IndexSchedules keeps the index of schedules up to date, so that an erasure need not do that first.
func (r *Replica) IndexSchedules() task.Task {
	step := task.Every(time.Second, func(ctx context.Context) error {
		_, err := r.Engine.IndexSchedules(ctx)
		return err
	})
	// Term task: Keeps the [index of schedules](../internals/decisions/erasure.md#many-schedules) up to date.
	// If it fails: The next erasure takes longer.
	return task.Task{
		Name: "index-schedules", Step: step, Retry: sleep.Constant(indexRetry),
		Warning: "the index of schedules was not updated; the next erasure will update it",
	}
}
