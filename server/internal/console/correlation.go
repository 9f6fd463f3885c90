package console

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

const (
	correlationEventsMax  = 200 // on one page
	correlationStreamsMax = 25  // that are checked for what is outstanding
)

// correlationView is one page of the events that share a correlation id.
type correlationView struct {
	ID, Next string
	Resumed  bool // this is not the first page
	Rows     []treeRow
	Streams  []string
	Took     time.Duration

	Pending    outstanding // has the schedules of this correlation
	Incomplete bool        // a limit may hide unhandled events or schedules
	byStream   map[string]*outstanding
}

func showCorrelation(v *visit, id string) (answer, error) {
	// The cause of a scheduled event is a system event, which only admins may read.
	found, err := v.events(params{"correlation": id, "from": v.param("from"), "system": v.viewer.Admin, "limit": correlationEventsMax})
	if err != nil {
		return nil, err
	}
	c := &correlationView{ID: id, Resumed: v.param("from") != "", Rows: causationTree(found.Events), byStream: map[string]*outstanding{}}
	if found.More {
		c.Next = link("related", params{"correlation": id, "from": found.Next})
	}
	for _, e := range slices.Backward(found.Events) { // a process is stuck at its newest events
		c.Took = max(c.Took, e.Time.Sub(found.Events[0].Time))
		if !firn.IsSystem(e.Stream) && !slices.Contains(c.Streams, e.Stream) {
			c.Streams = append(c.Streams, e.Stream)
		}
	}
	c.checkStreams(v)
	return page{template: "correlation", data: c, Title: "Events with this correlation id"}, nil
}

func (c *correlationView) checkStreams(v *visit) {
	answers := make([]*outstanding, min(len(c.Streams), correlationStreamsMax))
	c.Incomplete = len(answers) < len(c.Streams)
	var asking sync.WaitGroup
	for i := range answers {
		asking.Go(func() { answers[i] = v.outstanding(c.Streams[i], nil) })
	}
	asking.Wait()
	for _, o := range answers {
		c.add(o)
	}
	slices.SortStableFunc(c.Pending.Schedules, func(a, b scheduleRow) int { return a.Due.Compare(b.Due) })
}

func (c *correlationView) add(o *outstanding) {
	c.byStream[o.Stream] = o
	c.Incomplete = c.Incomplete || o.MoreSchedules || slices.ContainsFunc(o.Groups, func(g jsonapi.StreamGroup) bool { return g.More })
	p := &c.Pending
	p.Unchecked = cmp.Or(p.Unchecked, o.Unchecked)
	p.Restricted = p.Restricted || o.Restricted
	p.SchedulesPaused = p.SchedulesPaused || o.SchedulesPaused
	for _, s := range o.Schedules {
		if s.CorrelationID != c.ID {
			continue
		}
		if i := slices.IndexFunc(p.Schedules, func(known scheduleRow) bool { return known.ID == s.ID }); i >= 0 {
			p.Schedules[i].Types = slices.Concat(p.Schedules[i].Types, s.Types)
		} else {
			p.Schedules = append(p.Schedules, s)
		}
	}
}

// Unhandled returns the state of an event in the groups that have yet to handle it.
func (c *correlationView) Unhandled(e *jsonapi.Event) []delivery {
	if o := c.byStream[e.Stream]; o != nil {
		return o.Of(e.Revision)
	}
	return nil
}
