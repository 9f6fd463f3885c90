package console

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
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

func newResultTable(r *jsonapi.SQLResult, links *rowLinks, a *sqlAddress) *resultTable {
	t := &resultTable{Total: len(r.Rows), Position: r.Position, Elapsed: elapsed(r.ElapsedMS), Download: downloadLink(a, r)}
	t.Limited = reachesLimit(a.Query, t.Total)
	for i, name := range r.Columns {
		t.Columns = append(t.Columns, resultColumn{Name: name, Type: r.Types[i], Sorted: a.Sort.of(i), Resort: a.Sort.next(i)})
	}
	for _, values := range r.Rows[:min(len(r.Rows), resultRowsMax, resultCellsMax/max(1, len(r.Columns)))] {
		row := make([]cell, len(values))
		for i, value := range values {
			c := newCell(value, r.Types[i])
			c.Link = links.of(i, values)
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

func newCell(raw json.RawMessage, kind firn.ColumnType) cell {
	switch value := sqlValue(raw, kind).(type) {
	case nil:
		return cell{Null: true}
	case json.Number, float64:
		return cell{Text: preview([]byte(tabular.Text(value))), Numeric: true}
	case time.Time:
		return cell{Time: value}
	case []byte:
		return cell{Text: preview(value)}
	case string:
		return cell{Text: preview([]byte(value))}
	}
	return cell{Text: preview(raw)}
}
