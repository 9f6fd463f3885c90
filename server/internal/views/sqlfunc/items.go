package sqlfunc

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"

	"github.com/ncruces/go-sqlite3"
)

// json_each and json_tree round a long number, and have no column with its digits. So they get such a
// number as a string that begins with itemMark, and their columns are read through these functions.
const (
	// Items(json, marks, place) has its long numbers as such strings. If marks is false, it fails for one.
	// With a place, it checks all its values as [Match] does.
	Items = "_firn_items"

	// Item(x) is the value that a column would have had.
	Item = "_firn_item"

	// ItemType(type, atom) is the same for the column type.
	ItemType = "_firn_item_type"
)

const itemMark = "\xff\xfe" // begins no UTF-8

var jsonScalar = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|[-+.\w]+`)

func items(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if args[0].Type() != sqlite3.TEXT {
		ctx.ResultValue(args[0])
		return
	}
	text := args[0].RawText()
	if place := args[2].Int(); place > 0 {
		for _, value := range jsonScalar.FindAll(text, -1) {
			s.matchJSON(ctx, value, place, false, nil)
		}
	}
	switch marked, first := markNumbers(text); {
	case first == "":
		ctx.ResultValue(args[0])
	case args[1].Bool() && json.Valid(text):
		ctx.ResultRawText(marked)
	default:
		s.fail("json_each would round the number %.60s; give it strict JSON as an argument, as in json_each(json(x)), and join it with ON", first)
	}
}

// markNumbers returns JSON with its long numbers marked, and the first of them; "" if there is none.
func markNumbers(text []byte) (marked []byte, first string) {
	isDigit := func(c byte) bool { return '0' <= c && c <= '9' }
	continuesNumber := func(c byte) bool { return isDigit(c) || strings.IndexByte("+-.eE", c) >= 0 }
	copied := 0
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '"':
			for i++; i < len(text) && text[i] != '"'; i++ {
				if text[i] == '\\' {
					i++
				}
			}
		case c == '-' || isDigit(c):
			start := i
			for i+1 < len(text) && continuesNumber(text[i+1]) {
				i++
			}
			if numeral := text[start : i+1]; IsLong(numeral) {
				marked = append(append(marked, text[copied:start]...), `"`+itemMark+string(numeral)+`"`...)
				if copied = i + 1; first == "" {
					first = string(numeral)
				}
			}
		}
	}
	if first == "" {
		return nil, ""
	}
	return append(marked, text[copied:]...), first
}

// markedNumber matches in JSON. A regular expression reads each byte of itemMark as U+FFFD.
var markedNumber = regexp.MustCompile(`"\x{FFFD}{2}[-+.0-9eE]+"`)

// markedNumeral returns the number for which a value stands, if it does.
func markedNumeral(v sqlite3.Value) (numeral []byte, ok bool) {
	if v.Type() != sqlite3.TEXT {
		return nil, false
	}
	numeral, ok = bytes.CutPrefix(v.RawText(), []byte(itemMark))
	return numeral, ok && NeedsParsing(numeral)
}

func item(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	v := args[0]
	if numeral, ok := markedNumeral(v); ok {
		s.resultNumeral(ctx, numeral)
		return
	}
	if v.Type() != sqlite3.TEXT || !bytes.Contains(v.RawText(), []byte(itemMark)) {
		ctx.ResultValue(v)
		return
	}
	ctx.ResultRawText(markedNumber.ReplaceAllFunc(v.RawText(), func(quoted []byte) []byte {
		if numeral, ok := bytes.CutPrefix(quoted[1:len(quoted)-1], []byte(itemMark)); ok {
			return numeral
		}
		return quoted
	}))
	ctx.ResultSubtype(v.Subtype())
}

func itemType(_ *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	switch numeral, ok := markedNumeral(args[1]); {
	case !ok:
		ctx.ResultValue(args[0])
	case bytes.ContainsAny(numeral, ".eE"):
		ctx.ResultText("real")
	default:
		ctx.ResultText("integer")
	}
}
