package engine

import (
	"errors"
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
	err := e.store.ReadSchedules(func(r *schedules.Reader) error {
		series, err := r.Series(op)
		if err != nil {
			return err
		}
		repeated, err := r.KeepDates(op)
		if err != nil {
			return err
		}
		plan, err := series.Plan(&op.ScheduleOp, cron.Parse, now)
		op.First, op.Follows, op.Warning = plan.First, plan.Follows, plan.Warning
		if repeated {
			op.Warning = warningWithoutEdit(op.ScheduleOp, now)
		}
		return err
	})
	if e.ClusterVersion() < command.VersionPeriods {
		op.Follows = time.Time{}
		if op.Recurrence.Every > 0 { // Apply then counts from now, whatever the plan says
			op.Warning = ""
		}
	}
	return err
}

// warningWithoutEdit is for an operation that is repeated, and so changes no times.
func warningWithoutEdit(op firn.ScheduleOp, now time.Time) string {
	op.Recurrence.CatchUp = firn.CatchUpOnce // so that no backlog refuses it
	plan, err := new(firn.Series).Plan(&op, cron.Parse, now)
	if err != nil {
		return ""
	}
	return plan.Warning
}

// calendarOf returns nil without a cron expression.
func calendarOf(r firn.Recurrence) (firn.Calendar, error) {
	if r.Cron == "" {
		return nil, nil
	}
	return cron.Parse(r.Cron, r.TimeZone)
}

// firingRound chooses the schedules of one Fire, in which each fires once. A schedule that is catching up
// holds back later ones for its own streams, so that each stream gets its events in the order of their due times.
type firingRound struct {
	now  time.Time
	left map[string]time.Time // by stream: the earliest due time that is left to a later Fire
}

// admit is called in the order of due times. It completes the firing of a recurring schedule.
func (r *firingRound) admit(d *DueSchedule) bool {
	for _, stream := range d.Streams {
		if earliest, ok := r.left[stream]; ok && earliest.Before(d.At) {
			r.leave(d.Streams, d.At)
			return false
		}
	}
	if d.Recurrence.IsZero() {
		return true
	}
	calendar, err := calendarOf(d.Recurrence)
	if errors.As(err, &d.Refusal) { // this leader does not know the zone
		return true
	}
	o, next := d.Recurrence.Advance(calendar, d.At, r.now)
	d.Advance = &command.Advance{Due: o.Due, Missed: o.Missed, Next: next}
	if !next.IsZero() {
		r.leave(d.Streams, next)
	}
	return true
}

func (r *firingRound) leave(streams []string, due time.Time) {
	for _, stream := range streams {
		if earliest, ok := r.left[stream]; !ok || due.Before(earliest) {
			r.left[stream] = due
		}
	}
}
