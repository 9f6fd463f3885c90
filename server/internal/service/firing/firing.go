// Package firing is the leader's loop that proposes to fire the schedules that are due.
// It keeps no state: what is pending is in the store, and the log decides about each
// proposal, so a proposal that is lost, repeated or outdated does no harm.
package firing

import (
	"context"
	"log/slog"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/replication"
)

const (
	// waitMax is how long the loop trusts a timer while schedules are pending. Timers do
	// not notice that a clock was set, or that the machine has slept.
	waitMax = time.Second

	retryPause = 100 * time.Millisecond
	forever    = time.Duration(1<<63 - 1)
)

// Loop fires the schedules of one replica.
type Loop struct {
	Engine *engine.Engine
	Log    *replication.Node
	Logger *slog.Logger

	// Leading returns the term in which the node leads, 0 for none, and a channel that is
	// closed when that changes.
	Leading func() (term uint64, changed <-chan struct{})

	// Refuse returns why the events of a schedule must not be appended at a time, or nil.
	Refuse func(*engine.DueSchedule, time.Time) *firn.Error
}

// Run runs until ctx ends. Only one proposal is under way at a time, so that other
// appends get their turn when many schedules are due.
func (l *Loop) Run(ctx context.Context) {
	for failing := false; ctx.Err() == nil; {
		term, changed := l.Leading()
		wait := forever
		var earlier <-chan struct{}
		if term > 0 {
			var err error
			if wait, err = l.step(ctx); err != nil && !failing && ctx.Err() == nil {
				l.Logger.Info("schedules that are due have to wait", "reason", err)
			}
			failing, earlier = err != nil, l.Engine.ScheduledEarlier()
		}
		var elapsed <-chan time.Time
		if wait != forever {
			elapsed = time.After(wait)
		}
		select {
		case <-elapsed:
		case <-earlier:
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// step continues a review, fires the first schedules that are due, and returns when to
// look again.
func (l *Loop) step(ctx context.Context) (wait time.Duration, err error) {
	if l.Engine.ReviewingSchedules() { // applying this step signals if another is needed
		if _, err := l.Log.Propose(ctx, command.AppendItem(nil, &command.ReviewSchedules{})); err != nil {
			return retryPause, err
		}
	}
	status, err := l.Engine.ScheduleStatus()
	if err != nil {
		return waitMax, err
	}
	if status.Paused || status.Pending == 0 {
		return forever, nil
	}
	now, trusted := l.Log.AgreedTime()
	if status.Next.After(now) {
		return min(status.Next.Sub(now), waitMax), nil
	}
	if !trusted { // replication reports that
		return retryPause, nil
	}
	began := time.Now()
	_, defined := l.Engine.Definitions(command.ClassUser)
	fire, err := l.Engine.Due(now, func(s *engine.DueSchedule) *firn.Error { return l.Refuse(s, now) })
	if fire == nil { // all that are due have to wait, and they may be many
		return max(retryPause, 4*time.Since(began)), err
	}
	result, err := l.Log.Propose(ctx, command.AppendItem(nil, fire))
	if _, since := l.Engine.Definitions(command.ClassUser); err != nil || len(result.Appended.Schedules) == 0 && since == defined {
		return retryPause, err
	}
	l.logFailures(result.Appended.Schedules)
	return 0, nil
}

func (l *Loop) logFailures(ended []firn.ScheduleResult) {
	var failed []string
	for _, s := range ended {
		if s.State == firn.ScheduleFailed {
			failed = append(failed, s.Key)
		}
	}
	if len(failed) > 0 {
		l.Logger.Warn("schedules have failed; firn schedule list --state failed says why", "count", len(failed), "first", failed[0])
	}
}
