package tasks

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/archivewait"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
)

const (
	// waitMax is how long the task trusts a timer while schedules are pending. Timers do
	// not notice that a clock was set, or that the machine has slept.
	waitMax = time.Second

	retryPause = 100 * time.Millisecond
	forever    = time.Duration(1<<63 - 1)
)

// FireSchedules is the leader's task that proposes to fire the schedules that are due. It keeps
// no state: what is pending is in the store, and the log decides about each proposal, so one
// that is lost, repeated or outdated does no harm. Only one is under way at a time, so that
// other appends get their turn when many schedules are due.
func (r *Replica) FireSchedules() task.Task {
	// Term task: Fires [schedules](schedules.md). If it fails: Schedules fire late.
	return task.Task{Name: "schedules", Step: r.fireSchedules, Warning: "due schedules are delayed", Level: slog.LevelInfo}
}

func (r *Replica) fireSchedules(ctx context.Context) (task.Next, error) {
	searching, stop := archivewait.WhenSlow(ctx, archivewait.Patience, r.fireWithoutArchive)
	defer stop()
	wait, err := r.reviewAndFire(searching)
	next := task.On(r.Engine.ScheduledEarlier())
	if wait != forever {
		next = next.OrAfter(wait)
	}
	return next, err
}

// FireNow does one step of that task beside it, and reports whether any schedule has fired.
func (r *Replica) FireNow(ctx context.Context) (bool, error) {
	wait, err := r.reviewAndFire(ctx)
	return wait == 0, err
}

// fireWithoutArchive fires the schedules that do not need the bucket, until ctx ends. It runs beside
// a search that waits for a slow bucket, so these schedules overtake the one that waits.
func (r *Replica) fireWithoutArchive(ctx context.Context) {
	offline := archivewait.Before(ctx, func() error { return firn.ErrUnavailable })
	for ctx.Err() == nil {
		wait, _ := r.fireDue(offline)          // the task's next step meets the error too
		_ = sleep.For(ctx, min(wait, waitMax)) // the loop's condition sees the error
	}
}

// reviewAndFire continues a review, fires the first schedules that are due, and returns when to
// look again.
func (r *Replica) reviewAndFire(ctx context.Context) (wait time.Duration, err error) {
	if r.Engine.ReviewingSchedules() { // applying this step signals if another is needed
		_, err = r.Propose(ctx, &command.ReviewSchedules{}, nil)
	}
	switch {
	case err == nil:
		return r.fireDue(ctx)
	case engine.FromArchive(err): // schedules that do not need the bucket still fire
		wait, firing := r.fireDue(ctx)
		return min(wait, waitMax), cmp.Or(firing, err)
	}
	return retryPause, err
}

func (r *Replica) fireDue(ctx context.Context) (wait time.Duration, err error) {
	status, err := r.Engine.ScheduleStatus()
	if err != nil {
		return waitMax, err
	}
	if status.Paused || status.Pending == 0 {
		return forever, nil
	}
	now, trusted := r.Log.AgreedTime()
	if status.Next.After(now) {
		return min(status.Next.Sub(now), waitMax), nil
	}
	if !trusted { // replication reports that
		return retryPause, nil
	}
	began := time.Now()
	_, defined := r.Engine.Definitions(command.ClassUser)
	hasConditions := false
	fire, err := r.Engine.DueExcept(now, r.Checker.Stalls, func(s *engine.DueSchedule) *firn.Error {
		hasConditions = hasConditions || command.Conditions(s.Writes) != nil
		return r.Refuse(s, now)
	})
	if fire == nil { // all that are due have to wait, and they may be many
		return max(retryPause, 4*time.Since(began)), err
	}
	var result command.Result
	if hasConditions {
		result, err = r.Propose(ctx, fire, nil)
	} else { // a search would only read the schedules again
		result, err = r.Checker.Propose(ctx, fire)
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
	// Term task: Keeps the [index of schedules](erasure.md#many-schedules) up to date.
	// If it fails: The next erasure takes longer.
	return task.Task{
		Name: "index-schedules", Step: step, Retry: sleep.Constant(indexRetry),
		Warning: "the index of schedules was not updated; the next erasure will update it",
	}
}
