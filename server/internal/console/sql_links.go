package console

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// rowLinks leads from a result's rows to their streams and events. An answer does not say from which
// table a column comes, so a column has no links if it means something else in any of the query's tables.
type rowLinks struct {
	columns []string
	plain   map[string]bool
	at      string // the answer's position, if that is in the past
	viewer  *viewer
}

func (v *visit) rowLinks(r *jsonapi.SQLResult, s *sqlPage) *rowLinks {
	query := strings.ToLower(strings.Join(strings.Fields(s.Query), " "))
	l := &rowLinks{columns: r.Columns, viewer: &v.viewer, plain: map[string]bool{
		"position": strings.Contains(query, "schedules"), // it is that of a system event
		"_key":     len(r.Views) == 0 || strings.Contains(query, " as _key"),
	}}
	if !s.Point.IsZero() {
		l.at = firn.PositionPoint(r.Position).String()
	}
	defined, _ := v.definitions("views") // without them, keys have no links
	for _, view := range s.Tables.Views {
		used, isUsed := r.Views[view.Name]
		if !isUsed {
			continue
		}
		isByStream := func(d definition) bool {
			return d.Name == view.Name && d.Version == used.Version && d.IsByStream
		}
		lacksVersion := strings.Contains(query, strings.ToLower(view.Name)+"_history") && !slices.Contains(r.Columns, "_from")
		l.plain["_key"] = l.plain["_key"] || lacksVersion || !slices.ContainsFunc(defined, isByStream)
		for _, own := range view.Columns {
			l.plain[own.Name] = true
		}
	}
	l.plain["stream"] = l.plain["stream"] || l.plain["_key"] && strings.Contains(query, "_key as stream")
	return l
}

// of returns the link of a row's value, or "".
func (l *rowLinks) of(i int, row []json.RawMessage) string {
	switch l.columns[i] {
	case "stream", "_key":
		at := l.at
		if from := valueIn[firn.Position](l, row, slices.Index(l.columns, "_from")); from > 0 {
			at = firn.PositionPoint(from).String()
		}
		if stream := valueIn[string](l, row, i); stream != "" {
			return link("stream", params{"name": stream, "at": at})
		}
	case "position", "_position", "_from":
		stream := valueIn[string](l, row, slices.Index(l.columns, "stream")) // a consumer sees parked events that it may not read
		if position := valueIn[firn.Position](l, row, i); position > 0 && (stream == "" || l.viewer.may(firn.RightRead, stream)) {
			return link("event", params{"position": position})
		}
	}
	return ""
}

// valueIn returns zero if the column is missing or plain, or has another type.
func valueIn[T any](l *rowLinks, row []json.RawMessage, i int) (value T) {
	if i >= 0 && !l.plain[l.columns[i]] {
		_ = json.Unmarshal(row[i], &value)
	}
	return value
}
