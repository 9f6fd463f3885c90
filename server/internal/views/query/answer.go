package query

import (
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// collect runs a statement to its end. A slow client then holds no snapshot.
func (r *run) collect(stmt *sqlite3.Stmt) (result firn.SQLResult, err error) {
	columns := make([]definition.Column, stmt.ColumnCount())
	isJSON := make([]bool, len(columns))
	bytes := 0
	for i := 0; i < len(columns) && bytes <= firn.SQLAnswerBytesMax; i++ {
		columns[i] = definition.ColumnDeclared(stmt.ColumnDeclType(i))
		if columns[i].Name = stmt.ColumnName(i); columns[i].Name == "_until" && columns[i].Type == "" {
			columns[i].Type = firn.IntegerColumn // it is computed, and often all NULL
		}
		bytes += jsonBytes(columns[i].Name)
	}
	for bytes <= firn.SQLAnswerBytesMax && stmt.Step() {
		row := make([]any, len(columns))
		bytes += len("[],")
		for i := 0; i < len(row) && bytes <= firn.SQLAnswerBytesMax; i++ { // one row can have gigabytes
			row[i] = schema.PlainValue(stmt, i)
			if text, ok := row[i].(string); ok {
				if !utf8.ValidString(text) {
					row[i] = strings.ToValidUTF8(text, "\uFFFD")
				}
				isJSON[i] = isJSON[i] || stmt.ColumnValue(i).Subtype() == sqlfunc.JSONSubtype
			}
			bytes += jsonBytes(row[i]) + len(",")
		}
		result.Rows = append(result.Rows, row)
	}
	if bytes > firn.SQLAnswerBytesMax {
		return result, firn.Errorf(firn.ErrTooLarge, "the result exceeds %d MiB at row %d; add a LIMIT, and page by _key or position", firn.SQLAnswerBytesMax>>20, len(result.Rows))
	}
	if err := stmt.Err(); err != nil {
		return result, err
	}
	r.functions.End()
	result.Columns = make([]firn.Column, 0, len(columns))
	scratch := make([]any, len(result.Rows))
	for i, c := range columns {
		if err := r.ctx.Err(); err != nil { // which passes the core on
			return result, err
		}
		if slices.Contains(r.rewritten.InSeconds, i) {
			cutToSeconds(result.Rows, i)
		}
		if c.Type == "" && isJSON[i] {
			c.Type = firn.JSONColumn
		}
		column, from := firn.Column{Name: c.Name}, sqlfunc.Measured
		if types := r.rewritten.Types; len(types) == len(columns) {
			column.StaticType, column.Scale, from = types[i], r.rewritten.Scales[i], r.rewritten.Sources[i]
		}
		r.functions.Within(from, func() { column.Type = r.convert(result.Rows, i, c, scratch) })
		result.Columns = append(result.Columns, column)
	}
	return result, nil
}

// cutToSeconds removes the fractions that datetime has kept for a comparison.
func cutToSeconds(rows [][]any, i int) {
	for _, row := range rows {
		if text, _ := row[i].(string); len(text) == len(time.DateTime+".000000") && sqlfunc.IsTimePrefix(text) {
			row[i] = text[:len(time.DateTime)]
		}
	}
}

// jsonBytes returns about how long a value is in JSON, and at least what it takes in memory.
func jsonBytes(value any) int {
	const least = 8
	switch value := value.(type) {
	case string:
		n := len(value) + 2
		for i := range len(value) {
			if c := value[i]; c < ' ' {
				n += 5
			} else if c == '"' || c == '\\' {
				n++
			}
		}
		return max(least, n)
	case []byte:
		return least + len(value)*4/3
	case int64:
		return max(least, len(strconv.AppendInt(make([]byte, 0, 20), value, 10)))
	case float64:
		return 3 * least
	}
	return least
}

// convert gives the values of a column their Go type, and returns the column's. That is the
// declared one or, for a computed column or a UNION, the first that fits all values.
func (r *run) convert(rows [][]any, i int, declared definition.Column, scratch []any) firn.ColumnType {
	candidates := []definition.Column{declared, {Type: firn.IntegerColumn}, {Type: firn.RealColumn}, {Type: firn.TimeColumn}, {Type: firn.TextColumn}, {Type: firn.BlobColumn}}
	if r.functions.ReadsDecimals() {
		candidates[2] = definition.Column{Type: firn.DecimalColumn, Places: r.places}
	}
	if !slices.ContainsFunc(rows, func(row []any) bool { return row[i] != nil }) {
		return declared.Type
	}
	for _, c := range candidates {
		if r.convertTo(rows, i, c, scratch) {
			return c.Type
		}
	}
	return ""
}

// convertTo changes nothing unless all values fit.
func (r *run) convertTo(rows [][]any, i int, c definition.Column, scratch []any) bool {
	for n, row := range rows {
		if scratch[n] = r.as(c, row[i]); scratch[n] == nil && row[i] != nil {
			return false
		}
	}
	for n, row := range rows {
		row[i] = scratch[n]
	}
	return true
}

// as returns a value in a column's Go type; nil if it does not fit.
func (r *run) as(c definition.Column, value any) any {
	switch v := value.(type) {
	case int64:
		switch {
		case c.Type == firn.IntegerColumn:
			return value
		case c.Type == firn.BooleanColumn && (v == 0 || v == 1):
			return v == 1
		case c.Type == firn.DecimalColumn:
			return json.Number(sqlfunc.WithPlaces(strconv.FormatInt(v, 10), c.Places))
		case c.Type == firn.RealColumn && int64(float64(v)) == v:
			return float64(v)
		}
	case float64:
		if c.Type == firn.RealColumn {
			return value
		} else if c.Type == firn.DecimalColumn && (v == 0 || math.Abs(v) > 1e-30 && math.Abs(v) < 1e45) {
			return json.Number(sqlfunc.WithPlaces(r.functions.Decimal(v), c.Places))
		}
	case string:
		if c.Type == firn.TextColumn {
			return value
		}
		return textAs(c.Type, v)
	case []byte:
		if c.Type == firn.BlobColumn {
			return value
		}
	}
	return nil
}

func textAs(typ firn.ColumnType, text string) any {
	switch {
	case typ == firn.JSONColumn && jsonline.Valid([]byte(text)):
		return json.RawMessage(text)
	case typ == firn.TimeColumn && sqlfunc.LooksStored(text):
		if t, err := time.Parse(firn.SQLTimeLayout, text); err == nil {
			return t
		}
	}
	return nil
}
