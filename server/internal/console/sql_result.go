package console

import (
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jsonapi"
)

// resultTable is the first rows of the answer to a query.
type resultTable struct {
	Columns  []resultColumn
	Rows     [][]cell
	Total    int
	Position firn.Position
}

type resultColumn struct {
	Name    string
	Numeric bool
}

type cell struct {
	Text, Link    string
	Time          time.Time
	Null, Numeric bool
}

const (
	resultRowsMax  = 500
	resultCellsMax = 10_000
)

// newResultTable links to streams as they were at the answer's position, if that is in the past.
func newResultTable(r *jsonapi.SQLResult, views []jsonapi.View, past bool) *resultTable {
	t := &resultTable{Total: len(r.Rows), Position: r.Position}
	for _, name := range r.Columns {
		t.Columns = append(t.Columns, resultColumn{Name: name})
	}
	var followed []string
	for _, view := range views {
		if _, used := r.Views[view.Name]; used {
			followed = append(followed, view.Follows...)
		}
	}
	at := params{}
	if past {
		at["at"] = firn.PositionPoint(r.Position)
	}
	for _, values := range r.Rows[:min(len(r.Rows), resultRowsMax, resultCellsMax/max(1, len(r.Columns)))] {
		row := make([]cell, len(values))
		for i, value := range values {
			c, text := newCell(value, r.Types[i])
			switch name := r.Columns[i]; {
			case namesStream(name, text, followed):
				c.Link = link("stream", params{"name": text}, at)
			case c.Numeric && (name == "position" || name == "_position"):
				c.Link = link("event", params{"position": c.Text})
			}
			row[i], t.Columns[i].Numeric = c, t.Columns[i].Numeric || c.Numeric
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// namesStream tells a key that is a stream from a computed one by the prefixes that views follow.
func namesStream(column, text string, followed []string) bool {
	if text == "" {
		return false
	}
	isFollowed := func(prefix string) bool { return strings.HasPrefix(text, prefix) }
	return column == "stream" || column == "_key" && slices.ContainsFunc(followed, isFollowed)
}

// newCell also returns the whole value, if it is text.
func newCell(value json.RawMessage, kind firn.ColumnType) (c cell, text string) {
	switch {
	case string(value) == "null":
		return cell{Null: true}, ""
	case kind == firn.JSONColumn:
		return cell{Text: preview(value)}, ""
	case json.Unmarshal(value, &text) != nil:
		return cell{Text: preview(value), Numeric: strings.ContainsAny(string(value[:1]), "-0123456789")}, ""
	case kind == firn.RealColumn: // infinite
		return cell{Text: preview([]byte(text)), Numeric: true}, ""
	case kind == firn.TimeColumn:
		if t, err := time.Parse(time.RFC3339Nano, text); err == nil {
			return cell{Time: t}, ""
		}
	case kind == firn.BlobColumn:
		if blob, err := base64.StdEncoding.DecodeString(text); err == nil {
			return cell{Text: preview(blob)}, ""
		}
	}
	return cell{Text: preview([]byte(text))}, text
}
