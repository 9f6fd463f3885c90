package console

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// outstanding is what is yet to happen for a stream.
type outstanding struct {
	jsonapi.Outstanding
	Stream    string
	Unchecked error  // why nothing is known
	back      string // the page to which a repair returns

	Schedules []scheduleRow // in place of those of the answer
}

type scheduleRow struct {
	jsonapi.StreamSchedule
	MayChange bool
}

// outstanding lists the unhandled events of a stream, or all events in a range of revisions.
func (v *visit) outstanding(stream string, revisions params) *outstanding {
	o := &outstanding{Stream: stream}
	if v.leaderless {
		o.Unchecked = firn.Errorf(firn.ErrUnavailable, "no leader is responding")
		return o
	}
	o.Outstanding, o.Unchecked = getOptional[jsonapi.Outstanding](v, "/v1/outstanding", revisions, params{"stream": stream})
	for _, s := range o.Outstanding.Schedules {
		o.Schedules = append(o.Schedules, scheduleRow{s, v.viewer.mayChange(&s.Schedule)})
	}
	return o
}

// backlog is the listed events of one group.
type backlog struct {
	*jsonapi.StreamGroup
	First, Rest []delivery // Rest is collapsed
}

const backlogEventsShown = 4

// Backlogs leaves out the groups that list nothing. Those with a failed event come first.
func (o *outstanding) Backlogs() []backlog {
	var failing, others []backlog
	for i := range o.Groups {
		g := &o.Groups[i]
		var all []delivery
		for _, e := range g.Events {
			all = append(all, delivery{e, g, o})
		}
		n := min(len(all), backlogEventsShown)
		switch b := (backlog{g, all[:n], all[n:]}); {
		case slices.ContainsFunc(all, delivery.isFailing):
			failing = append(failing, b)
		case n > 0 || g.More:
			others = append(others, b)
		}
	}
	return append(failing, others...)
}

// Of returns the state of an event in each group that lists it.
func (o *outstanding) Of(revision firn.Revision) (all []delivery) {
	for i, g := range o.Groups {
		for _, e := range g.Events {
			if e.Revision == revision {
				all = append(all, delivery{e, &o.Groups[i], o})
			}
		}
	}
	return all
}

// Obstacle returns a delivery of the event that has failed or waits, or nil.
func (o *outstanding) Obstacle(revision firn.Revision) (found *delivery) {
	for _, d := range o.Of(revision) {
		if d.isFailing() {
			return &d
		}
		if d.State == firn.DeliveryWaiting {
			found = &d
		}
	}
	return found
}

// IsEmpty reports whether no event and no schedule is listed.
func (o *outstanding) IsEmpty() bool {
	return len(o.Schedules) == 0 && !o.MoreSchedules && len(o.Backlogs()) == 0
}

func (o *outstanding) hasUnhandled() bool {
	return slices.ContainsFunc(o.Groups, func(g jsonapi.StreamGroup) bool {
		return slices.ContainsFunc(g.Events, func(e jsonapi.EventStatus) bool { return e.State.Unhandled() })
	})
}
