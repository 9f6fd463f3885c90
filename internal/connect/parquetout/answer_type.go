package parquetout

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/parquet-go/parquet-go"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/times"
)

// answerType is a type of Parquet. convert reports whether the type holds a value.
type answerType struct {
	name    firn.ColumnType
	node    parquet.Node
	convert func(any) (parquet.Value, bool)
}

// answerTypes ends with the type that holds every value.
func answerTypes(scale int) []answerType {
	return []answerType{
		{firn.TextColumn, parquet.String(), toText},
		{firn.IntegerColumn, parquet.Int(64), only(parquet.Int64Value)},
		{firn.RealColumn, parquet.Leaf(parquet.DoubleType), toReal},
		decimalType(scale),
		{firn.BooleanColumn, parquet.Leaf(parquet.BooleanType), only(parquet.BooleanValue)},
		{firn.TimeColumn, parquet.Timestamp(parquet.Microsecond), only(func(t time.Time) parquet.Value { return parquet.Int64Value(t.UnixMicro()) })},
		{firn.BlobColumn, parquet.Leaf(parquet.ByteArrayType), toBlob},
		{firn.JSONColumn, parquet.JSON(), toJSON},
	}
}

// typeFor returns the type that follows from the statement. In SQLite a column of any type can
// have any value, so it falls back on the first type that holds them all. A decimal does not, because
// readers would get JSON for an amount: misfit is then a value that it does not hold.
func typeFor(c firn.Column, values []any) (_ answerType, misfit any) {
	scale := scaleFor(c, values)
	holdsAll := func(t answerType) bool { return t.misfit(values) == nil }
	if t, ok := staticType(c, scale); ok && (t.name == firn.DecimalColumn || holdsAll(t)) {
		return t, t.misfit(values)
	}
	if t, ok := typeNamed(c.Type, scale); ok && holdsAll(t) {
		return t, nil
	}
	all := answerTypes(scale)
	return all[slices.IndexFunc(all, holdsAll)], nil
}

func typeNamed(name firn.ColumnType, scale int) (answerType, bool) {
	for _, t := range answerTypes(scale) {
		if t.name == name {
			return t, true
		}
	}
	return answerType{}, false
}

// misfit returns the first value that the type does not hold, or nil.
func (t answerType) misfit(values []any) any {
	for _, value := range values {
		if _, ok := t.convert(value); !ok {
			return value
		}
	}
	return nil
}

func staticType(c firn.Column, scale int) (answerType, bool) {
	t, ok := typeNamed(c.StaticType, scale)
	return answerType{t.name, t.node, func(value any) (parquet.Value, bool) { return t.convert(asStatic(t.name, value)) }}, ok
}

// asStatic gives a value the Go type of its column's static type, if that keeps its meaning. The
// node has chosen the Go type by the values of this one answer.
func asStatic(static firn.ColumnType, value any) any {
	switch v := value.(type) {
	case bool, time.Time, json.RawMessage, json.Number:
		isStoredAsIs := static == firn.TextColumn || static == firn.IntegerColumn || static == firn.RealColumn
		if stored, err := firn.SQLValue(v); err == nil && isStoredAsIs && !isRounded(v, stored) {
			return stored
		}
	case int64:
		if static == firn.BooleanColumn && (v == 0 || v == 1) {
			return v == 1
		}
	case float64:
		if static == firn.DecimalColumn {
			return json.Number(fmt.Sprint(v))
		}
	case string:
		if static == firn.JSONColumn && json.Valid([]byte(v)) {
			return json.RawMessage(v)
		}
		if static == firn.TimeColumn && times.LooksISO(v) {
			if t, _, ok := times.ParseData(v, nil); ok && t.Nanosecond()%1000 == 0 {
				return t
			}
		}
	}
	return value
}

// isRounded reports whether a decimal has lost digits in the number that SQL has made of it.
func isRounded(value, stored any) bool {
	exact := exactOf(value)
	return exact != nil && exact.Cmp(exactOf(json.Number(fmt.Sprint(stored)))) != 0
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
