package views

import (
	"bytes"
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/cloudevents"
	"github.com/firndb/firn/internal/jsonline"
)

// eventColumn is a column of the table events. Its value is nil, int64, string or []byte.
type eventColumn struct {
	column
	value func(*firn.Event) any
}

func eventColumnOf(name string, typ firn.ColumnType, value func(*firn.Event) any) eventColumn {
	return eventColumn{column{name: name, typ: typ}, value}
}

// The columns that narrow a read.
const (
	positionColumn = iota
	streamColumn
	categoryColumn
	revisionColumn
	typeColumn
	timeColumn
)

var eventColumns = []eventColumn{
	eventColumnOf("position", firn.IntegerColumn, func(e *firn.Event) any { return int64(e.Position) }),
	eventColumnOf("stream", firn.TextColumn, func(e *firn.Event) any { return e.Stream }),
	eventColumnOf("category", firn.TextColumn, func(e *firn.Event) any { return orNull(firn.Category(e.Stream)) }),
	eventColumnOf("revision", firn.IntegerColumn, func(e *firn.Event) any { return int64(e.Revision) }),
	eventColumnOf("type", firn.TextColumn, func(e *firn.Event) any { return e.Type }),
	eventColumnOf("time", firn.TimeColumn, func(e *firn.Event) any { return timeOrNull(e.Time) }),
	eventColumnOf("data", firn.JSONColumn, dataOrNull),
	eventColumnOf("metadata", firn.JSONColumn, func(e *firn.Event) any { return jsonOrNull(e.Metadata) }),
	eventColumnOf("tags", firn.JSONColumn, tagsOf),
	eventColumnOf("id", firn.TextColumn, func(e *firn.Event) any { return e.ID.String() }),
	eventColumnOf("schema", firn.IntegerColumn, func(e *firn.Event) any { return int64(e.Schema) }),
	eventColumnOf("occurred", firn.TimeColumn, func(e *firn.Event) any { return timeOrNull(e.Occurred) }),
	eventColumnOf("correlation_id", firn.TextColumn, func(e *firn.Event) any { return orNull(e.CorrelationID) }),
	eventColumnOf("causation_id", firn.TextColumn, func(e *firn.Event) any { return orNull(e.CausationID) }),
	eventColumnOf("actor", firn.TextColumn, func(e *firn.Event) any { return orNull(e.Actor) }),
	eventColumnOf("content_type", firn.TextColumn, func(e *firn.Event) any { return e.ContentType }),
	eventColumnOf("data_bytes", firn.BlobColumn, func(e *firn.Event) any {
		if len(e.Data) == 0 || dataOrNull(e) != nil {
			return nil
		}
		return e.Data
	}),
	eventColumnOf("fault", firn.TextColumn, faultOrNull),
	eventColumnOf("erased", firn.BooleanColumn, func(e *firn.Event) any { return sqlBool(e.Erased) }),
}

func orNull(text string) any {
	if text == "" {
		return nil
	}
	return text
}

func timeOrNull(t time.Time) any {
	if t.IsZero() {
		return nil
	}
	return t.UTC().Format(firn.SQLTimeLayout)
}

func jsonOrNull(text []byte) any {
	if !jsonline.Valid(text) || isTooDeep(text) {
		return nil
	}
	return string(text)
}

// jsonDepthMax is SQLite's limit. A JSON function on one deeper value fails the whole query.
const jsonDepthMax = 1000

func isTooDeep(text []byte) bool {
	if len(text) <= 2*jsonDepthMax || bytes.Count(text, []byte("["))+bytes.Count(text, []byte("{")) <= jsonDepthMax {
		return false
	}
	depth, inString := 0, false
	for i := 0; i < len(text) && depth <= jsonDepthMax; i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"':
			inString = !inString
		case inString:
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			depth--
		}
	}
	return depth > jsonDepthMax
}

func faultOrNull(e *firn.Event) any {
	switch {
	case e.Fault != nil:
		return e.Fault.Message
	case hasJSON(e) && isTooDeep(e.Data):
		return fmt.Sprintf("the data is nested deeper than %d levels; it is in data_bytes", jsonDepthMax)
	case isTooDeep(e.Metadata):
		return fmt.Sprintf("the metadata is nested deeper than %d levels; read the event without SQL", jsonDepthMax)
	}
	return nil
}

func hasJSON(e *firn.Event) bool {
	return e.ContentType == firn.JSON || cloudevents.IsJSON(e.ContentType)
}

func dataOrNull(e *firn.Event) any {
	if !hasJSON(e) {
		return nil
	}
	return jsonOrNull(e.Data)
}

func tagsOf(e *firn.Event) any {
	tags := make([]string, len(e.Tags))
	for i, tag := range e.Tags {
		tags[i] = memberJSON(tag)
	}
	return "[" + strings.Join(tags, ",") + "]"
}
