package importer

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// skewMax is how far a source's clock can be ahead of ours. A time beyond that is a mistake in
// one event, which must not cost all later events their times.
const skewMax = time.Hour

// errSplitByTime says that events of different times have to be appended separately.
var errSplitByTime = errors.New("the events cannot keep their original times in one append")

// clock decides under which times events are recorded.
type clock struct {
	keeping bool      // events are recorded under their own times, so far
	head    time.Time // of the store's last event
	stored  time.Time // of this import's last append with kept times; zero: none yet
	latest  time.Time // given to the last event that was read
	first   time.Time // the input's first that is an event's own, if it was looked for

	own, late int // events recorded under their own time, and under that of the event before
}

// waitsForFirst reports whether times are to be kept and none was stored yet.
func (c *clock) waitsForFirst() bool { return c.keeping && c.stored.IsZero() }

// see looks for the input's first time.
func (c *clock) see(e *Event) {
	if c.first.IsZero() && e.Err == nil && !e.Version.Compacted && firn.CheckAppendTime(e.Time) == nil {
		c.first = e.Time
	}
}

// timeFor returns the time for the next event, and whether it replaces the event's own.
func (c *clock) timeFor(e *Event, now time.Time) (at time.Time, late bool) {
	if e.Time.IsZero() {
		return c.latest, false
	}
	if e.Version.Compacted {
		if c.latest.IsZero() {
			c.latest = e.Time
			if !c.first.IsZero() && c.first.Before(e.Time) {
				c.latest = c.first
			}
		}
		return c.latest, true
	}
	if e.LooseTime && (e.Time.Before(c.latest) || e.Time.After(now.Add(skewMax)) || firn.CheckAppendTime(e.Time) != nil) {
		return c.latest, true
	}
	c.latest = e.Time
	return c.latest, false
}

func (c *clock) recorded(entries []entry, last time.Time) {
	c.stored, c.head = last, last
	for i := range entries {
		switch e := &entries[i]; {
		case e.standIn:
		case e.late:
			c.late++
		default:
			c.own++
		}
	}
}

// check returns the error with which the store would refuse these times.
func (c *clock) check(times []time.Time, now time.Time) error {
	last := c.head
	for _, at := range times {
		if err := firn.AppendTimeConflict(at, last, now); err != nil {
			return err
		}
		last = at
	}
	return nil
}

// explain replaces the store's advice for a refused time, which is meant for programs.
func (c *clock) explain(conflict error, at, now time.Time) error {
	reason, _, _ := strings.Cut(conflict.Error(), "; ")
	if !at.Before(c.stored) && !at.After(now) { // the input is not at fault
		reason += "; " + KeepTimeAdvice
	}
	return errors.New(reason)
}

func (im *importer) stopKeepingTimes(place string, why error) {
	im.clock.keeping = false
	im.notef("%s: from here on, events get the time of the import, and their original time is kept as occurred: %v", place, why)
}

// isTimeConflict reports whether an append was refused for its time.
func isTimeConflict(err error) bool {
	_, isExpectation := errors.AsType[*firn.ConflictError](err)
	return errors.Is(err, firn.ErrConflict) && !isExpectation
}

func differ(times []time.Time) bool {
	return slices.ContainsFunc(times, func(t time.Time) bool { return !t.Equal(times[0]) })
}
