package snapshot

import (
	"context"
	"encoding/json"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/jq"
)

// EventValue returns an event in the form in which programs see it as $event:
// as `firn read -o json` prints it.
func EventValue(e *firn.Event) (any, error) {
	return jq.Decode(jsonapi.EventIn(make([]byte, 0, 256+len(e.Data)+len(e.Metadata)), e))
}

// EventFor returns the value of $event for one program; nil if it does not use it. The value
// may lack the members that the program cannot see. It fails where [EventValue] does, also
// for a part that the program cannot see.
func EventFor(p *jq.Program, e *firn.Event) (any, error) {
	record := jq.NewRecord()
	defer record.Release()
	event, err := eventIn(record, p, e)
	if event == record {
		return record.Value(), nil
	}
	return event, err
}

// RunWithEvent runs a program on null. It is faster than a run with the result of [EventFor].
func RunWithEvent(ctx context.Context, p *jq.Program, e *firn.Event) (any, error) {
	record := jq.NewRecord()
	defer record.Release()
	event, err := eventIn(record, p, e)
	if err != nil {
		return nil, err
	}
	return p.Run(ctx, nil, event)
}

// eventIn is like EventFor, but mostly fills an empty record and returns that.
func eventIn(record *jq.Record, p *jq.Program, e *firn.Event) (any, error) {
	if !p.Uses("$event") {
		return nil, nil
	}
	return eventWithin(record, p.Reach("$event"), e)
}

func eventWithin(record *jq.Record, reach *jq.Reach, e *firn.Event) (any, error) {
	if eventPart(record, e, reach) {
		return record, nil
	}
	return EventValue(e)
}

// eventPart builds the members of $event that are within reach, without writing the event as
// text. It reports false for rare members and rare events, such as those that may exceed a limit.
func eventPart(event *jq.Record, e *firn.Event, reach *jq.Reach) bool {
	isJSON := e.ContentType == firn.JSON || cloudevents.IsJSON(e.ContentType)
	if reach.Whole || !isJSON || e.Fault != nil || eventBytes(e) > jq.SmallBytes {
		return false
	}
	if !event.AddJSON("data", e.Data, reach.Member("data")) || !event.AddJSON("metadata", e.Metadata, reach.Member("metadata")) {
		return false
	}
	for _, m := range reach.Members {
		var v any
		switch m.Name {
		case "data", "metadata":
			continue
		case "stream":
			v = e.Stream
		case "type":
			v = e.Type
		case "stored_type":
			v = optionalValue(e.StoredType)
		case "id":
			v = e.ID.String()
		case "revision":
			v = numberValue(uint64(e.Revision))
		case "position":
			v = numberValue(uint64(e.Position))
		case "schema":
			v = numberValue(uint64(e.Schema))
		case "time":
			v = timeValue(e.Time)
		case "occurred":
			v = timeValue(e.Occurred)
		case "actor":
			v = optionalValue(e.Actor)
		case "correlation_id":
			v = optionalValue(e.CorrelationID)
		case "causation_id":
			v = optionalValue(e.CausationID)
		default:
			return false
		}
		if s, ok := v.(string); ok && !utf8.ValidString(s) {
			return false
		}
		event.Add(m.Name, v)
	}
	return true
}

// eventBytes returns the size of those parts of an event that have no fixed size.
func eventBytes(e *firn.Event) int {
	n := len(e.Data) + len(e.Metadata) + len(e.Stream) + len(e.Type) + len(e.StoredType) +
		len(e.ContentType) + len(e.CorrelationID) + len(e.CausationID) + len(e.Actor)
	for _, tag := range e.Tags {
		n += len(tag) + 1
	}
	return n
}

func numberValue(n uint64) any { return json.Number(strconv.FormatUint(n, 10)) }

func timeValue(t time.Time) any {
	if t.IsZero() {
		return nil
	}
	return jsonline.FormatTime(t)
}

func optionalValue(s string) any {
	if s == "" {
		return nil
	}
	return s
}
