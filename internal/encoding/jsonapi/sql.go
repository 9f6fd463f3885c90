package jsonapi

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// SQLRequest is the body of POST /v1/sql.
type SQLRequest struct {
	SQL string `json:"sql"` // One SELECT, of at most 64 KiB
	// An array of values for `?` placeholders, or an object for `:name` placeholders. A value that is itself an array or an
	// object is passed as JSON text
	Args json.RawMessage `json:"args,omitzero"`
	// A position, or a timestamp such as `2026-03-01`. The default is now
	At      json.RawMessage `json:"at,omitzero" openapi:"type: [integer, string]"`
	WaitFor firn.Position   `json:"wait_for,omitzero"` // Run the query on this node once its views have reached this position
	// Run the query on this node without contacting the leader. The result may be stale
	Local           bool `json:"local,omitzero"`
	AllowIncomplete bool `json:"allow_incomplete,omitzero"` // Answer with a warning although an event is missing from a view
	FailOnWarning   bool `json:"fail_on_warning,omitzero"`  // Fail the query if the result would have a warning

	Strict bool `json:"strict,omitzero" openapi:"-"` // For Firn 0.6: its Python client sends it with each watch. It is ignored.
}

// SQLResult is for reading what [AppendSQLResult] has written.
type SQLResult struct {
	Columns []string `json:"columns"`
	// Each column's type: `text`, `integer`, `real`, `decimal`, `boolean`, `time`, `json` or `blob`, or null if its values have
	// no common type
	Types []firn.ColumnType `json:"types" openapi:"type: array, items: {type: [string, 'null']}"`
	// Integers and decimals are numbers with all their digits. Times are RFC 3339 strings, blobs are base64, and an infinite
	// real is `"Infinity"` or `"-Infinity"`
	Rows     [][]json.RawMessage `json:"rows"`
	Position firn.Position       `json:"position"` // The position at which all tables were read
	Views    map[string]ViewUsed `json:"views"`    // The views that were read, by name
	// Each column's type if it can be inferred from the statement alone, or null. Omitted if all are null
	StaticTypes []firn.ColumnType `json:"static_types,omitzero" openapi:"type: array, items: {type: [string, 'null']}"`
	Warnings    []firn.SQLWarning `json:"warnings,omitzero"` // Omitted if there are none
	// How long the query took on the node, including waiting. Omitted in the results of a watch
	ElapsedMS float64 `json:"elapsed_ms,omitzero"`
	// The row and column, counted from 0, of each `null` in `rows` that is the JSON value and not SQL NULL. Omitted if there are none
	JSONNulls [][]int `json:"json_nulls,omitzero"`
	// The time of the event at `position`
	CheckpointTime time.Time `json:"checkpoint_time,omitzero"`
}

// ViewUsed is a view from which a query was answered.
//
// `partial` and `keyless` are omitted if they are 0.
type ViewUsed struct {
	Version uint64 `json:"version"`
	Failed  uint64 `json:"failed"`           // Rows that are missing because they have failed
	Partial uint64 `json:"partial,omitzero"` // Rows that lack the beginning of a stream
	Keyless uint64 `json:"keyless,omitzero"` // Events that have a rule but no key, and so are in no row
}

// AppendSQLResult appends the answer to a query as an object, on one line.
func AppendSQLResult(dst []byte, r *firn.SQLResult) []byte {
	dst = appendList(append(dst, `{"columns":`...), r.Columns, func(dst []byte, c firn.Column) []byte {
		return jsonline.AppendString(dst, c.Name)
	})
	dst = appendList(append(dst, `,"types":`...), r.Columns, func(dst []byte, c firn.Column) []byte {
		return appendType(dst, c.Type)
	})
	dst = appendList(append(dst, `,"rows":`...), r.Rows, appendRow)
	dst = fmt.Appendf(dst, `,"position":%d,"views":{`, uint64(r.Position))
	for i, v := range r.Views {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = appendViewUsed(dst, v)
	}
	dst = append(dst, '}')
	if slices.ContainsFunc(r.Columns, func(c firn.Column) bool { return c.StaticType != "" }) {
		dst = appendList(append(dst, `,"static_types":`...), r.Columns, func(dst []byte, c firn.Column) []byte {
			return appendType(dst, c.StaticType)
		})
	}
	if len(r.Warnings) > 0 {
		dst = appendList(append(dst, `,"warnings":`...), r.Warnings, appendWarning)
	}
	if places := jsonNulls(r.Rows); len(places) > 0 {
		dst = appendList(append(dst, `,"json_nulls":`...), places, func(dst []byte, p [2]int) []byte { return fmt.Appendf(dst, "[%d,%d]", p[0], p[1]) })
	}
	if r.Elapsed > 0 {
		dst = strconv.AppendFloat(append(dst, `,"elapsed_ms":`...), Milliseconds(r.Elapsed), 'f', -1, 64)
	}
	return append(dst, '}')
}

func jsonNulls(rows [][]any) (places [][2]int) {
	for n, row := range rows {
		for i, value := range row {
			if IsJSONNull(value) {
				places = append(places, [2]int{n, i})
			}
		}
	}
	return places
}

// IsJSONNull tells the JSON value null from SQL NULL, which is nil in [firn.SQLResult.Rows].
func IsJSONNull(value any) bool {
	text, _ := value.(json.RawMessage)
	return string(bytes.TrimSpace(text)) == "null"
}

// AppendTimedSQLResult is [AppendSQLResult] with the time of the event at the answer's position, unless it is zero.
func AppendTimedSQLResult(dst []byte, r *firn.SQLResult, at time.Time) []byte {
	dst = AppendSQLResult(dst, r)
	if at.IsZero() {
		return dst
	}
	return fmt.Appendf(dst[:len(dst)-1], `,"checkpoint_time":%q}`, at.UTC().Format(time.RFC3339Nano))
}

// Milliseconds rounds a duration up to whole microseconds.
func Milliseconds(d time.Duration) float64 {
	return float64((d+time.Microsecond-1)/time.Microsecond) / 1000
}

func appendRow(dst []byte, row []any) []byte { return appendList(dst, row, AppendSQLValue) }

func appendType(dst []byte, t firn.ColumnType) []byte {
	if t == "" {
		return append(dst, "null"...)
	}
	return jsonline.AppendString(dst, string(t))
}

func appendViewUsed(dst []byte, v firn.ViewUsed) []byte {
	dst = fmt.Appendf(jsonline.AppendString(dst, v.Name), `:{"version":%d,"failed":%d`, v.Version, v.Failed)
	if v.Partial > 0 {
		dst = fmt.Appendf(dst, `,"partial":%d`, v.Partial)
	}
	if v.Keyless > 0 {
		dst = fmt.Appendf(dst, `,"keyless":%d`, v.Keyless)
	}
	return append(dst, '}')
}

func appendWarning(dst []byte, w firn.SQLWarning) []byte {
	dst = jsonline.AppendString(append(dst, `{"kind":`...), string(w.Kind))
	dst = jsonline.AppendString(append(dst, `,"message":`...), w.Message)
	return append(dst, '}')
}

func appendList[T any](dst []byte, all []T, appendOne func([]byte, T) []byte) []byte {
	dst = append(dst, '[')
	for i, one := range all {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = appendOne(dst, one)
	}
	return append(dst, ']')
}

// AppendSQLValue appends a value of [firn.SQLResult.Rows] as JSON, on one line. Integers and
// decimals keep all their digits. A blob is a string in base64.
func AppendSQLValue(dst []byte, value any) []byte {
	switch v := value.(type) {
	case nil:
		return append(dst, "null"...)
	case bool:
		return strconv.AppendBool(dst, v)
	case int64:
		return strconv.AppendInt(dst, v, 10)
	case float64:
		return appendReal(dst, v)
	case string:
		return jsonline.AppendString(dst, v)
	case time.Time:
		return jsonline.AppendString(dst, jsonline.FormatTime(v))
	case []byte:
		return append(base64.StdEncoding.AppendEncode(append(dst, '"'), v), '"')
	case json.Number:
		return appendJSON(dst, []byte(v))
	case json.RawMessage:
		return appendJSON(dst, v)
	}
	return jsonline.AppendString(dst, fmt.Sprint(value))
}

// appendJSON appends text that should be JSON. If it is not, it becomes a string: a compound
// SELECT can put any value into a column of any type.
func appendJSON(dst, text []byte) []byte {
	if !jsonline.Valid(text) {
		return jsonline.AppendString(dst, string(text))
	}
	return jsonline.Compact(dst, text)
}

// appendReal writes a point or an exponent, so that a real never looks like an integer. JSON has
// no infinite numbers, so these are strings that Python's float and JavaScript's Number read.
func appendReal(dst []byte, f float64) []byte {
	switch size := math.Abs(f); {
	case math.IsNaN(f): // SQLite has NULL for it
		return append(dst, "null"...)
	case math.IsInf(f, 1):
		return append(dst, `"Infinity"`...)
	case math.IsInf(f, -1):
		return append(dst, `"-Infinity"`...)
	case size != 0 && (size < 1e-6 || size >= 1e21):
		return strconv.AppendFloat(dst, f, 'e', -1, 64)
	}
	start := len(dst)
	if dst = strconv.AppendFloat(dst, f, 'f', -1, 64); bytes.IndexByte(dst[start:], '.') < 0 {
		dst = append(dst, ".0"...)
	}
	return dst
}
