package console

import (
	"encoding/base64"
	"encoding/json"
	"math"
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/tabular"
)

// query runs a query. In its result, SQL NULL is empty, so that a JSON null stays apart when rows are sorted.
func (v *visit) query(request jsonapi.SQLRequest) (jsonapi.SQLResult, error) {
	r, err := post[jsonapi.SQLResult](v, "/v1/sql", request)
	for _, row := range r.Rows {
		for i, raw := range row {
			if string(raw) == "null" {
				row[i] = nil
			}
		}
	}
	for _, place := range r.JSONNulls {
		r.Rows[place[0]][place[1]] = json.RawMessage("null")
	}
	return r, err
}

// sqlValue reads a value of an answer as one of [firn.SQLResult.Rows]. Every finite number is a
// json.Number, with all its digits. A compound SELECT can put any value into a column of any type.
func sqlValue(raw json.RawMessage, kind firn.ColumnType) any {
	if raw == nil {
		return nil
	}
	var text string
	switch first := raw[0]; {
	case first == '-' || '0' <= first && first <= '9':
		return json.Number(raw)
	case kind == firn.JSONColumn || first == 'n':
		return raw
	case first == 't' || first == 'f':
		return first == 't'
	case json.Unmarshal(raw, &text) != nil:
		return raw
	}
	switch kind {
	case firn.RealColumn:
		if f, err := strconv.ParseFloat(text, 64); err == nil && math.IsInf(f, 0) {
			return f
		}
	case firn.TimeColumn:
		if t, err := time.Parse(time.RFC3339Nano, text); err == nil {
			return t
		}
	case firn.BlobColumn:
		if blob, err := base64.StdEncoding.DecodeString(text); err == nil {
			return blob
		}
	}
	return text
}

// sqlNumber returns the nearest float, if the value is a number.
func sqlNumber(value any) (f float64, ok bool) {
	switch v := value.(type) {
	case float64:
		return v, true
	case json.Number:
		f, _ = v.Float64() // infinite if it is out of range
		return f, true
	}
	return 0, false
}

// distinctColumns returns the columns of an answer, each with a name of its own.
func distinctColumns(r *jsonapi.SQLResult) []firn.Column {
	columns := make([]firn.Column, len(r.Columns))
	for i, name := range r.Columns {
		columns[i] = firn.Column{Name: name, Type: r.Types[i]}
	}
	for i, name := range tabular.DistinctNames(columns) {
		columns[i].Name = name
	}
	return columns
}

// sqlRows reads all values of an answer.
func sqlRows(r *jsonapi.SQLResult) [][]any {
	rows := make([][]any, len(r.Rows))
	for n, row := range r.Rows {
		rows[n] = make([]any, len(row))
		for i, raw := range row {
			rows[n][i] = sqlValue(raw, r.Types[i])
		}
	}
	return rows
}
