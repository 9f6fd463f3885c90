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

// FindFirstOccurrence notes in a setting with a cron expression when it is first due.
func (e *Engine) FindFirstOccurrence(op *command.ScheduleOp, now time.Time) error {
	calendar, err := calendarOf(op.Recurrence)
	if calendar == nil {
		return err
	}
	return e.store.ReadSchedules(func(r *schedules.Reader) error {
		lastDue, err := r.LastDue(op)
		op.First = op.FirstOccurrence(calendar, now, lastDue)
		return err
	})
}

// calendarOf returns nil without a cron expression.
func calendarOf(r firn.Recurrence) (firn.Calendar, error) {
	if r.Cron == "" {
		return nil, nil
	}
	return cron.Parse(r.Cron, r.TimeZone)
}

// withAdvances completes the firings of recurring schedules. It leaves out those that would overtake
// the next occurrence of an earlier one, so that events are appended in the order of their due times.
func withAdvances(due []DueSchedule, now time.Time) []DueSchedule {
	through := now
	for i := range due {
		d := &due[i]
		if d.At.After(through) {
			return due[:i]
		}
		if d.Recurrence.IsZero() {
			continue
		}
		calendar, err := calendarOf(d.Recurrence)
		if errors.As(err, &d.Refusal) { // this leader does not know the zone
			continue
		}
		o, next := d.Recurrence.Advance(calendar, d.At, now)
		d.Advance = &command.Advance{Due: o.Due, Missed: o.Missed, Next: next}
		if !next.IsZero() && next.Before(through) {
			through = next
		}
	}
	return due
}
