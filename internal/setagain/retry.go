// Package setagain retries schedules, edits them and takes them over, by setting them again.
package setagain

import (
	"context"
	"time"

	"github.com/firndb/firn"
)

// Retry completes an operation that has a key and a due time, so that it sets a skipped or
// failed schedule again, with the same events and conditions. Its id derives from the old one:
// if two people retry the same failure, the events are appended once.
func Retry(ctx context.Context, store firn.Scheduler, op *firn.ScheduleOp) error {
	old, err := store.Schedule(ctx, op.Key)
	switch {
	case err != nil:
		return err
	case old.State != firn.ScheduleFailed && old.State != firn.ScheduleSkipped:
		return firn.Errorf(firn.ErrConflict, "nothing was done: the schedule %.128q is %s, and only failed or skipped schedules can be retried; create a new one instead", old.Key, old.State)
	}
	if !old.Recurrence.IsZero() && op.In != nil && *op.In == 0 { // "now" must not drop what it has missed
		op.In, op.Due = nil, old.Due
	}
	return replace(&old, op)
}

// Edit completes an operation that has a key and a recurrence, so that it gives a pending schedule these
// times. It continues that schedule, so whatever has stopped it still does.
func Edit(ctx context.Context, store firn.Scheduler, op *firn.ScheduleOp) (firn.ScheduleInfo, error) {
	old, err := store.Schedule(ctx, op.Key)
	switch {
	case err != nil:
		return old, err
	case old.Recurrence.IsZero():
		return old, firn.Errorf(firn.ErrInvalid, "the schedule %.128q does not recur; move it instead", old.Key)
	case op.Recurrence.Every == 0 && op.Recurrence.Cron == "":
		return old, firn.Errorf(firn.ErrInvalid, "the schedule %.128q needs an interval or a cron expression; give one of them", old.Key)
	}
	again := firn.ScheduleOp{Key: old.Key}
	err = replace(&old, &again)
	op.Action, op.Key, op.Writes, op.CausationID, op.RequirePending = again.Action, again.Key, again.Writes, again.CausationID, true
	return old, err
}

// replace completes an operation so that it sets old again.
func replace(old *firn.ScheduleInfo, op *firn.ScheduleOp) error {
	switch {
	case old.Withheld:
		return firn.ScheduleWithheld(op.Key)
	case old.Writes == nil:
		return firn.Errorf(firn.ErrNotFound, "a scavenge removed the events of the schedule %.128q; create a new schedule", op.Key)
	}
	op.Key = old.Key // its id may have been given instead
	op.Action, op.ID, op.Writes, op.CausationID = firn.ScheduleSet, firn.NameID(old.ID, "retry"), old.Writes, old.ID.String()
	op.Recurrence = old.Recurrence
	if !old.Recurrence.IsZero() && old.State != firn.ScheduleSkipped && op.Due.Equal(old.Due) {
		op.Due, op.DueIsDate = time.Time{}, false // the store keeps the due time, which a firing may have changed meanwhile
	}
	return nil
}
