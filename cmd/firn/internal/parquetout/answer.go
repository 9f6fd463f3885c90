package parquetout

import (
	"encoding/json"
	"io"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/parquet-go/parquet-go"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jsonapi"
)

const (
	decimalDigits = 38 // the most that DuckDB, Spark and Trino read
	decimalBytes  = 16
	decimalPlaces = 2 // at least, as a view shows them
)

// WriteAnswer writes the answer to a query as one file. The names of its columns must differ.
func WriteAnswer(out io.Writer, names []string, r *firn.SQLResult) error {
	columns, types := make([]column, len(names)), make([]answerType, len(names))
	for i, name := range names {
		var values []any
		for _, row := range r.Rows {
			if row[i] != nil {
				values = append(values, row[i])
			}
		}
		types[i] = typeFor(r.Columns[i].Type, values)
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

// answerType is a type of Parquet. convert reports whether the type holds a value exactly.
type answerType struct {
	name    firn.ColumnType
	node    parquet.Node
	convert func(any) (parquet.Value, bool)
}

// typeFor returns the declared type if it holds all values, and otherwise the first one that does.
// In SQLite a column of any type can have any value.
func typeFor(declared firn.ColumnType, values []any) answerType {
	places := placesOf(values)
	anything := answerType{firn.JSONColumn, parquet.JSON(), toJSON}
	types := []answerType{
		{firn.TextColumn, parquet.String(), toText},
		{firn.IntegerColumn, parquet.Int(64), only(parquet.Int64Value)},
		{firn.RealColumn, parquet.Leaf(parquet.DoubleType), toReal},
		{firn.DecimalColumn, parquet.Decimal(places, decimalDigits, parquet.FixedLenByteArrayType(decimalBytes)), toDecimal(places)},
		{firn.BooleanColumn, parquet.Leaf(parquet.BooleanType), only(parquet.BooleanValue)},
		{firn.TimeColumn, parquet.Timestamp(parquet.Microsecond), only(func(t time.Time) parquet.Value { return parquet.Int64Value(t.UnixMicro()) })},
		{firn.BlobColumn, parquet.Leaf(parquet.ByteArrayType), toBlob},
		anything,
	}
	if i := slices.IndexFunc(types, func(t answerType) bool { return t.name == declared }); i >= 0 {
		types = append([]answerType{types[i]}, types...)
	}
	for _, t := range types {
		if !slices.ContainsFunc(values, func(v any) bool { _, exact := t.convert(v); return !exact }) {
			return t
		}
	}
	return anything
}

// only converts the values of one Go type.
func only[T any](convert func(T) parquet.Value) func(any) (parquet.Value, bool) {
	return func(value any) (parquet.Value, bool) {
		v, ok := value.(T)
		return convert(v), ok
	}
}

func toText(value any) (parquet.Value, bool) {
	s, ok := value.(string)
	return parquet.ValueOf(s), ok && utf8.ValidString(s)
}

func toBlob(value any) (parquet.Value, bool) {
	if s, ok := value.(string); ok {
		value = []byte(s)
	}
	return only(parquet.ByteArrayValue)(value)
}

func toReal(value any) (parquet.Value, bool) {
	if n, ok := value.(int64); ok {
		return parquet.DoubleValue(float64(n)), -1<<53 <= n && n <= 1<<53
	}
	return only(parquet.DoubleValue)(value)
}

// toJSON writes a value as -o json does, but text that is not UTF-8 as a blob, which keeps its bytes,
// and JSON that readers refuse as text.
func toJSON(value any) (parquet.Value, bool) {
	if raw, ok := value.(json.RawMessage); ok && !isReadableJSON(raw) {
		value = string(raw)
	}
	if s, ok := value.(string); ok && !utf8.ValidString(s) {
		value = []byte(s)
	}
	return parquet.ByteArrayValue(jsonapi.AppendSQLValue(nil, value)), true
}

var plainDecimal = regexp.MustCompile(`^-?\d+(\.\d+)?$`)

// placesOf returns how many places after the point the decimals among the values need.
func placesOf(values []any) int {
	places := decimalPlaces
	for _, value := range values {
		if n, ok := value.(json.Number); ok {
			_, fraction, _ := strings.Cut(string(n), ".")
			places = max(places, len(fraction))
		}
	}
	return min(places, decimalDigits)
}

func toDecimal(places int) func(any) (parquet.Value, bool) {
	return func(value any) (parquet.Value, bool) {
		text := ""
		switch v := value.(type) {
		case json.Number:
			text = string(v)
		case int64:
			text = strconv.FormatInt(v, 10)
		}
		whole, fraction, _ := strings.Cut(text, ".")
		if !plainDecimal.MatchString(text) || len(fraction) > places || len(strings.TrimLeft(whole, "-0"))+places > decimalDigits {
			return parquet.Value{}, false
		}
		n, _ := new(big.Int).SetString(whole+fraction+strings.Repeat("0", places-len(fraction)), 10)
		if n.Sign() < 0 { // two's complement
			n.Add(n, new(big.Int).Lsh(big.NewInt(1), 8*decimalBytes))
		}
		return parquet.FixedLenByteArrayValue(n.FillBytes(make([]byte, decimalBytes))), true
	}
}
