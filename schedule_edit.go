package firn

import (
	"fmt"
	"slices"
	"time"
)

// timesEdit is a setting that succeeds a recurring schedule. If only the time of day, the day or the
// zone changes, each new time replaces an old one, and exactly one of the two fires. If the
// frequency changes there is no such pairing, and the setting is refused if it adds or drops a firing.
type timesEdit struct {
	*Series // as it was before any edits, so that only the last one counts
	op      *ScheduleOp
	before  Calendar // nil if its zone is gone, which an edit can repair
	after   Calendar
	now     time.Time
}

const (
	// frequent is the gap up to which nobody counts the firings of a schedule whose frequency changes.
	frequent = time.Hour

	// skippedMax bounds the search for a schedule that was moved far ahead.
	skippedMax = 32
)

func (s *Series) editBy(op *ScheduleOp, after Calendar, parse func(expression, timeZone string) (Calendar, error), now time.Time) (*timesEdit, error) {
	e := &timesEdit{Series: s, op: op, after: after, now: now}
	if s.continuesWith(op) && !s.ignoresFirst(op, now) {
		var err error
		if e.Series, err = s.unedited(now); err != nil {
			return nil, err
		}
	}
	if cron, err := e.Recurrence.parse(parse); err == nil {
		e.before = e.Recurrence.calendar(cron)
	}
	return e, nil
}

// unedited returns the setting that has last fired, started or been moved. Once its due time has passed
// it is too late to undo the edit that has delayed it, and the setting of that moment takes its place.
func (s *Series) unedited(now time.Time) (*Series, error) {
	all := []*Series{s} // the newest first
	for {
		older, err := all[len(all)-1].Edited()
		if err != nil {
			return nil, err
		}
		if older == nil {
			break
		}
		all = append(all, older)
	}
	base := all[len(all)-1]
	for i := len(all) - 2; i >= 0; i-- {
		isReplacedInTime := i > 0 && all[i-1].SetAt.Before(base.Due)
		if !base.Due.After(now) && !isReplacedInTime {
			base = all[i]
		}
	}
	unedited := *base
	unedited.ID, unedited.State = s.ID, s.State
	return &unedited, nil
}

func (e *timesEdit) continues() bool { return e.continuesWith(e.op) }

// first returns the first occurrence of the setting, and a warning. proposed is what the new times
// would give without the old ones.
func (e *timesEdit) first(proposed time.Time) (time.Time, string, error) {
	switch {
	case !e.exists() || e.before == nil || proposed.IsZero():
		return proposed, "", nil
	case e.startedBy(e.op):
		return proposed, e.describeStart(proposed), nil
	case e.continues() && e.op.Recurrence.sameTimes(e.Recurrence):
		return e.Due, "", nil
	}
	before, wasCron := e.before.(zonedCalendar)
	after, isCron := e.after.(zonedCalendar)
	first, p := proposed, periods{}
	switch {
	case wasCron:
		p = e.periodsOf(before, proposed)
	case isCron:
		p = e.periodsOf(after, proposed)
	case e.continues():
		return e.firstOfInterval()
	}
	isPaired := wasCron && isCron && before.Period() == after.Period()
	if isPaired {
		first = e.pairedFirst(p, proposed)
	}
	if wasCron && isCron && e.repeatsDay(first) {
		first = e.after.Next(first)
	}
	var err error
	switch {
	case !e.continues() || e.before.Next(e.Due).Sub(e.Due) <= frequent:
	case isPaired && e.firesOnceIn(p):
		err = e.checkSuccessor(p, first)
	default:
		err = e.checkRestOfPeriod(p, first)
	}
	return first, e.describeDelay(p, proposed, first), err
}

// describeDelay says why the new times do not apply at once.
func (e *timesEdit) describeDelay(p periods, proposed, first time.Time) string {
	switch {
	case first.Before(proposed):
		return fmt.Sprintf("its new times would drop the firing at %s from the current %s, so they apply only after it; to drop it, move the schedule to %s",
			formatDue(first), p.unit, formatDue(e.after.Next(first)))
	case first.After(proposed):
		return fmt.Sprintf("its new times would add a firing at %s to the current %s, so they apply only from %s; for an extra firing, create another schedule",
			formatDue(proposed), p.unit, formatDue(first))
	}
	return ""
}

// describeStart is for a new start, which is always obeyed.
func (e *timesEdit) describeStart(first time.Time) string {
	before, wasCron := e.before.(zonedCalendar)
	if !wasCron || e.op.startIn(e.after, e.now).Equal(first) { // that very time was asked for
		return ""
	}
	for _, p := range []periods{e.periodsOf(before, first), {unit: "day"}} {
		if e.firesAgain(p, first) {
			return fmt.Sprintf("its new start adds a firing at %s to a %s in which it has already fired; to leave that out, move the schedule", formatDue(first), p.unit)
		}
	}
	return ""
}

// repeatsDay reports whether a time is the only one of a day on which the schedule has fired already.
func (e *timesEdit) repeatsDay(t time.Time) bool {
	days := periods{unit: "day"}
	return e.firesAgain(days, t) && len(days.occurrencesAround(e.after, t, zoneOf(e.after))) == 1
}

// firesAgain reports whether a time is in a period whose only occurrence has fired. It does not go by
// LastDue, which may be a time of an earlier setting, in another zone.
func (e *timesEdit) firesAgain(p periods, t time.Time) bool {
	if e.Fired == 0 {
		return false
	}
	_, pending := e.pending()
	zone, last := zoneOf(e.before), latestUpTo(e.before, pending.Add(-time.Microsecond))
	begin, end := p.around(last, zone, zoneOf(e.after))
	return !t.Before(begin) && t.Before(end) && len(p.occurrencesAround(e.before, last, zone)) == 1
}

// pending returns when the old times fire next, and for which of their occurrences. A move or an
// earlier edit may have delayed it.
func (e *timesEdit) pending() (due, occurrence time.Time) {
	if due = e.Due; !due.After(e.LastDue) { // the series has reached its end
		due = e.before.Next(e.LastDue)
	}
	return due, latestUpTo(e.before, due)
}

// periodsOf puts Sunday into the week of the days that are closer to it.
func (e *timesEdit) periodsOf(c zonedCalendar, proposed time.Time) periods {
	if max(e.Due.In(zoneOf(e.before)).Weekday(), proposed.In(zoneOf(e.after)).Weekday()) >= time.Thursday {
		return periods{c.Period(), time.Monday}
	}
	return periods{c.Period(), time.Sunday}
}

// pairedFirst passes over the new times whose counterparts are done with. The pending occurrence stays
// if its own counterpart has passed, or if it was moved out of its period.
func (e *timesEdit) pairedFirst(p periods, proposed time.Time) time.Time {
	due, pending := e.pending()
	first := proposed
	for skipped := 0; first.Before(due) && e.isDone(p, p.counterpart(first, e.after, e.before), pending); skipped++ {
		if skipped == skippedMax {
			first = due.Add(-time.Microsecond)
		}
		first = e.after.Next(first)
	}
	successor := p.counterpart(pending, e.before, e.after)
	_, periodEnd := p.around(pending, zoneOf(e.before), zoneOf(e.before))
	switch {
	case !e.isOpen() || !due.After(e.now) || successor.IsZero():
	case due.Before(first) && successor.Before(first):
		return due
	case e.continues() && successor.Equal(first) && !due.Before(periodEnd):
		return due
	}
	return first
}

// isDone reports whether an old time has fired, or a move or a later start has left it out.
func (e *timesEdit) isDone(p periods, old, pending time.Time) bool {
	switch {
	case old.IsZero() || !old.Before(pending):
		return false
	case e.continues():
		return e.Fired > 0 || old.After(e.now)
	}
	begin, end := p.around(old, zoneOf(e.before), zoneOf(e.before))
	return !e.LastDue.Before(begin) && e.LastDue.Before(end)
}

func (e *timesEdit) firesOnceIn(p periods) bool {
	zone := zoneOf(e.before)
	return len(p.occurrencesAround(e.before, e.now, zone)) == 1 && len(p.occurrencesAround(e.after, e.now, zone)) == 1
}

// checkSuccessor is for times that are so much earlier that the next period's comes before the pending firing.
func (e *timesEdit) checkSuccessor(p periods, first time.Time) error {
	_, pending := e.pending()
	successor := p.counterpart(pending, e.before, e.after)
	isMoved := !pending.Equal(e.Due)
	if isMoved || successor.IsZero() || e.after.Next(successor).After(first) {
		return nil
	}
	return e.refuse("drop", e.Due, first)
}

// checkRestOfPeriod compares the rest of the current period under the old and the new times.
func (e *timesEdit) checkRestOfPeriod(p periods, first time.Time) error {
	oldZone, newZone := zoneOf(e.before), zoneOf(e.after)
	if e.Recurrence.Cron == "" {
		oldZone = newZone
	} else if e.op.Recurrence.Cron == "" {
		newZone = oldZone
	}
	_, oldEnd := p.around(e.now, oldZone, oldZone)
	_, newEnd := p.around(e.now, oldZone, newZone)
	old := slices.DeleteFunc(occurrences(e.before, e.Due, oldEnd), e.Recurrence.end().Before)
	left := slices.DeleteFunc(occurrences(e.after, first, newEnd), e.op.Recurrence.end().Before)
	switch {
	case len(left) > len(old) && e.Fired > 0:
		return e.refuse("add", firstMissing(left, old), first)
	case len(left) < len(old):
		return e.refuse("drop", firstMissing(old, left), first)
	}
	return nil
}

// firstMissing returns the first time of a list that a shorter one lacks.
func firstMissing(longer, shorter []time.Time) time.Time {
	return longer[slices.IndexFunc(longer, func(t time.Time) bool { return !slices.ContainsFunc(shorter, t.Equal) })]
}

// firstOfInterval counts the new interval from where the old one began, so no elapsed time is lost.
func (e *timesEdit) firstOfInterval() (time.Time, string, error) {
	old, every := e.Recurrence.Every, e.op.Recurrence.Every
	began := e.Due.Add(-old)
	if began.After(e.now) || e.Start.After(e.now) { // it was moved, or has yet to start
		return e.Due, "", nil
	}
	passed, last := e.after.Count(began, e.now)
	first := last.Add(every)
	if passed > 0 {
		first = slices.MinFunc([]time.Time{first, e.Due}, time.Time.Compare)
	}
	switch {
	case old <= frequent || e.Fired == 0:
	case !first.Add(every).After(e.Due):
		return first, "", e.refuse("add", first, first)
	case !first.Before(e.Due.Add(old)):
		return first, "", e.refuse("drop", e.Due, first)
	}
	return first, "", nil
}

func (e *timesEdit) refuse(verb string, firing, first time.Time) error {
	return Errorf(ErrInvalid, "the new times of the schedule %.128q would %s a firing at %s, so nothing was changed; to say when they start, give it a due time, such as %s",
		e.op.Key, verb, formatDue(firing), formatDue(first))
}

func formatDue(t time.Time) string { return t.UTC().Format(time.RFC3339) }
