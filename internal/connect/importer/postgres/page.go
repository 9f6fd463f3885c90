package postgres

import (
	"context"
	"fmt"
	"strconv"

	"github.com/jackc/pgx/v5"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/importer/mapping"
)

// Pages grow while their rows are small.
const (
	pageRowsMin  = 125
	pageRowsMax  = 4000
	pageBytesMax = 8 << 20
)

// rowsQuery selects extraColumns columns before those of the event. %s is a condition.
const (
	rowsQuery = `SELECT {number}, {id}, {isEvent}, {isReused}, {order}, {columns}
		FROM (SELECT * FROM {events} e WHERE %s ORDER BY {number} LIMIT $1) e {join} ORDER BY 1`
	extraColumns = 5
	inRange      = "{number} > $2::bigint AND {number} <= $3::bigint"
)

// row is a row of the table.
type row struct {
	number  int64
	id      string
	isEvent bool
	mapping.Row
}

// readPage returns the events after s.passed, up to the first gap that can still be filled.
func (s *source) readPage(ctx context.Context) (events []importer.Event, err error) {
	rows, pageRows, err := s.selectRows(ctx, "e.*", inRange, s.pageRows, s.passed, s.roundEnd)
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
	if err := s.addTags(ctx, rows, s.roundEnd); err != nil {
		return nil, err
	}
	s.pageRows = pageRows
	isFirstPage := s.passed == 0
	for i := range rows {
		r := &rows[i]
		isUnscanned := s.unscanned > 0 && r.number >= s.unscanned
		if r.number-1 > max(s.passed, s.horizon.settled) || isUnscanned {
			s.horizon.await(s.roundEnd, s.table.reserves)
			s.pageRows = pageRowsMin
			break
		}
		if r.number-1 > s.passed {
			s.gaps.add(s.passed+1, r.number-1)
		}
		if s.passed = r.number; r.isEvent {
			s.identity.number, s.identity.id, s.identity.wasGone = r.number, r.id, false
			e := s.event(s.mapper, r)
			e.Cursor = s.identity.cursor()
			events = append(events, e)
		}
	}
	if err := s.mapper.CheckPaths(false); isFirstPage && err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "%s: in its first %d rows, %v", s.Name(), len(events), err)
	}
	return events, nil
}

func (s *source) event(mapper *mapping.Mapper, r *row) importer.Event {
	e := mapper.Row(r.Row)
	e.Number, e.Place = int(r.number), fmt.Sprintf("%s, %s %d", s.table.qualified(), s.table.number, r.number)
	e.Version.Sparse = s.HasSparseVersions()
	return e
}

// selectRows reads the first rows that meet a condition, whose parameters begin with $2. It also
// returns how many rows the next page should have. Values are read as text, so that they give the
// same events as an export by COPY.
func (s *source) selectRows(ctx context.Context, own, condition string, limit int, parameters ...any) (all []row, nextLimit int, err error) {
	var columns []string
	bytes := 0
	args := append([]any{pgx.QueryResultFormats{pgx.TextFormatCode}, limit}, parameters...)
	err = s.db.each(ctx, s.table.sqlSelecting(own, fmt.Sprintf(rowsQuery, condition)), args, func(rows pgx.Rows) error {
		if bytes > pageBytesMax {
			return nil
		}
		if columns == nil {
			for _, f := range rows.FieldDescriptions()[extraColumns:] {
				columns = append(columns, f.Name)
			}
		}
		raw := rows.RawValues()
		values := make([]mapping.Value, len(columns))
		for i, b := range raw[extraColumns:] {
			if bytes += len(b); len(b) > 0 {
				values[i] = mapping.Value{Text: string(b), Kind: mapping.Cell}
			}
		}
		number, err := strconv.ParseInt(string(raw[0]), 10, 64)
		related := &mapping.Related{IsReused: string(raw[3]) == "t", LinkID: string(raw[4])}
		all = append(all, row{number, string(raw[1]), string(raw[2]) == "t", mapping.Row{Columns: columns, Values: values, Related: related}})
		return err
	})
	if bytes > pageBytesMax/2 {
		return all, len(all), err
	}
	return all, min(2*limit, pageRowsMax), err
}
