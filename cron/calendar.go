package cron

import (
	"math/bits"
	"sort"
	"time"

	gocron "github.com/netresearch/go-cron"
)

const (
	day         = 24 * time.Hour
	allHours    = 1<<24 - 1
	allMinutes  = 1<<60 - 1
	allDays     = 1<<32 - 2
	allMonths   = 1<<13 - 2
	allWeekdays = 1<<7 - 1
)

// calendar is an expression in a zone. A "wall" time is what the zone's clocks show, written as UTC.
type calendar struct {
	expression string
	spec       *gocron.SpecSchedule
	february   *gocron.SpecSchedule // further times, for a day such as 30L; nil: none
	zone       *time.Location
	everyHour  bool

	// All days that have occurrences have the same ones.
	perDay      uint64
	first, last time.Duration // since midnight
}

func newCalendar(expression string, spec *gocron.SpecSchedule, zone *time.Location) *calendar {
	hours, minutes := spec.Hour&allHours, spec.Minute&allMinutes
	return &calendar{
		expression: expression, spec: spec, zone: zone, everyHour: hours == allHours,
		perDay: uint64(bits.OnesCount64(hours) * bits.OnesCount64(minutes)),
		first:  time.Duration(60*bits.TrailingZeros64(hours)+bits.TrailingZeros64(minutes)) * time.Minute,
		last:   time.Duration(60*(bits.Len64(hours)-1)+bits.Len64(minutes)-1) * time.Minute,
	}
}

func (c *calendar) Next(after time.Time) time.Time {
	if c.everyHour {
		return c.search(after.In(c.zone)).UTC()
	}
	for wall := c.search(c.wall(after)); !wall.IsZero(); wall = c.search(wall) {
		if t := c.firstReached(wall); t.After(after) {
			return t
		}
	}
	return time.Time{}
}

// search returns the next time by the clocks of the zone that after has.
func (c *calendar) search(after time.Time) time.Time {
	next := c.spec.Next(after)
	if c.february == nil {
		return next
	}
	if other := c.february.Next(after); next.IsZero() || !other.IsZero() && other.Before(next) {
		return other
	}
	return next
}

func (c *calendar) Zone() *time.Location { return c.zone }

func (c *calendar) IsAtMostDaily() bool { return c.perDay == 1 }

// Period returns the unit of time after which the times repeat.
func (c *calendar) Period() string {
	switch s := c.spec; {
	case s.Month&allMonths != allMonths:
		return "year"
	case s.Dom&allDays != allDays || len(s.DowConstraints) > 0:
		return "month"
	case s.Dow&allWeekdays != allWeekdays:
		return "week"
	case !c.everyHour:
		return "day"
	}
	return "hour"
}

// Count takes whole days in one step, so a long outage does not cost a search for each occurrence.
func (c *calendar) Count(after, through time.Time) (n uint64, last time.Time) {
	last = after
	for t := c.Next(last); !t.IsZero() && !t.After(through); t = c.Next(last) {
		wall, dayEnds := c.wall(t), t.Add(c.last-c.first)
		beginsDay := wall.Sub(wall.Truncate(day)) == c.first
		if beginsDay && !dayEnds.After(through) && c.offset(t) == c.offset(dayEnds) {
			n, last = n+c.perDay, dayEnds
		} else {
			n, last = n+1, t
		}
	}
	return n, last
}

// firstReached returns when the clocks first show a wall time, or skip it.
func (c *calendar) firstReached(wall time.Time) time.Time {
	byOldOffset, byNewOffset := wall.Add(-c.offset(wall.Add(-day))), wall.Add(-c.offset(wall.Add(day)))
	if c.wall(byOldOffset).Equal(wall) {
		return byOldOffset
	}
	later := func(seconds int) time.Time { return byNewOffset.Add(time.Duration(seconds) * time.Second) }
	gap := int(byOldOffset.Sub(byNewOffset) / time.Second)
	return later(sort.Search(max(0, gap), func(seconds int) bool { return !c.wall(later(seconds)).Before(wall) }))
}

func (c *calendar) wall(t time.Time) time.Time { return t.UTC().Add(c.offset(t)) }

func (c *calendar) offset(t time.Time) time.Duration {
	_, seconds := t.In(c.zone).Zone()
	return time.Duration(seconds) * time.Second
}
