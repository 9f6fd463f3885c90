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
		found, err := getOptional[jsonapi.FollowPage](v, "/v1/follow", local, params{"from": firn.PositionPoint(start.Position), "limit": 1, "wait": "0s"})
		if err != nil || len(found.Events) == 0 {
			return sameAppend{Unchecked: err}
		}
		if i := slices.IndexFunc(found.Events, func(other jsonapi.Event) bool { return other.Position == e.Position }); i >= 0 {
			end := min(len(found.Events), i+1+relatedEventsShown)
			mayBeginEarlier := before.More || i == relatedEventsShown
			return sameAppend{Events: slices.Delete(found.Events[:end], i, i+1), More: mayBeginEarlier || end < len(found.Events)}
		}
		read = found.Events[len(found.Events)-1].Position
	}
	return sameAppend{}
}
