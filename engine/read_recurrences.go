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

// warningWithoutEdit is for an operation that is repeated.
func warningWithoutEdit(op firn.ScheduleOp, now time.Time) string {
	op.Recurrence.CatchUp = firn.CatchUpOnce // so that no backlog refuses it
	plan, err := new(firn.Series).Plan(&op, cron.Parse, now)
	if err != nil {
		return ""
	}
	return plan.Warning
}
