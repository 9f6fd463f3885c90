package engine

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cron"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/schedules"
)

// Nodes may have different zone data. So only the leader evaluates cron expressions, here, and its
// results go into the log.

// PlanRecurrence checks a setting that recurs, and notes its plan in it. It also reads the date of a move.
func (e *Engine) PlanRecurrence(op *command.ScheduleOp, now time.Time) error {
	if op.Recurrence.IsZero() && !op.DueIsDate {
		return nil
	}
	return e.store.ReadSchedules(func(r *schedules.Reader) error {
		series, err := r.Series(op)
		if err != nil {
			return err
		}
		repeated, err := r.KeepReadings(op)
		if err != nil {
			return err
		}
		plan, err := series.Plan(&op.ScheduleOp, cron.Parse, now)
		op.First, op.Follows, op.Warning = plan.First, plan.Follows, plan.Warning
		if repeated { // it changes no times, and Apply compares it with what was set
			op.Warning = warningWithoutEdit(op.ScheduleOp, now)
			return nil
		}
		return err
	})
}

// ScheduleForecast is what an operation would do to its schedule.
type ScheduleForecast = schedules.Forecast

// ForeseeSchedule returns what an operation would do now, or why its times or its Seen are refused.
// setting is the id of the schedule that was seen.
func (e *Engine) ForeseeSchedule(op command.ScheduleOp, setting firn.ID, now time.Time) (f ScheduleForecast, err error) {
	err = e.store.ReadSchedules(func(r *schedules.Reader) (err error) {
		f, err = r.Foresee(&op, setting, cron.Parse, now)
		return err
	})
	return f, err
}

// NextFirings returns the next few occurrences for which a pending schedule fires, in its own zone. It
// returns none for one that does not recur, or whose zone is unknown.
func NextFirings(s *firn.ScheduleInfo, now time.Time) (firings []time.Time) {
	const firingsMax = 5
	calendar, err := cron.Parse(s.Recurrence.Cron, s.Recurrence.TimeZone)
	if s.State != firn.SchedulePending || err != nil && s.Recurrence.Every == 0 {
		return nil
	}
	zone := time.UTC
	if zoned, ok := calendar.(interface{ Zone() *time.Location }); ok {
		zone = zoned.Zone()
	}
	for due := s.Due; !due.IsZero() && len(firings) < firingsMax; {
		o, next := s.Recurrence.Advance(calendar, due, now)
		firings, due = append(firings, o.Due.In(zone)), next
	}
	return firings
}

// warningWithoutEdit is for an operation that is repeated.
func warningWithoutEdit(op firn.ScheduleOp, now time.Time) string {
	op.Recurrence.CatchUp = firn.CatchUpOnce // so that no backlog refuses it
	plan, err := new(firn.Series).Plan(&op, cron.Parse, now)
	if err != nil {
		return ""
	}
	return plan.Warning
}
