package firn

import "time"

// Series is the recurring schedule that an operation moves or succeeds; zero if there is none.
// Every [Store] asks it for due times, so that setting a key again neither repeats nor loses an
// occurrence. Applications do not need it.
type Series struct {
	ScheduleInfo
	Start time.Time // the timestamp that a setting has last given as its due time
	SetAt time.Time

	// Edited returns the pending setting that this one has replaced without a new start. That is nil
	// if there is none, or if this one has since fired or been moved.
	Edited func() (*Series, error)
}

const (
	// backlogMax bounds the firings that a start in the past causes.
	backlogMax = 10_000

	// firesWithin is how long a schedule that is due counts as about to fire.
	firesWithin = 5 * time.Second
)

func (s *Series) exists() bool { return s.State != ScheduleNone }

func (s *Series) isOpen() bool { return s.State == SchedulePending || s.State == ScheduleFailed }

// continuedBy reports whether a setting is a retry or a takeover.
func (s *Series) continuedBy(op *ScheduleOp) bool {
	return s.exists() && op.CausationID == s.ID.String()
}

// startedBy reports whether a setting gives a new start, rather than none or the same as before.
func (s *Series) startedBy(op *ScheduleOp) bool {
	repeatsStart := op.In == nil && op.DueFrom(time.Time{}).Equal(s.Start) && !s.continuedBy(op)
	return op.hasDue() && !repeatsStart
}

// continuesWith reports whether a setting starts from the schedule's due time.
func (s *Series) continuesWith(op *ScheduleOp) bool { return s.isOpen() && !s.startedBy(op) }

// ignoresFirst reports whether [Series.DueAfter] keeps the due time, or refuses the setting.
func (s *Series) ignoresFirst(op *ScheduleOp, now time.Time) bool {
	return s.continuesWith(op) && (op.Recurrence.sameTimes(s.Recurrence) || !s.Due.After(now))
}

// IsEditedBy reports whether a setting gets this one as its Edited.
func (s *Series) IsEditedBy(op *ScheduleOp) bool {
	return s.State == SchedulePending && !s.startedBy(op)
}

// StartAfter returns Start as a recurring setting leaves it.
func (s *Series) StartAfter(op *ScheduleOp) time.Time {
	if op.Due.IsZero() || s.continuedBy(op) {
		return s.Start
	}
	return op.DueFrom(time.Time{})
}

// First returns the first occurrence of a recurring setting that is made now, or zero if it has none.
// cron is nil for an interval.
func (s *Series) First(op *ScheduleOp, cron Calendar, now time.Time) time.Time {
	now = now.UTC().Truncate(time.Microsecond)
	r, start, done := op.Recurrence, op.startIn(cron, now), s.LastDue
	if !op.hasDue() {
		start = now.Add(max(r.Every, time.Microsecond))
	}
	if !s.startedBy(op) && now.After(done) { // only a new start reaches into the past
		done = now
	}
	switch {
	case cron != nil && start.After(done):
		return cron.Next(start.Add(-time.Microsecond))
	case cron != nil:
		return cron.Next(done)
	case start.After(done):
		return start
	}
	_, last := interval(r.Every).Count(start, done)
	return last.Add(r.Every)
}

// startIn reads a date in the zone of a calendar. Due itself keeps the date, so that the same date
// is the same start in every zone, and for a schedule that Firn 0.5 has stored.
func (op *ScheduleOp) startIn(c Calendar, now time.Time) time.Time {
	if op.DueIsDate {
		return startOfDay(op.Due, zoneOf(c))
	}
	return op.DueFrom(now)
}

// CheckBacklog refuses a new start so far in the past that it is probably a mistake.
func (s *Series) CheckBacklog(op *ScheduleOp, cron Calendar, first, now time.Time) error {
	r := op.Recurrence
	if r.CatchUp != CatchUpAll || !s.startedBy(op) || first.Year() < 1970 {
		return nil
	}
	r.CatchUp = CatchUpOnce
	if o, _ := r.Advance(cron, first, now); o.Missed >= backlogMax {
		return Errorf(ErrTooLarge, "the schedule %.128q would fire %d times to catch up from %s, and the limit is %d; use a later start", op.Key, o.Missed+1, first.Format(time.RFC3339), backlogMax)
	}
	return nil
}

// CheckRevival refuses to bring back a schedule that was stopped, unless the setting says when it starts.
// Otherwise code that sets its schedules at start-up would undo each cancellation.
func (s *Series) CheckRevival(op *ScheduleOp, isStreamDeleted bool) error {
	const remedy = "to start it again, give it a new due time, such as now"
	switch {
	case op.Recurrence.IsZero() || s.startedBy(op):
		return nil
	case s.State == ScheduleCancelled || s.State == ScheduleSkipped:
		return Errorf(ErrInvalid, "the recurring schedule %.128q was %s at position %d; %s", op.Key, s.State, s.Position, remedy)
	case s.isOpen() && isStreamDeleted:
		return Errorf(ErrInvalid, "a stream of the recurring schedule %.128q was deleted, which stops it; %s", op.Key, remedy)
	}
	return nil
}

// FinishedFor reports whether a setting repeats a schedule that has reached its end. The new schedule
// then has the state [ScheduleFired] at once.
func (s *Series) FinishedFor(op *ScheduleOp) bool {
	r := op.Recurrence
	r.CatchUp = s.Recurrence.CatchUp // it no longer matters
	return s.State == ScheduleFired && r.Equal(s.Recurrence) && !s.startedBy(op)
}

// DueAfter returns the due time that any operation gives its schedule, or why it is refused. first is
// from [Series.Plan].
func (s *Series) DueAfter(op *ScheduleOp, first, now time.Time) (time.Time, error) {
	switch {
	case !op.Recurrence.IsZero():
		return s.dueAfterSetting(op, first, now)
	case op.Action == ScheduleMove && s.State == SchedulePending:
		return op.DueFrom(now), s.checkMove(op.DueFrom(now))
	case op.Action == ScheduleSet && s.continuedBy(op):
		return time.Time{}, Errorf(ErrInvalid, "the schedule %.128q recurs, but this retry or takeover would make it fire only once; upgrade the client, or pass the recurrence", op.Key)
	}
	return op.DueFrom(now), nil
}

func (s *Series) dueAfterSetting(op *ScheduleOp, first, now time.Time) (time.Time, error) {
	continues := s.continuesWith(op)
	dropsOverdue := continues && !s.Due.After(now)
	aboutToFire := s.State == SchedulePending && now.Sub(s.Due) < firesWithin
	switch {
	case s.FinishedFor(op):
		return s.Due, nil
	case continues && op.Recurrence.sameTimes(s.Recurrence):
		return s.Due, op.Recurrence.checkDue(op.Key, s.Due)
	case first.IsZero():
		return first, Errorf(ErrInvalid, "the schedule %.128q would never fire; check its cron expression and its start", op.Key)
	case dropsOverdue && !aboutToFire:
		return first, Errorf(ErrInvalid, "the schedule %.128q has not fired for %s yet, and changing its times would drop that occurrence; resume or retry it first, or set a new due time", op.Key, s.Due.Format(time.RFC3339))
	case dropsOverdue, !first.After(s.LastDue):
		return first, Errorf(ErrBusy, "the schedule %.128q is firing; nothing was done, try again", op.Key)
	}
	return first, op.Recurrence.checkDue(op.Key, first)
}

func (s *Series) checkMove(due time.Time) error {
	switch {
	case s.Recurrence.Cron != "" && due.Before(s.Due):
		return Errorf(ErrInvalid, "the schedule %.128q follows a cron expression, so an earlier time than %s would add a firing; for an extra one, create another schedule, and for a new start, set this one again", s.Key, s.Due.Format(time.RFC3339))
	case !due.After(s.LastDue):
		return Errorf(ErrInvalid, "the schedule %.128q has already fired for %s; move it to a later time", s.Key, s.LastDue.Format(time.RFC3339Nano))
	}
	return s.Recurrence.checkDue(s.Key, due)
}

func (r Recurrence) checkDue(key string, due time.Time) error {
	switch {
	case due.After(r.end()):
		return Errorf(ErrInvalid, "the schedule %.128q would be due at %s, after its end at %s; set a later end, or cancel it", key, due.Format(time.RFC3339), r.end().Format(time.RFC3339))
	case due.Year() < 1970:
		return Errorf(ErrInvalid, "the recurring schedule %.128q would be due in the year %d; use 1970 or later", key, due.Year())
	}
	return nil
}
