package query

import (
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// eventColumn is a column of the table events. Its value is nil, int64, string or []byte.
type eventColumn struct {
	definition.Column
	value func(*firn.Event) any
}

func eventColumnOf(name string, typ firn.ColumnType, value func(*firn.Event) any) eventColumn {
	return eventColumn{definition.Column{Name: name, Type: typ}, value}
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
	eventColumnOf("fault", firn.TextColumn, func(e *firn.Event) any {
		if e.Fault == nil {
			return nil
		}
		return e.Fault.Message
	}),
	eventColumnOf("erased", firn.BooleanColumn, func(e *firn.Event) any { return schema.Bool(e.Erased) }),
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
	if !jsonline.Valid(text) {
		return nil
	}
	return string(text)
}

func dataOrNull(e *firn.Event) any {
	if e.ContentType != firn.JSON && !cloudevents.IsJSON(e.ContentType) {
		return nil
	}
	return jsonOrNull(e.Data)
}

func tagsOf(e *firn.Event) any {
	tags := make([]string, len(e.Tags))
	for i, tag := range e.Tags {
		tags[i] = string(jsonline.AppendString(nil, tag))
	}
	return "[" + strings.Join(tags, ",") + "]"
}
