package sqlfunc

import (
	"bytes"
	"encoding/json"
	"strconv"

	"github.com/ncruces/go-sqlite3"
)

// SQLite rounds a long number while it reads JSON. The operator -> keeps the digits, so these
// functions take its result and do the rest of the work.
const (
	// JSONValue(x -> path) is x ->> path. It may have a place and spells, as [Match] does.
	JSONValue = "_firn_json_value"

	// JSONText is [JSONValue] for a value that becomes text. Numbers and booleans keep their spelling.
	JSONText = "_firn_json_text"

	// JSONReal is [ToReal] of [JSONValue], in one call.
	JSONReal = "_firn_json_real"

	// JSONExtract is [JSONValue] for json_extract, whose arrays and objects remain JSON.
	JSONExtract = "_firn_json_extract"
)

// ToJSON(x) is x, for SQLite's functions that build JSON. A fraction is JSON with its digits.
const ToJSON = "_firn_to_json"

// Embed(json) is json(json) for what is known to be valid and compact, without parsing it.
const Embed = "_firn_embed"

// Array(json) is its argument, and fails if that is no array.
const Array = "_firn_array"

// JSONOrder is the collation of JSON. Numbers are ordered by their values, all else by its text.
const JSONOrder = "_firn_json"

// JSONSubtype marks the results of SQLite's JSON functions.
const JSONSubtype = 'J'

func jsonValue(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	text := args[0].RawText()
	if len(args) == 1 || !s.matchJSON(ctx, text, args[1].Int(), args[2].Bool(), nil) {
		s.resultJSON(ctx, text)
	}
}

func jsonText(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	switch text := args[0].RawText(); {
	case beginsWithDigit(withoutSign(text)) && bytes.IndexByte(text, '.') >= 0 && !bytes.ContainsAny(text, "eE"):
		whole, fraction, _ := bytes.Cut(text, []byte("."))
		places := max(1, len(bytes.TrimRight(fraction, "0"))) // SQLite writes 9.5 and 20.0
		s.resultText(ctx, append(s.buffer[:0], text[:len(whole)+len(".")+places]...))
	case beginsWithDigit(withoutSign(text)) && IsLong(text), isBoolean(text):
		s.resultText(ctx, append(s.buffer[:0], text...))
	default:
		s.resultJSON(ctx, text)
	}
}

func jsonReal(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	switch text := args[0].RawText(); string(text) {
	case "", "null", "true", "false":
		s.resultJSON(ctx, text)
	default:
		s.resultReal(ctx, bytes.Trim(text, `"`))
	}
}

func toJSON(_ *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if text, ok := fractionText(args[0]); ok {
		ctx.ResultText(text)
		ctx.ResultSubtype(JSONSubtype)
	} else {
		ctx.ResultValue(args[0])
	}
}

func embed(_ *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	ctx.ResultValue(args[0])
	ctx.ResultSubtype(JSONSubtype)
}

func jsonExtract(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	text := args[0].RawText()
	isContainer := len(text) > 0 && (text[0] == '[' || text[0] == '{')
	jsonValue(s, ctx, args)
	if isContainer {
		ctx.ResultSubtype(JSONSubtype)
	}
}

func array(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	ctx.ResultValue(args[0])
	if text := args[0].RawText(); text != nil && !bytes.HasPrefix(bytes.TrimSpace(text), []byte("[")) {
		s.fail("json_array_length needs an array, not %.40s; keep only the rows WHERE json_type(x) = 'array'", text)
	}
}

func isBoolean(json []byte) bool { return string(json) == "true" || string(json) == "false" }

// resultJSON sets the SQL value of JSON that SQLite has written.
func (s *Statement) resultJSON(ctx sqlite3.Context, text []byte) {
	if len(text) == 0 {
		return
	}
	switch text[0] {
	case 'n':
	case 't', 'f':
		ctx.ResultBool(text[0] == 't')
	case '[', '{':
		s.resultText(ctx, append(s.buffer[:0], text...))
	case '"':
		s.resultJSONString(ctx, text)
	default:
		s.resultJSONNumber(ctx, text)
	}
}

func (s *Statement) resultJSONString(ctx sqlite3.Context, text []byte) {
	if bytes.IndexByte(text, '\\') < 0 {
		s.resultText(ctx, append(s.buffer[:0], text[1:len(text)-1]...))
		return
	}
	var unquoted string
	if err := json.Unmarshal(text, &unquoted); err != nil {
		ctx.ResultError(err)
		return
	}
	ctx.ResultText(unquoted)
}

func (s *Statement) resultJSONNumber(ctx sqlite3.Context, text []byte) {
	if bytes.IndexByte(text, '.') < 0 {
		if n, err := strconv.ParseInt(string(text), 10, 64); err == nil {
			ctx.ResultInt64(n)
			return
		}
	}
	if NeedsParsing(text) {
		s.resultNumeral(ctx, text)
		return
	}
	f, _ := strconv.ParseFloat(string(text), 64)
	ctx.ResultFloat(f)
}

// compareJSON is a total order on JSON, since no other value begins with a character between those
// of numbers.
func compareJSON(a, b []byte) int {
	if beginsWithDigit(withoutSign(a)) && beginsWithDigit(withoutSign(b)) {
		return compareNumerals(a, b)
	}
	return bytes.Compare(a, b)
}
