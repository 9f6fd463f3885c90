package console

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// treeDepthMax is the deepest indentation. Deeper events name their cause instead.
const treeDepthMax = 6

// treeRow is an event below its cause.
type treeRow struct {
	*jsonapi.Event
	Cause      *jsonapi.Event // nil: the event is a root
	Rails      []bool         // for each level of indentation, whether its line continues below this row
	Deep       bool           // it is indented less than its depth
	Start, End float64        // the times of the cause and of the event, in percent of the tree's duration
}

// causationTree orders events depth first. They must be sorted by position. Only an earlier event
// counts as a cause, so there are no cycles.
func causationTree(events []jsonapi.Event) (rows []treeRow) {
	byID, effects := map[string]*jsonapi.Event{}, map[*jsonapi.Event][]*jsonapi.Event{}
	for i := range events {
		e := &events[i]
		cause := byID[e.CausationID]
		effects[cause] = append(effects[cause], e)
		byID[e.ID.String()] = e
	}
	percent := func(e *jsonapi.Event) float64 {
		first, last := events[0].Time, events[len(events)-1].Time
		return 100 * float64(e.Time.Sub(first)) / float64(max(1, last.Sub(first)))
	}
	var addEffects func(cause *jsonapi.Event, rails []bool)
	addEffects = func(cause *jsonapi.Event, rails []bool) {
		for i, e := range effects[cause] {
			row := treeRow{Event: e, Cause: cause, Rails: rails, Deep: len(rails) == treeDepthMax, Start: percent(e), End: percent(e)}
			if cause != nil {
				row.Start = percent(cause)
			}
			if cause != nil && !row.Deep {
				row.Rails = append(slices.Clip(rails), i < len(effects[cause])-1)
			}
			rows = append(rows, row)
			addEffects(e, row.Rails)
		}
	}
	addEffects(nil, nil)
	return rows
}

// Delay is the time since the cause.
func (r treeRow) Delay() time.Duration { return r.Time.Sub(r.Cause.Time) }

// Schedule returns the schedule whose change the event records, or nil.
func (r treeRow) Schedule() *firn.ScheduleEvent {
	var s firn.ScheduleEvent
	if r.Stream != firn.SchedulesStream || json.Unmarshal(r.Data, &s) != nil {
		return nil
	}
	return &s
}
