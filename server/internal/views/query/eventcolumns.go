package query

import (
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/sqltables"
	"github.com/firndb/firn/server/internal/views/schema"
)

var eventColumns = sqltables.Events.Columns

// The columns that narrow a read.
const (
	positionColumn = iota
	streamColumn
	categoryColumn
	revisionColumn
	typeColumn
	timeColumn
)

// eventValues has a function for each of eventColumns. It returns nil, int64, string or []byte.
var eventValues = inColumnOrder(map[string]func(*firn.Event) any{
	"position":       func(e *firn.Event) any { return int64(e.Position) },
	"stream":         func(e *firn.Event) any { return e.Stream },
	"category":       func(e *firn.Event) any { return orNull(firn.Category(e.Stream)) },
	"revision":       func(e *firn.Event) any { return int64(e.Revision) },
	"type":           func(e *firn.Event) any { return e.Type },
	"time":           func(e *firn.Event) any { return timeOrNull(e.Time) },
	"data":           dataOrNull,
	"metadata":       func(e *firn.Event) any { return jsonOrNull(e.Metadata) },
	"tags":           tagsOf,
	"id":             func(e *firn.Event) any { return e.ID.String() },
	"schema":         func(e *firn.Event) any { return int64(e.Schema) },
	"occurred":       func(e *firn.Event) any { return timeOrNull(e.Occurred) },
	"correlation_id": func(e *firn.Event) any { return orNull(e.CorrelationID) },
	"causation_id":   func(e *firn.Event) any { return orNull(e.CausationID) },
	"actor":          func(e *firn.Event) any { return orNull(e.Actor) },
	"content_type":   func(e *firn.Event) any { return e.ContentType },
	"data_bytes": func(e *firn.Event) any {
		if len(e.Data) == 0 || dataOrNull(e) != nil {
			return nil
		}
		return e.Data
	},
	"fault": func(e *firn.Event) any {
		if e.Fault == nil {
			return nil
		}
		return e.Fault.Message
	},
	"erased": func(e *firn.Event) any { return schema.Bool(e.Erased) },
})

func inColumnOrder[T any](byName map[string]T) (all []T) {
	for _, c := range eventColumns {
		all = append(all, byName[c.Name])
	}
	return all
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
