package parquetout

import (
	"io"

	"github.com/parquet-go/parquet-go"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// WriteAnswer writes the answer to a query as one file. The names of its columns must differ.
// All values are exact: if one cannot be, nothing is written.
func WriteAnswer(out io.Writer, names []string, r *firn.SQLResult) error {
	columns, types := make([]column, len(names)), make([]answerType, len(names))
	for i, name := range names {
		var misfit any
		if types[i], misfit = typeFor(r.Columns[i], valuesOf(r, i)); misfit != nil {
			return errMisfit(name, misfit, types[i])
		}
		columns[i] = column{name, parquet.Optional(types[i].node)}
	}
	file := newWriter(out, columns)
	for _, row := range r.Rows {
		values := make(parquet.Row, len(row))
		for i, value := range row {
			values[i] = parquet.NullValue().Level(0, 0, i)
			if value != nil {
				v, _ := types[i].convert(value) // typeFor has tried it
				values[i] = v.Level(0, 1, i)
			}
		}
		if _, err := file.WriteRows([]parquet.Row{values}); err != nil {
			return err
		}
	}
	return file.Close()
}

func errMisfit(column string, value any, t answerType) error {
	advice := "CAST(… AS text) to keep all digits, or round(…, PLACES) or CAST(… AS real) to round"
	if _, fits := decimalType(firn.LongScale).convert(asStatic(firn.DecimalColumn, value)); fits {
		advice = "CAST(… AS numeric(38, 18))"
	}
	return firn.Errorf(firn.ErrInvalid, "the column %.64q has the value %.110s, which does not fit its Parquet type %v; write %s",
		column, jsonapi.AppendSQLValue(nil, value), t.node.Type(), advice)
}

// valuesOf returns the values of a column that are not NULL.
func valuesOf(r *firn.SQLResult, column int) (values []any) {
	for _, row := range r.Rows {
		if row[column] != nil {
			values = append(values, row[column])
		}
	}
	return values
}
