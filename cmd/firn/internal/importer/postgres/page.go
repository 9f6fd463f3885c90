package postgres

import (
	"context"
	"fmt"
	"strconv"

	"github.com/jackc/pgx/v5"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/importer"
	"github.com/firndb/firn/cmd/firn/internal/importer/mapping"
	"github.com/firndb/firn/internal/tagjson"
)

// Pages grow while their rows are small.
const (
	pageRowsMin  = 125
	pageRowsMax  = 4000
	pageBytesMax = 32 << 20
)

// pageQuery selects three columns of its own before those of the event.
const pageQuery = `SELECT {number}, {id}, {isEvent}, {columns}
	FROM (SELECT * FROM {events} e WHERE {number} > $1 AND {number} <= $2 ORDER BY {number} LIMIT $3) e {join}
	ORDER BY 1`

// row is a row of the table.
type row struct {
	number  int64
	id      string
	isEvent bool
	mapping.Row
}

// readPage returns the events after s.passed, up to the first gap that can still be filled.
func (s *source) readPage(ctx context.Context) (events []importer.Event, err error) {
	rows, err := s.selectRows(ctx)
	if err != nil {
		return nil, err
	}
	if len(rows) == 0 { // the last rows were deleted
		s.roundEnd = s.passed
		return nil, nil
	}
	if err := s.mapper.CheckHeader(rows[0].Columns); err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "%s: %v", s.Name(), err)
	}
	tags, err := s.selectTags(ctx, rows[0].number, rows[len(rows)-1].number)
	if err != nil {
		return nil, err
	}
	for _, r := range rows {
		if r.number-1 > max(s.passed, s.horizon.settled) {
			s.horizon.await(s.roundEnd, s.table.reserves)
			s.pageRows = pageRowsMin
			break
		}
		if s.passed = r.number; r.isEvent {
			e := s.mapper.Row(r.Row)
			e.Draft.Tags = tagjson.Union(e.Draft.Tags, tags[r.number])
			e.Place, e.Cursor = fmt.Sprintf("%s, %s %d", s.table.qualified(), s.table.number, r.number), cursorOf(r.number, r.id)
			e.Version.Sparse = s.table.hasLinks != "" // links take versions too
			events = append(events, e)
		}
	}
	return events, nil
}

// selectRows reads values as text, so that they give the same events as an export by COPY.
func (s *source) selectRows(ctx context.Context) (all []row, err error) {
	var columns []string
	bytes := 0
	args := []any{pgx.QueryResultFormats{pgx.TextFormatCode}, s.passed, s.roundEnd, s.pageRows}
	err = s.db.each(ctx, s.table.sql(pageQuery), args, func(rows pgx.Rows) error {
		if bytes > pageBytesMax {
			return nil
		}
		if columns == nil {
			for _, f := range rows.FieldDescriptions()[3:] {
				columns = append(columns, f.Name)
			}
		}
		raw := rows.RawValues()
		values := make([]mapping.Value, len(columns))
		for i, b := range raw[3:] {
			if bytes += len(b); len(b) > 0 {
				values[i] = mapping.Value{Text: string(b), Kind: mapping.Cell}
			}
		}
		number, err := strconv.ParseInt(string(raw[0]), 10, 64)
		all = append(all, row{number, string(raw[1]), string(raw[2]) == "t", mapping.Row{Columns: columns, Values: values}})
		return err
	})
	if s.pageRows = min(2*s.pageRows, pageRowsMax); bytes > pageBytesMax/2 {
		s.pageRows = len(all)
	}
	return all, err
}
