// Package occurrence selects events by when they occurred, not by when they were recorded.
package occurrence

import (
	"time"

	"github.com/firndb/firn"
)

// Filter takes the moments out of a query, and returns which events occurred
// within them. The store finds events only by the time at which they were recorded.
func Filter(q *firn.Query) (wanted func(*firn.Event) bool, err error) {
	from, at := q.From, q.Bound
	if from.Kind() != firn.PointMoment && at.Kind() != firn.PointMoment {
		return nil, firn.Errorf(firn.ErrInvalid, "--occurred is for --from or --at with a moment, like 2026-03-01; revisions and positions do not need it")
	}
	var since, until time.Time
	if at.Kind() == firn.PointMoment {
		until, q.Bound = at.Moment(), firn.Point{}
	}
	if from.Kind() == firn.PointMoment {
		q.From = firn.Point{}
		if !q.Backwards {
			since = from.Moment()
		} else if until.IsZero() || from.Moment().Before(until) {
			until = from.Moment()
		}
	}
	return func(e *firn.Event) bool {
		when := Time(e)
		return !when.Before(since) && (until.IsZero() || !when.After(until))
	}, nil
}

// Time is when an event occurred, which is when it was recorded unless it
// says otherwise.
func Time(e *firn.Event) time.Time {
	if e.Occurred.IsZero() {
		return e.Time
	}
	return e.Occurred
}
