package service

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/testclock"
)

// Now returns the time from which a caller's relative times count.
func (g Guard) Now() time.Time { return g.s.options.TestClock.Now() }

// Clock reads the test clock. Every user may do that.
func (g Guard) Clock(ctx context.Context) (firn.ClockStatus, error) {
	if _, err := g.identify(ctx); err != nil {
		return firn.ClockStatus{}, err
	}
	clock := g.s.options.TestClock
	if clock == nil {
		return firn.ClockStatus{}, errNoTestClock()
	}
	schedules, err := g.s.ScheduleStatus(ctx)
	return firn.ClockStatus{Now: clock.Now().UTC().Truncate(time.Microsecond), Ahead: clock.Ahead(), SchedulesPaused: schedules.Paused}, err
}

func errNoTestClock() error {
	return firn.Errorf(firn.ErrUnsupported, "this server has no test clock; start one with firn up --temp --test-clock")
}

// AdvanceClock moves the test clock, on the leader.
func (g Guard) AdvanceClock(ctx context.Context, a firn.Advance) (firn.ClockStatus, error) {
	who, err := g.require(ctx, firn.RightOperate, "advance the test clock", "")
	if err != nil {
		return firn.ClockStatus{}, err
	}
	clock, b := g.s.options.TestClock, g.s.background.Load()
	if clock == nil {
		return firn.ClockStatus{}, errNoTestClock()
	}
	if b == nil {
		return firn.ClockStatus{}, errNoReplica()
	}
	if _, err := g.s.consistent(ctx, firn.Consistency{}); err != nil {
		return firn.ClockStatus{}, err
	}
	store := advancing{g, b}
	defer store.wakeGroups()
	err = clock.Advance(ctx, store, a)
	if err := g.auditAction(who, "advance the test clock by "+times.FormatAdvance(a.By), err); err != nil {
		return firn.ClockStatus{}, err
	}
	return g.Clock(ctx)
}

// advancing is a [testclock.Store].
type advancing struct {
	guard Guard
	*background
}

func (a advancing) NextDue() (time.Time, error) {
	if _, _, err := a.replica.Log.Leadership(); err != nil {
		return time.Time{}, err
	}
	status, err := a.replica.Engine.ScheduleStatus()
	if status.Paused || status.Pending == 0 {
		return time.Time{}, err
	}
	return status.Next, err
}

// Stops looks at the first schedules only: one with a short interval is among them.
func (a advancing) Stops(ctx context.Context, end time.Time) (most int64, _ error) {
	if due, err := a.NextDue(); err != nil || due.IsZero() {
		return 0, err
	}
	now := a.guard.Now()
	for s, err := range a.replica.Engine.Schedules(ctx, firn.ScheduleQuery{DueBy: end, Limit: 100}, nil) {
		if err != nil {
			return 0, err
		}
		last, rule := end, s.Recurrence
		if !rule.Until.IsZero() && rule.Until.Before(end) {
			last = rule.Until
		}
		if rule.Every == 0 || s.State != firn.SchedulePending {
			continue
		}
		whole, err := a.replica.Engine.Schedule(engine.ScheduleCaller{}, s.ID.String()) // a list has no writes, and teams may share a key
		if errors.Is(err, firn.ErrNotFound) {
			continue
		}
		if err != nil {
			return 0, err
		}
		if !slices.ContainsFunc(whole.Writes, mayEndSeries) {
			most = max(most, int64(min(last.Sub(s.Due), last.Sub(now))/rule.Every))
		}
	}
	return most, nil
}

func mayEndSeries(w firn.Write) bool { return w.Condition != nil || w.Expect != firn.Any }

func (a advancing) Fire(ctx context.Context) (bool, error) { return a.store.FireNow(ctx) }

func (a advancing) AwaitGroups(ctx context.Context, names []string) (time.Time, error) {
	if len(names) == 0 {
		return time.Time{}, nil
	}
	a.wakeGroups()
	left, err := a.guard.awaitIdle(ctx, names, testclock.Patience, 0)
	return left.NextRetry, err
}

func (a advancing) wakeGroups() {
	for _, c := range a.groups.all() {
		c.ClockAdvanced()
	}
}
