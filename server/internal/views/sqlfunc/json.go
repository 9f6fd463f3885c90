package sqlfunc

import (
	"bytes"
	"encoding/json"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/decimal"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

// SQLite rounds a long number while it reads JSON. The operator -> keeps the digits, so these
// functions take its result and do the rest of the work.
const (
	// JSONValue(x -> path) is x ->> path. It warns of a number that loses digits.
	JSONValue = "_firn_json_value"

	// JSONDigits is [JSONValue] for a value that is compared with text. Such a number becomes text.
	JSONDigits = "_firn_json_digits"

	// JSONText is [JSONDigits] for a value that becomes text. SQLite would add noise to a long fraction.
	JSONText = "_firn_json_text"

	// JSONExtract is [JSONValue] for json_extract, whose arrays and objects remain JSON.
	JSONExtract = "_firn_json_extract"
)

// CheckItems(json, levels, path) is json. It warns if a number loses digits that is at most so many
// levels below the path.
const CheckItems = "_firn_check_items"

// JSONOrder is the collation of JSON. Numbers are ordered by their values, all else by its text.
const JSONOrder = "_firn_json"

// JSONSubtype marks the results of SQLite's JSON functions.
const JSONSubtype = 'J'

// digitsSubtype tells [Compare] that a text from [JSONDigits] was a number.
const digitsSubtype = 'D'

func jsonValue(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	s.resultJSON(ctx, args[0].RawText())
}

func jsonDigits(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if s.resultDigits(ctx, args[0].RawText()) {
		ctx.ResultSubtype(digitsSubtype)
	}
}

// resultDigits is resultJSON, but gives a long number as text.
func (s *Statement) resultDigits(ctx sqlite3.Context, text []byte) (isLong bool) {
	if beginsWithDigit(withoutSign(text)) && LosesDigits(text) {
		s.resultText(ctx, append(s.buffer[:0], text...))
		return true
	}
	s.resultJSON(ctx, text)
	return false
}

func jsonText(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	text := args[0].RawText()
	isPlainFraction := beginsWithReal(text) && !bytes.ContainsAny(text, "eE")
	if !isPlainFraction {
		s.resultDigits(ctx, text)
		return
	}
	whole, fraction, _ := bytes.Cut(text, []byte("."))
	places := max(1, len(bytes.TrimRight(fraction, "0"))) // SQLite writes 9.5 and 20.0
	s.resultText(ctx, append(s.buffer[:0], text[:len(whole)+len(".")+places]...))
}

func jsonExtract(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	text := args[0].RawText()
	isContainer := len(text) > 0 && (text[0] == '[' || text[0] == '{')
	s.resultJSON(ctx, text)
	if isContainer {
		ctx.ResultSubtype(JSONSubtype)
	}
}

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
	f, _ := strconv.ParseFloat(string(text), 64) // out of range it is infinite, as in SQLite
	mayLose := len(text) > decimal.Digits || math.Abs(f) < 1e-300
	if mayLose && !math.IsInf(f, 0) && s.isNew(roundedNumber) && !identifies(f, text) {
		s.warn(roundedNumber, string(text))
	}
	ctx.ResultFloat(f)
}

func checkItems(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	ctx.ResultValue(args[0])
	if args[0].Type() != sqlite3.TEXT || !s.isNew(roundedNumber) {
		return
	}
	rounded := firstRounded(args[0].RawText(), math.MaxInt)
	if rounded == "" { // which saves following the path
		return
	}
	levels, path := args[1].Int(), args[2].Text()
	if part, ok := partAt(args[0].RawText(), path); ok {
		rounded = firstRounded(part, levels)
	}
	if rounded != "" {
		s.warn(roundedNumber, rounded)
	}
}

// firstRounded returns a number in the first levels of JSON that loses digits, or "".
func firstRounded(text []byte, levels int) string {
	isDigit := func(c byte) bool { return '0' <= c && c <= '9' }
	continuesNumber := func(c byte) bool { return isDigit(c) || strings.IndexByte("+-.eE", c) >= 0 }
	for i, depth := 0, 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '"':
			for i++; i < len(text) && text[i] != '"'; i++ {
				if text[i] == '\\' {
					i++
				}
			}
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			depth--
		case depth <= levels && (c == '-' || isDigit(c)):
			start := i
			for i+1 < len(text) && continuesNumber(text[i+1]) {
				i++
			}
			if LosesDigits(text[start : i+1]) {
				return string(text[start : i+1])
			}
		}
	}
	return ""
}

var pathStep = regexp.MustCompile(`^(?:\."([^"\\]*)"|\.([^."\[]+)|\[(\d{1,9})\])`)

// partAt returns the part of JSON that a path of names and indexes selects, or nil if there is none.
// It fails for JSON5 and for other paths.
func partAt(text []byte, path string) (part []byte, ok bool) {
	if path == "$" {
		return text, true
	}
	whole, err := rawjson.Parse(bytes.Clone(text), ValueBytesMax)
	if err != nil || path == "" {
		return nil, false
	}
	value := &whole
	for path = path[1:]; path != ""; {
		step := pathStep.FindStringSubmatch(path)
		if step == nil {
			return nil, false
		}
		path = path[len(step[0]):]
		if index, err := strconv.Atoi(step[3]); err == nil {
			value = value.Item(index)
		} else {
			value = value.Member(rawjson.NewName(step[1] + step[2]))
		}
		if value == nil {
			return nil, true
		}
	}
	return value.Bytes(), true
}

// compareJSON is a total order on JSON, since no other value begins with a character between those
// of numbers.
func compareJSON(a, b []byte) int {
	if beginsWithDigit(withoutSign(a)) && beginsWithDigit(withoutSign(b)) {
		return compareNumerals(a, b)
	}
	return bytes.Compare(a, b)
}
