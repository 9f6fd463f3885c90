package console

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

type eventView struct {
	jsonapi.Event                // as stored
	Upcast        *jsonapi.Event // nil: upcasters leave it alone
	ClaimedActor  string
	Causes        []jsonapi.Event
	Effects       jsonapi.EventPage
	JSON          string // the whole event, to copy; "": it is too large
	Commands      commands
	AllTags       []string // stored and derived
	SameAppend    sameAppend
	Outstanding   *outstanding
	Done          string // what the viewer has just done
}

const relatedEventsShown = 20

func showEvent(v *visit) (answer, error) {
	position, err := parsePosition(v.param("position"))
	if err != nil {
		return nil, err
	}
	var e eventView
	if e.Event, err = v.eventAt(position, true); err != nil {
		return nil, err
	}
	today, err := v.eventAt(position, false)
	if err != nil {
		return nil, err
	}
	if today.Fault != nil || today.Type != e.Type || today.Schema != e.Schema || !bytes.Equal(today.Data, e.Data) {
		e.Upcast = &today
	}
	e.AllTags = today.Tags
	var metadata struct{ Actor string }
	if json.Unmarshal(e.Metadata, &metadata) == nil {
		e.ClaimedActor = preview([]byte(metadata.Actor))
	}
	if len(e.Data)+len(e.Metadata) <= textBytesMax {
		text, err := e.MarshalJSON()
		if err != nil {
			return nil, err
		}
		e.JSON = string(text)
	}
	revision := fmt.Sprint(e.Revision)
	e.Commands = v.commands(link("/v1/events", params{"stream": e.Stream, "from": revision, "at": revision, "raw": true}),
		streamCommand(e.Stream, "read", "--from", revision, "--at", revision, "--raw"))
	e.Outstanding = v.outstanding(e.Stream, params{"from": e.Revision, "count": 1})
	e.Outstanding.back = link("event", params{"position": position})
	e.SameAppend, e.Done = v.sameAppend(&e.Event), v.outcome()
	return page{template: "event", data: &e, Title: e.Type + " · " + e.Stream, Section: "streams", Poll: v.pollAfterRepair(e.Outstanding)}, e.trace(v)
}

func (e *eventView) trace(v *visit) (err error) {
	if id, err := firn.ParseID(e.CausationID); err == nil && !id.IsZero() {
		causes, err := v.events(local, params{"id": id, "system": v.viewer.Admin, "limit": relatedEventsShown})
		if err != nil {
			return err
		}
		e.Causes = causes.Events
	}
	e.Effects, err = v.events(local, params{"causation": e.ID, "system": v.viewer.Admin, "limit": relatedEventsShown})
	return err
}

// eventAt reads as of the event's own position, so that a link to it stays valid
// when its stream is deleted.
func (v *visit) eventAt(position firn.Position, raw bool) (jsonapi.Event, error) {
	at := firn.PositionPoint(position)
	found, err := v.events(params{"from": at, "at": at, "limit": 1, "raw": raw, "system": v.viewer.Admin})
	if ignore(err, firn.ErrInvalid, firn.ErrOtherHistory) != nil {
		return jsonapi.Event{}, err
	}
	if len(found.Events) == 0 {
		return jsonapi.Event{}, firn.Errorf(firn.ErrNotFound,
			"there is no event to show at position %d: it is not written yet, was truncated or has expired, or you may not read it", position)
	}
	return found.Events[0], nil
}

// sendPayload answers with all of an event's data or metadata.
func sendPayload(v *visit) (answer, error) {
	position, err := parsePosition(v.param("position"))
	if err != nil {
		return nil, err
	}
	e, err := v.eventAt(position, true)
	if v.param("part") == "metadata" {
		return file(e.Metadata), err
	}
	return file(e.Data), err
}
