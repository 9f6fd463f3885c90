package schedules

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// Forecast is what an operation would do to its schedule.
type Forecast struct {
	firn.ScheduleInfo      // with the new State, Due and Recurrence, and the present ID and Position
	AtOnce            bool // the operation gives it a due time that has passed
	Warning           string
}

// Foresee decides the times of an operation as the leader and Apply would. It changes op.
func (r *Reader) Foresee(op *command.ScheduleOp, setting firn.ID, parse func(expression, timeZone string) (firn.Calendar, error), now time.Time) (f Forecast, _ error) {
	s, err := r.Latest(op.StoredKey())
	switch {
	case err != nil:
		return f, err
	case op.Seen > 0 && (s == nil || s.ID != setting): // a restored store uses positions again
		return f, errChanged(op, s, "has been edited or replaced")
	case s == nil:
		return f, firn.ScheduleNotFound(op.Key)
	}
	if err := r.checkSeen(op, s); err != nil {
		return f, err
	}
	if op.RequirePending && !s.pending() {
		return f, new(s.result(givenKey(s.Key), 0)).NotPending()
	}
	series := s.seriesFor(op)
	series.Edited = func() (*firn.Series, error) { return r.edited(s) }
	plan, err := series.Plan(&op.ScheduleOp, parse, now)
	if err != nil {
		return f, err
	}
	f = Forecast{ScheduleInfo: s.info(), Warning: plan.Warning}
	if op.Action == firn.ScheduleSet {
		f.State, f.Recurrence = firn.SchedulePending, op.Recurrence
	}
	f.Due, err = series.DueAfter(&op.ScheduleOp, plan.First, now)
	keepsDue := op.Action == firn.ScheduleCancel || s.pending() && record.Micros(f.Due) == s.Due
	f.AtOnce = !keepsDue && !f.Due.After(now.Add(time.Microsecond)) // "now" is rounded up
	return f, err
}

// checkSeen refuses an operation whose schedule has changed since its caller saw it. s may be nil.
func (r *Reader) checkSeen(op *command.ScheduleOp, s *Schedule) error {
	switch {
	case op.Seen == 0:
		return nil
	case s == nil || s.Set > op.Seen:
		return errChanged(op, s, "has been edited or replaced")
	case !s.pending() && s.Ended != op.Seen:
		return errChanged(op, s, "has ended ("+s.State.String()+")")
	}
	for at := s.position(); at != op.Seen; { // back through its firings
		before, err := load(r, firingKey(s.Set, at), readFiring)
		if err != nil {
			return err
		}
		if before == nil {
			return errChanged(op, s, "has been moved")
		}
		at = before.Moved
	}
	return nil
}

func errChanged(op *command.ScheduleOp, s *Schedule, how string) error {
	key := op.Key
	if s != nil { // op may have its id instead
		key = givenKey(s.Key)
	}
	return firn.Errorf(firn.ErrConflict, "nothing was done: the schedule %.128q %s since you saw it; review it again", key, how)
}
