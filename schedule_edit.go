package firn

import (
	"fmt"
	"slices"
	"time"
)

// timesEdit is a setting that succeeds a recurring schedule. If only the time of day, the day or the
// zone changes, each new time replaces an old one, and exactly one of the two fires. If the
// frequency changes there is no such pairing, and the setting says what it adds or drops.
type timesEdit struct {
	*Series
	op            *ScheduleOp
	before, after Calendar
	now           time.Time
}

const (
	// frequent is the gap up to which nobody counts the firings of a schedule whose frequency changes.
	frequent = time.Hour

	// skippedMax bounds the search for a schedule that was moved far ahead.
	skippedMax = 32
)

// continues reports whether the setting starts from the schedule's due time.
func (e *timesEdit) continues() bool { return e.isOpen() && !e.startedBy(e.op) }

// first returns the first occurrence of the setting, and a warning. proposed is what the new times
// would give without the old ones.
func (e *timesEdit) first(proposed time.Time) (time.Time, string) {
	keepsDueOrIsRefused := e.continues() && (e.op.Recurrence.sameTimes(e.Recurrence) || !e.Due.After(e.now))
	if !e.exists() || proposed.IsZero() || keepsDueOrIsRefused {
		return proposed, ""
	}
	first, warning := e.firstOfNewTimes(proposed)
	if !e.startedBy(e.op) && e.repeatsDay(first) {
		next := e.after.Next(first)
		return next, describeSkipped(first, next, "day")
	}
	if warning == "" && !e.continues() {
		warning = e.describeRestart(first)
	}
	return first, warning
}

// describeRestart is for a setting with a new start, or after the schedule has ended.
func (e *timesEdit) describeRestart(first time.Time) string {
	if e.op.startIn(e.after, e.now).Equal(first) { // that very time was asked for
		return ""
	}
	before, wasCron := e.before.(zonedCalendar)
	if !wasCron {
		if e.Fired > 0 && e.Recurrence.Every > frequent && first.Before(e.LastDue.Add(e.Recurrence.Every)) {
			return describeAdded(first, "interval")
		}
		return ""
	}
	all := []periods{e.periodsOf(before, first), {unit: "day"}}
	if after, isCron := e.after.(zonedCalendar); isCron {
		all = append(all, e.periodsOf(after, first))
	}
	if i := slices.IndexFunc(all, func(p periods) bool { return e.firesAgain(p, first) }); i >= 0 {
		return describeAdded(first, all[i].unit)
	}
	if e.dropsCancelled(all[0], first) {
		return describeDropped(e.Due, all[0].unit)
	}
	return ""
}

// dropsCancelled reports whether a schedule was cancelled before its firing of the current period, and is
// created again with times that leave that period out.
func (e *timesEdit) dropsCancelled(p periods, first time.Time) bool {
	if e.State != ScheduleCancelled || e.startedBy(e.op) || !e.Due.After(e.now) {
		return false
	}
	_, oldEnd := p.around(e.now, zoneOf(e.before), zoneOf(e.before))
	_, newEnd := p.around(e.now, zoneOf(e.before), zoneOf(e.after))
	return e.Due.Before(oldEnd) && !first.Before(newEnd)
}

// repeatsDay reports whether a time is the only one of a day on which the schedule has fired already.
func (e *timesEdit) repeatsDay(t time.Time) bool {
	days := periods{unit: "day"}
	areCron := e.Recurrence.Cron != "" && e.op.Recurrence.Cron != ""
	return areCron && e.firesAgain(days, t) && len(days.occurrencesAround(e.after, t, zoneOf(e.after))) == 1
}

// firesAgain reports whether a time is in a period whose only occurrence has fired.
func (e *timesEdit) firesAgain(p periods, t time.Time) bool {
	zone := zoneOf(e.before)
	begin, end := p.around(e.LastDue, zone, zoneOf(e.after))
	return !e.LastDue.IsZero() && !t.Before(begin) && t.Before(end) && len(p.occurrencesAround(e.before, e.LastDue, zone)) == 1
}

func (e *timesEdit) firstOfNewTimes(proposed time.Time) (time.Time, string) {
	before, wasCron := e.before.(zonedCalendar)
	after, isCron := e.after.(zonedCalendar)
	switch {
	case wasCron && isCron && before.Period() == after.Period():
		return e.firstOfSamePeriod(e.periodsOf(before, proposed), proposed)
	case !e.continues():
	case wasCron:
		return proposed, e.describeChange(e.periodsOf(before, proposed), proposed)
	case isCron:
		return proposed, e.describeChange(e.periodsOf(after, proposed), proposed)
	case e.Recurrence.Every > 0 && e.op.Recurrence.Every > 0:
		return e.firstOfInterval()
	}
	return proposed, ""
}

// periodsOf puts Sunday into the week of the days that are closer to it.
func (e *timesEdit) periodsOf(c zonedCalendar, proposed time.Time) periods {
	if max(e.Due.In(zoneOf(e.before)).Weekday(), proposed.In(zoneOf(e.after)).Weekday()) >= time.Thursday {
		return periods{c.Period(), time.Monday}
	}
	return periods{c.Period(), time.Sunday}
}

func (e *timesEdit) firstOfSamePeriod(p periods, proposed time.Time) (time.Time, string) {
	first := e.pairedFirst(p, proposed)
	switch {
	case e.startedBy(e.op):
		return proposed, e.describeStart(p, proposed, first)
	case e.continues() && !e.firesOnceIn(p):
		if warning := e.describeChange(p, first); warning != "" {
			return first, warning
		}
	}
	switch {
	case first.Equal(proposed):
		return first, ""
	case first.Before(proposed):
		return first, fmt.Sprintf("its new times would drop the firing at %s from the current %s, so they apply only after it; to drop it, move the schedule to %s",
			formatDue(first), p.unit, formatDue(e.after.Next(first)))
	}
	return first, describeSkipped(proposed, first, p.unit)
}

// pairedFirst passes over the new times whose counterparts are done with. The pending occurrence stays
// if its own counterpart has passed, or if it was moved out of its period.
func (e *timesEdit) pairedFirst(p periods, proposed time.Time) time.Time {
	due := e.Due
	if !due.After(e.LastDue) { // the series has reached its end
		due = e.before.Next(e.LastDue)
	}
	pending := latestUpTo(e.before, due) // a move or an earlier edit may have delayed it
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

// describeStart is for a new start, which is always obeyed. paired is what it would be without that.
func (e *timesEdit) describeStart(p periods, first, paired time.Time) string {
	start := e.op.startIn(e.after, e.now)
	switch {
	case paired.After(first) && !start.Equal(first):
		return fmt.Sprintf("its new start adds a firing at %s to a %s in which it has already fired; to leave that out, move the schedule to %s",
			formatDue(first), p.unit, formatDue(paired))
	case paired.Before(first) && !start.After(e.now):
		return describeDropped(paired, p.unit)
	}
	return ""
}

// describeChange compares the rest of the current period under the old and the new times.
func (e *timesEdit) describeChange(p periods, first time.Time) string {
	if e.before.Next(e.Due).Sub(e.Due) <= frequent {
		return ""
	}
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
		return describeAdded(firstMissing(left, old), p.unit)
	case len(left) < len(old):
		return describeDropped(firstMissing(old, left), p.unit)
	}
	return ""
}

// firstMissing returns the first time of a list that a shorter one lacks.
func firstMissing(longer, shorter []time.Time) time.Time {
	return longer[slices.IndexFunc(longer, func(t time.Time) bool { return !slices.ContainsFunc(shorter, t.Equal) })]
}

// firstOfInterval counts the new interval from where the old one began, so no elapsed time is lost.
func (e *timesEdit) firstOfInterval() (time.Time, string) {
	old, every := e.Recurrence.Every, e.op.Recurrence.Every
	began := e.Due.Add(-old)
	if began.After(e.now) || e.Start.After(e.now) { // it was moved, or has yet to start
		return e.Due, ""
	}
	passed, last := e.after.Count(began, e.now)
	first := last.Add(every)
	if passed > 0 {
		first = slices.MinFunc([]time.Time{first, e.Due}, time.Time.Compare)
	}
	switch {
	case old <= frequent || e.Fired == 0:
	case !first.Add(every).After(e.Due):
		return first, describeAdded(first, "interval")
	case !first.Before(e.Due.Add(old)):
		return first, describeDropped(e.Due, "interval")
	}
	return first, ""
}

func describeSkipped(skipped, first time.Time, unit string) string {
	return fmt.Sprintf("its new times would add a firing at %s to the current %s, so they apply only from %s; for an extra firing, create another schedule",
		formatDue(skipped), unit, formatDue(first))
}

func describeAdded(t time.Time, unit string) string {
	return fmt.Sprintf("its new times add to the firings of the current %s, first at %s; if that is not intended, move the schedule to a later time", unit, formatDue(t))
}

func describeDropped(t time.Time, unit string) string {
	return fmt.Sprintf("its new times drop the firing at %s from the current %s; if that is not intended, create another schedule for that time", formatDue(t), unit)
}

func formatDue(t time.Time) string { return t.UTC().Format(time.RFC3339) }
