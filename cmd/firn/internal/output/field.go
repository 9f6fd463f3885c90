package output

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// Field is one named value of an answer.
type Field struct {
	name string
	Text string // in tables and text
	json []byte
}

// Value is a field with one form for people and another in JSON.
func Value(name, text string, json []byte) Field { return Field{name, text, json} }

// Text is a string. For people it stays on one line, so that it cannot imitate another field.
func Text(name, v string) Field { return Field{name, escape.Cell(v), jsonline.AppendString(nil, v)} }

func Number[N ~uint64 | ~uint32 | ~int](name string, n N) Field {
	text := fmt.Sprint(n)
	return Field{name, text, []byte(text)}
}
func Bool(name string, v bool) Field {
	text := strconv.FormatBool(v)
	return Field{name, text, []byte(text)}
}
func Time(name string, t time.Time) Field {
	if t.IsZero() {
		return Field{name, "-", []byte("null")}
	}
	text := jsonline.FormatTime(t)
	return Field{name, text, jsonline.AppendString(nil, text)}
}
func JSON(name string, json []byte) Field { return Field{name, string(json), json} }

func TextOrNull(name, v string) Field {
	if v == "" {
		return Field{name, "-", []byte("null")}
	}
	return Text(name, v)
}

// List is a list of texts.
func List[T any](name string, items []T) Field {
	texts, quoted := make([]string, len(items)), make([][]byte, len(items))
	for i, item := range items {
		texts[i] = fmt.Sprint(item)
		quoted[i] = jsonline.AppendString(nil, texts[i])
	}
	return Field{name, escape.Cell(strings.Join(texts, " ")), jsonline.List(quoted)}
}

// Lines is a field that people see as a line for each text, all but the first indented.
func Lines(name string, texts []string, json []byte) Field {
	lines := make([]string, len(texts))
	for i, text := range texts {
		lines[i] = escape.Cell(text)
	}
	return Field{name, strings.Join(lines, "\n  "), json}
}

func ObjectLine(fields []Field) []byte {
	var o jsonline.Object
	for _, f := range fields {
		o.JSON(f.name, f.json)
	}
	return o.Bytes()
}
