package parquetout

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

func TestAnswerKeepsItsValues(t *testing.T) {
	type n = json.Number
	for _, c := range []struct {
		declared    firn.ColumnType
		values      []any
		kind, shown string
	}{
		{firn.IntegerColumn, []any{int64(-1), nil}, "INT(64,true)", "-1|"},
		{firn.TimeColumn, nil, "TIMESTAMP", ""},
		{firn.TimeColumn, []any{time.UnixMicro(7)}, "TIMESTAMP(isAdjustedToUTC=true,unit=MICROS)", "7"},
		{firn.BooleanColumn, []any{false}, "BOOLEAN", "false"},
		{firn.JSONColumn, []any{json.RawMessage(`{"a":1}`)}, "JSON", `{"a":1}`},
		{firn.DecimalColumn, []any{n("0.255"), n("-0.01"), int64(1)}, "DECIMAL(38,3)",
			"000000000000000000000000000000ff|fffffffffffffffffffffffffffffff6|000000000000000000000000000003e8"},
		{firn.DecimalColumn, []any{n("1e40"), n("0.10")}, "JSON", "1e40|0.10"},
		{firn.DecimalColumn, []any{n(strings.Repeat("9", 37))}, "JSON", strings.Repeat("9", 37)},
		{firn.IntegerColumn, []any{int64(1), "1"}, "JSON", `1|"1"`},
		{firn.TextColumn, []any{"a", "\xff"}, "BYTE_ARRAY", "a|\xff"},
		{"", []any{nil}, "STRING", ""},
		{"", []any{int64(1), 0.5}, "DOUBLE", "1|0.5"},
		{"", []any{int64(1<<53 + 1), 0.5}, "JSON", "9007199254740993|0.5"},
	} {
		r := firn.SQLResult{Columns: []firn.Column{{Type: c.declared}, {}}}
		for _, v := range c.values {
			r.Rows = append(r.Rows, []any{v, nil})
		}
		var file bytes.Buffer
		if err := WriteAnswer(&file, []string{"sum(x.y)", "a"}, &r); err != nil {
			t.Fatal(err)
		}
		kind := open(file.Bytes()).Schema().Fields()[0].Type().String()
		shown := strings.ReplaceAll(strings.Join(rowsOf(file.Bytes()), "|"), "sum(x.y)=", "")
		if !strings.HasPrefix(kind, c.kind) || shown != c.shown {
			t.Errorf("%v in a column of type %q: %s with %q, want %s with %q", c.values, c.declared, kind, shown, c.kind, c.shown)
		}
	}
}
