package console

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/tabular"
)

// resultTable is the first rows of the answer to a query.
type resultTable struct {
	Columns  []resultColumn
	Rows     [][]cell
	Total    int
	Position firn.Position
	Limited  bool   // it has as many rows as a LIMIT of the query allows
	Elapsed  string // "": the node has not said
	Download string // the address of all rows, but for the format
}

type resultColumn struct {
	Name    string
	Type    firn.ColumnType
	Numeric bool
	Sorted  string    // "ascending", "descending" or ""
	Resort  sortOrder // after a click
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
func newResultTable(r *jsonapi.SQLResult, views []firn.View, a *sqlAddress) *resultTable {
	t := &resultTable{Total: len(r.Rows), Position: r.Position, Elapsed: elapsed(r.ElapsedMS), Download: downloadLink(a, r)}
	t.Limited = reachesLimit(a.Query, t.Total)
	for i, name := range r.Columns {
		t.Columns = append(t.Columns, resultColumn{Name: name, Type: r.Types[i], Sorted: a.Sort.of(i), Resort: a.Sort.next(i)})
	}
	var followed []string
	for _, view := range views {
		if _, used := r.Views[view.Name]; used {
			followed = append(followed, view.Follows...)
		}
	}
	at := params{}
	if !a.Point.IsZero() {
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

var limitClause = regexp.MustCompile(`(?i)\blimit\s+(\d+)`)

// reachesLimit only decides on a hint, so it need not parse the query.
func reachesLimit(query string, rows int) bool {
	return rows > 1 && slices.ContainsFunc(limitClause.FindAllStringSubmatch(query, -1), func(clause []string) bool {
		return clause[1] == strconv.Itoa(rows)
	})
}

func elapsed(millis float64) string {
	switch {
	case millis == 0:
		return ""
	case millis < 10:
		return fmt.Sprintf("%.1f ms", max(millis, 0.1))
	case millis < 1000:
		return fmt.Sprintf("%.0f ms", millis)
	}
	return fmt.Sprintf("%.2f s", millis/1000)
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
func newCell(raw json.RawMessage, kind firn.ColumnType) (c cell, text string) {
	switch value := sqlValue(raw, kind).(type) {
	case nil:
		return cell{Null: true}, ""
	case json.Number, float64:
		return cell{Text: preview([]byte(tabular.Text(value))), Numeric: true}, ""
	case time.Time:
		return cell{Time: value}, ""
	case []byte:
		return cell{Text: preview(value)}, ""
	case string:
		return cell{Text: preview([]byte(value))}, value
	}
	return cell{Text: preview(raw)}, ""
}
