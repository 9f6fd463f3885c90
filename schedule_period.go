package firn

import "time"

const oneDay = 24 * time.Hour

// zonedCalendar is what package cron offers beyond a [Calendar].
type zonedCalendar interface {
	Calendar
	Zone() *time.Location
	Period() string // after which its times repeat: hour, day, week, month or year
	IsAtMostDaily() bool
	Ambiguity() string // why a new schedule cannot have the expression; "": it can
	Warning() string   // about the expression itself
}

func isAtMostDaily(c Calendar) bool {
	if zoned, ok := c.(zonedCalendar); ok {
		return zoned.IsAtMostDaily()
	}
	every, _ := c.(interval)
	return time.Duration(every) >= oneDay
}

// zoneOf returns UTC for an interval or nil.
func zoneOf(c Calendar) *time.Location {
	if zoned, ok := c.(zonedCalendar); ok {
		return zoned.Zone()
	}
	return time.UTC
}

// dateIn returns the date that a zone has at a moment, as midnight in UTC.
func dateIn(t time.Time, zone *time.Location) time.Time {
	year, month, day := t.In(zone).Date()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
}

// startOfDay returns the first moment at which a zone has the date that UTC has at a time.
func startOfDay(date time.Time, zone *time.Location) time.Time {
	const step = 15 * time.Minute // some zones skip or repeat midnight when they change their clocks
	date = dateIn(date, time.UTC)
	t := time.Date(date.Year(), date.Month(), date.Day(), 0, 0, 0, 0, zone)
	for dateIn(t, zone).Before(date) {
		t = t.Add(step)
	}
	for !dateIn(t.Add(-step), zone).Before(date) {
		t = t.Add(-step)
	}
	return t.UTC()
}

// periods divides time into hours, days, weeks, months or years.
type periods struct {
	unit      string
	weekStart time.Weekday
}

// around returns the period in which a moment is for one zone, as it begins and ends in another.
// So February in Zurich gives February in New York.
func (p periods) around(t time.Time, zone, other *time.Location) (begin, end time.Time) {
	date := dateIn(t, zone)
	switch p.unit {
	case "hour":
		begin = t.Truncate(time.Minute).Add(-time.Duration(t.In(zone).Minute()) * time.Minute)
		return begin, begin.Add(time.Hour)
	case "day":
		begin, end = date, date.Add(oneDay)
	case "week":
		begin = date.AddDate(0, 0, -int(date.Weekday()-p.weekStart+7)%7)
		end = begin.AddDate(0, 0, 7)
	case "month":
		begin = date.AddDate(0, 0, 1-date.Day())
		end = begin.AddDate(0, 1, 0)
	default:
		begin = date.AddDate(0, 0, 1-date.YearDay())
		end = begin.AddDate(1, 0, 0)
	}
	return startOfDay(begin, other), startOfDay(end, other)
}

// occurrencesMax bounds the work for one period. It is more than a year has days.
const occurrencesMax = 400

// occurrences lists the times of a calendar from one of them on, until before end.
func occurrences(c Calendar, first, end time.Time) (all []time.Time) {
	for t := first; !t.IsZero() && t.Before(end) && len(all) < occurrencesMax; t = c.Next(t) {
		all = append(all, t)
	}
	return all
}

// occurrencesAround lists the times of c in the period in which a moment is for a zone.
func (p periods) occurrencesAround(c Calendar, t time.Time, zone *time.Location) []time.Time {
	begin, end := p.around(t, zone, zoneOf(c))
	return occurrences(c, c.Next(begin.Add(-time.Microsecond)), end)
}

// counterpart returns the time of one calendar that has the same place in its period as t has in
// another. It is zero unless both fire equally often in that period.
func (p periods) counterpart(t time.Time, from, to Calendar) time.Time {
	own, other := p.occurrencesAround(from, t, zoneOf(from)), p.occurrencesAround(to, t, zoneOf(from))
	if len(own) != len(other) || len(own) == occurrencesMax {
		return time.Time{}
	}
	for i := range own {
		if own[i].Equal(t) {
			return other[i]
		}
	}
	return time.Time{}
}

// latestUpTo returns the latest time of a calendar that is not after t, or else t.
func latestUpTo(c Calendar, t time.Time) time.Time {
	for back := time.Minute; back < 40*366*oneDay; back *= 4 {
		if n, last := c.Count(t.Add(-back), t); n > 0 {
			return last
		}
	}
	return t
}
