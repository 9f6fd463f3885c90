//go:build integration

package parquetout

import (
	"bytes"
	"encoding/json"
	"fmt"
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
		{firn.DecimalColumn, []any{n("0.255"), n("-0.01"), int64(1)}, "DECIMAL(38,9)",
			"0000000000000000000000000f32fdc0|ffffffffffffffffffffffffff676980|0000000000000000000000003b9aca00"},
		{firn.DecimalColumn, []any{n("0.0000000001")}, "DECIMAL(38,18)", "00000000000000000000000005f5e100"},
		{firn.DecimalColumn, []any{n("0.0000333333333333333")}, "DECIMAL(38,19)", "000000000000000000012f2a36ecd555"},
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

func TestSchemaFollowsTheStatement(t *testing.T) {
	type n = json.Number
	const quarter = "0000000000000000000000000ee6b280"
	for _, c := range []struct {
		static               firn.ColumnType
		value                any
		kind, shown, refusal string
	}{
		{firn.DecimalColumn, nil, "DECIMAL(38,9)", "", ""},
		{firn.DecimalColumn, int64(0), "DECIMAL(38,9)", strings.Repeat("0", 32), ""},
		{firn.DecimalColumn, 0.25, "DECIMAL(38,9)", quarter, ""},
		{firn.DecimalColumn, n("0.25000000000000000000"), "DECIMAL(38,9)", quarter, ""},
		{firn.DecimalColumn, n("0.000000000400000001"), "", "", "DECIMAL(38,9); write CAST(… AS numeric(38, 18))"},
		{firn.DecimalColumn, n("1e29"), "", "", "CAST(… AS text)"},
		{firn.RealColumn, int64(2), "DOUBLE", "2", ""},
		{firn.RealColumn, n("0.50"), "DOUBLE", "0.5", ""},
		{firn.RealColumn, n("12345678901234567.89"), "DECIMAL(38,9)", "00000000000a364c98227eaa6adad880", ""},
		{firn.IntegerColumn, true, "INT(64", "1", ""},
		{firn.IntegerColumn, 1e19, "DOUBLE", "1e+19", ""},
		{firn.BooleanColumn, int64(1), "BOOLEAN", "true", ""},
		{firn.TimeColumn, nil, "TIMESTAMP", "", ""},
		{firn.TimeColumn, "1970-01-01 00:00:01", "TIMESTAMP", "1000000", ""},
		{firn.TextColumn, time.UnixMicro(7), "STRING", "1970-01-01T00:00:00.000007Z", ""},
		{firn.TextColumn, json.RawMessage("[1]"), "STRING", "[1]", ""},
		{firn.JSONColumn, "[1]", "JSON", "[1]", ""},
		{"", int64(1), "INT(64", "1", ""},
		{"", nil, "STRING", "", ""},
	} {
		names, r := []string{"a"}, &firn.SQLResult{Columns: []firn.Column{{StaticType: c.static, Scale: firn.ShortScale}}, Rows: [][]any{{c.value}}}
		var file bytes.Buffer
		if err := WriteAnswer(&file, names, r); err != nil || c.refusal != "" {
			if c.refusal == "" || !strings.Contains(fmt.Sprint(err), c.refusal) || file.Len() > 0 {
				t.Errorf("%v as %q: %v after %d bytes, want %q", c.value, c.static, err, file.Len(), c.refusal)
			}
			continue
		}
		kind := open(file.Bytes()).Schema().Fields()[0].Type().String()
		if shown := strings.TrimPrefix(rowsOf(file.Bytes())[0], "a="); !strings.HasPrefix(kind, c.kind) || shown != c.shown {
			t.Errorf("%v as %q: %s with %q, want %s with %q", c.value, c.static, kind, shown, c.kind, c.shown)
		}
	}
}
