package jsonapi

import (
	"encoding/json"
	"math"
	"testing"
	"time"

	"github.com/firndb/firn"
)

func TestSQLValues(t *testing.T) {
	for want, value := range map[string]any{
		`null`:                          nil,
		`true`:                          true,
		`9007199254740993`:              int64(1<<53 + 1),
		`100.10`:                        json.Number("100.10"),
		`2.0`:                           2.0,
		`0.1`:                           0.1,
		`1e+300`:                        1e300,
		`"-Infinity"`:                   math.Inf(-1),
		`"a\n\""`:                       "a\n\"",
		`"AP8="`:                        []byte{0, 255},
		`"2011-06-01T00:00:00.000000Z"`: time.Date(2011, 6, 1, 2, 0, 0, 0, time.FixedZone("", 7200)),
		`{"a":[1.50]}`:                  json.RawMessage("{\n \"a\": [1.50]}"),
		`"{no"`:                         json.RawMessage("{no"),
	} {
		if got := AppendSQLValue([]byte("."), value); string(got) != "."+want {
			t.Errorf("%#v is %s, want %s", value, got[1:], want)
		}
	}
}

func TestSQLResult(t *testing.T) {
	got := AppendSQLResult(nil, &firn.SQLResult{
		Columns:  []firn.Column{{Name: "n", Type: firn.IntegerColumn}, {Name: "x"}},
		Rows:     [][]any{{int64(1), "a"}, {nil, 0.5}},
		Position: 7,
		Views:    []firn.ViewUsed{{Name: "a", Version: 1}, {Name: "b", Version: 2, Failed: 3}},
	})
	want := `{"columns":["n","x"],"types":["integer",null],"rows":[[1,"a"],[null,0.5]],"position":7,` +
		`"views":{"a":{"version":1,"failed":0},"b":{"version":2,"failed":3}}}`
	if string(got) != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
