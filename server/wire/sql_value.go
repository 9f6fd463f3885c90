package wire

import (
	"encoding/json"
	"math"
	"strconv"
	"time"

	"github.com/vmihailenco/msgpack/v5/msgpcode"

	"github.com/firndb/firn"
)

// The tags of the SQL values for which the protocol has no type of its own.
const (
	tagReal    = 1 // [1, str]: the shortest digits that give the same 64 bits
	tagTime    = 2 // [2, time]
	tagDecimal = 3 // [3, str]
	tagJSON    = 4 // [4, str]
)

// sqlValue is an argument of a query or a value of a row: nil, bool, int, str, bin, or
// [tag, value]. The types of [firn.SQLResult] are read as they were written.
func (c *codec) sqlValue(v *any) {
	switch {
	case !c.next():
	case c.reading:
		*v = c.in.sqlValue()
	default:
		c.out = appendSQLValue(c.out, *v)
	}
}

func appendSQLValue(dst []byte, v any) []byte {
	tagged := func(tag uint64) []byte { return appendUint(appendArray(dst, 2), tag) }
	switch v := v.(type) {
	case nil:
		return append(dst, msgpcode.Nil)
	case bool:
		return appendBool(dst, v)
	case int64:
		return appendInt(dst, v)
	case string:
		return appendString(dst, v)
	case []byte:
		return appendBin(dst, v)
	case float64:
		return appendString(tagged(tagReal), strconv.FormatFloat(v, 'g', -1, 64))
	case time.Time:
		return appendTime(tagged(tagTime), v)
	case json.Number:
		return appendString(tagged(tagDecimal), string(v))
	case json.RawMessage:
		return appendString(tagged(tagJSON), string(v))
	}
	plain, _ := firn.SQLValue(v) // SQLQuery.Check refuses the arguments at which it fails
	return appendSQLValue(dst, plain)
}

func (r *reader) sqlValue() any {
	switch code := r.code(); {
	case r.isNil():
		return nil
	case code == msgpcode.True, code == msgpcode.False:
		return r.bool()
	case msgpcode.IsString(code):
		return r.string()
	case msgpcode.IsBin(code):
		return r.bin()
	case !isArray(code):
		return r.int()
	}
	defer r.end(r.begin(2))
	switch r.uint() {
	case tagReal:
		if f, err := strconv.ParseFloat(r.string(), 64); err == nil && !math.IsNaN(f) {
			return f
		}
	case tagTime:
		return r.time()
	case tagDecimal:
		return json.Number(r.string())
	case tagJSON:
		return json.RawMessage(r.string())
	}
	r.fail("values of SQL")
	return nil
}

// SQLRowBytes returns at least how many bytes a row of an answer takes in a frame.
func SQLRowBytes(row []any) int {
	const (
		around = 7  // a tag and a length
		number = 28 // the longest real
	)
	n := around
	for _, v := range row {
		switch v := v.(type) {
		case string:
			n += around + len(v)
		case []byte:
			n += around + len(v)
		case json.Number:
			n += around + len(v)
		case json.RawMessage:
			n += around + len(v)
		default:
			n += number
		}
	}
	return n
}
