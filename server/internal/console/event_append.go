package console

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// sameAppend is the other events of an atomic append that the viewer may read.
type sameAppend struct {
	Events    []jsonapi.Event
	More      bool  // the append may have further events
	Unchecked error // why they are not known
}

// sameAppend looks at the nearest positions. The events of an append have one time, but several appends
// can share it. JSON events do not name their append, so /v1/follow decides: its pages end where one ends.
func (v *visit) sameAppend(e *jsonapi.Event) sameAppend {
	first := max(e.Position, relatedEventsShown+1) - relatedEventsShown
	at := params{"at": firn.PositionPoint(e.Position)}
	before, err := v.events(local, at, params{"from": firn.PositionPoint(first)})
	for err == nil && before.More && !slices.ContainsFunc(before.Events, func(other jsonapi.Event) bool { return other.Time.Equal(e.Time) }) {
		before, err = v.events(local, at, params{"from": before.Next}) // large events of earlier appends have filled the page
	}
	if err != nil {
		return sameAppend{Unchecked: err}
	}
	var read firn.Position
	for _, start := range append(before.Events, *e) { // large events may have filled the page
		if start.Position <= read || !start.Time.Equal(e.Time) {
			continue
		}
		from := params{"from": firn.PositionPoint(start.Position)}
		whole, err := getOptional[jsonapi.FollowPage](v, "/v1/follow", local, from, params{"limit": 1, "wait": "0s", "raw": true, "accept-missed": true})
		if err != nil || len(whole.Events) == 0 {
			return sameAppend{Unchecked: err}
		}
		if read = whole.Events[len(whole.Events)-1].Position; read < e.Position {
			continue
		}
		last := min(read, e.Position+relatedEventsShown)
		count := int(last-start.Position) + 1
		found, err := v.events(local, from, params{"limit": count}) // upcast, and without deleted events
		isCut := last < read || found.More && len(found.Events) < count
		isOther := func(other jsonapi.Event) bool { return other.Position == e.Position || other.Position > last }
		mayBeginEarlier := before.More || e.Position-start.Position == relatedEventsShown
		return sameAppend{Events: slices.DeleteFunc(found.Events, isOther), More: mayBeginEarlier || isCut, Unchecked: err}
	}
	return sameAppend{}
}
