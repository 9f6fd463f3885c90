package firn

import (
	"slices"
	"strings"
	"time"
)

// SchedulePlan is what needs time zones to decide about an operation. See [Series.Plan].
type SchedulePlan struct {
	First   time.Time // for [Series.DueAfter]
	Follows time.Time // the due time of the series from which First was computed; zero: none
	Warning string    // for [ScheduleResult]
}

// Plan prepares an operation that is made now. It turns a date in Until, and the date of a move, into
// moments, and chooses the default [CatchUp]. parse is like [MemoryOptions].Cron.
func (s *Series) Plan(op *ScheduleOp, parse func(expression, timeZone string) (Calendar, error), now time.Time) (p SchedulePlan, err error) {
	if op.Recurrence.IsZero() {
		if op.Action == ScheduleMove && op.DueIsDate {
			cron, err := s.Recurrence.parse(parse)
			op.Due, op.DueIsDate = startOfDay(op.Due, zoneOf(cron)), false
			return p, err
		}
		return p, nil
	}
	cron, err := op.Recurrence.parse(parse)
	if err != nil {
		return p, err
	}
	if op.UntilIsDate {
		op.Recurrence.Until, op.UntilIsDate = s.untilThrough(op.Recurrence.Until, zoneOf(cron)), false
	}
	warnings := make([]string, 2)
	if cron, ok := cron.(zonedCalendar); ok {
		if why := cron.Ambiguity(); why != "" && op.Recurrence.Cron != s.Recurrence.Cron {
			return p, Errorf(ErrInvalid, "the schedule %.128q is ambiguous: %s", op.Key, why)
		}
		warnings[1] = cron.Warning()
	}
	edit, err := s.editBy(op, op.Recurrence.calendar(cron), parse, now)
	if err != nil {
		return p, err
	}
	if op.Recurrence.CatchUp == CatchUpDefault {
		op.Recurrence.CatchUp = defaultCatchUp(edit.after, parse, s, edit.Series)
	}
	p.First = s.First(op, cron, now)
	if err := s.CheckBacklog(op, cron, p.First, now); err != nil {
		return p, err
	}
	if s.continuesWith(op) {
		p.Follows = s.Due
	}
	if !s.ignoresFirst(op, now) {
		p.First, warnings[0], err = edit.first(p.First)
	}
	p.Warning = strings.Join(slices.DeleteFunc(warnings, func(w string) bool { return w == "" }), ". Also, ")
	return p, err
}

// defaultCatchUp returns the policy of the first earlier setting that is on the same side of daily as c.
func defaultCatchUp(c Calendar, parse func(expression, timeZone string) (Calendar, error), earlier ...*Series) CatchUp {
	for _, s := range earlier {
		cron, err := s.Recurrence.parse(parse)
		isKept := s.isOpen() || s.State == ScheduleFired
		if isKept && (err != nil || isAtMostDaily(s.Recurrence.calendar(cron)) == isAtMostDaily(c)) {
			return s.Recurrence.CatchUp
		}
	}
	if isAtMostDaily(c) {
		return CatchUpAll
	}
	return CatchUpOnce
}

// untilThrough returns the last moment of a date.
func (s *Series) untilThrough(date time.Time, zone *time.Location) time.Time {
	date = date.UTC()
	switch hasOwnZone := !date.Equal(date.Truncate(oneDay)); {
	case date.Equal(s.Recurrence.Until): // Firn 0.5 stored the start of the day, and a stored end stays
		return date
	case hasOwnZone:
		return date.In(zone).AddDate(0, 0, 1).Add(-time.Microsecond).UTC()
	}
	return startOfDay(date.Add(oneDay), zone).Add(-time.Microsecond)
}

// parse returns nil for an interval.
func (r Recurrence) parse(parse func(expression, timeZone string) (Calendar, error)) (Calendar, error) {
	switch {
	case r.Cron == "":
		return nil, nil
	case parse == nil:
		return nil, Errorf(ErrUnsupported, "the in-memory store cannot parse the cron expression %.128q; set MemoryOptions.Cron to cron.Parse", r.Cron)
	}
	return parse(r.Cron, r.TimeZone)
}
