package parquetout

import (
	"fmt"
	"io"

	"github.com/parquet-go/parquet-go"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// WriteAnswer writes the answer to a query as one file. The names of its columns must differ.
// Unless there are [Warnings], the schema depends only on the statement, and all values are exact.
func WriteAnswer(out io.Writer, names []string, r *firn.SQLResult) error {
	columns, types := make([]column, len(names)), make([]answerType, len(names))
	for i, name := range names {
		types[i] = typeFor(r.Columns[i], valuesOf(r, i))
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

// Warnings names the columns that another answer to the same statement may write with another
// type, and those in which [WriteAnswer] rounds a value.
func Warnings(names []string, r *firn.SQLResult) (all []firn.SQLWarning) {
	const advice = "write CAST(… AS text), or integer, real or decimal"
	for i, c := range r.Columns {
		warn := func(kind firn.SQLWarningKind, format string, args ...any) {
			all = append(all, firn.SQLWarning{Kind: kind, Message: fmt.Sprintf("the column %.64q ", names[i]) + fmt.Sprintf(format, args...)})
		}
		values := valuesOf(r, i)
		written, scale := typeFor(c, values).name, scaleFor(c, values)
		if static, ok := staticType(c, scale); !ok {
			warn(firn.WarnType, "has no type that can be inferred from the statement, so it is %s in this Parquet file and may differ in the next; %s", written, advice)
		} else if written != static.name {
			warn(firn.WarnType, "has the value %.64s, which Parquet cannot hold as %s, so it is written as %s, unlike in other files of this statement; %s",
				jsonapi.AppendSQLValue(nil, static.misfit(values)), static.name, written, advice)
		}
		if written != firn.DecimalColumn {
			continue
		}
		if value := firstRounded(values, scale); value != nil {
			warn(firn.WarnPrecision, "has values such as %v that are rounded to %d places in Parquet; write round(…, PLACES) with up to %d places, or CAST(… AS real)", value, scale, firn.LongScale)
		}
	}
	return all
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
