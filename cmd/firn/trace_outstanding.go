package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
)

// outstanding returns an event's state in each group that selects it. The first event of a stream also
// gets the stream's schedules. After a failure it warns, and the trace continues without them.
func (t *tracer) outstanding(e *firn.Event) (o firn.Outstanding) {
	if t.withoutStates || firn.IsSystem(e.Stream) {
		return o
	}
	o, err := t.db.Outstanding(t.ctx, firn.OutstandingQuery{Stream: e.Stream, From: e.Revision, Count: 1})
	if err != nil {
		t.withoutStates = true
		_, _ = fmt.Fprintln(t.err, "firn: warning: consumer groups and schedules cannot be shown:", escape.Line(err.Error()))
		return firn.Outstanding{}
	}
	t.patience.Moved()
	o.Groups = slices.DeleteFunc(o.Groups, func(g firn.StreamGroup) bool { return len(g.Events) == 0 })
	if t.streams[e.Stream] {
		o.Schedules, o.MoreSchedules = nil, false
	}
	t.streams[e.Stream] = true
	return o
}

// traceNotes returns what people read below an event.
func traceNotes(o *firn.Outstanding, now time.Time) (notes []string) {
	for i := range o.Groups {
		g := &o.Groups[i]
		name := g.Group
		if isStalled := g.Paused || g.Consumers == 0; isStalled && g.Events[0].State.Unhandled() {
			name += " (" + groupCondition(g) + ")"
		}
		notes = append(notes, "group "+name+": "+statusText(&g.Events[0], now))
	}
	return append(notes, scheduleLines(o)...)
}
