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

	title string    // replaces the name on a terminal
	time  time.Time // the value, if it is a time

	separator string // between the items, if it is a list
}

// Value is a field with one form for people and another in JSON.
func Value(name, text string, json []byte) Field { return Field{name: name, Text: text, json: json} }

// Text is a string. For people it stays on one line, so that it cannot imitate another field.
func Text(name, v string) Field { return Value(name, escape.Cell(v), jsonline.AppendString(nil, v)) }

func Number[N ~uint64 | ~uint32 | ~int](name string, n N) Field {
	text := fmt.Sprint(n)
	return Value(name, text, []byte(text))
}
func Bool(name string, v bool) Field {
	text := strconv.FormatBool(v)
	return Value(name, text, []byte(text))
}
func Time(name string, t time.Time) Field {
	if t.IsZero() {
		return Value(name, "-", []byte("null"))
	}
	text := jsonline.FormatTime(t)
	return Field{name: name, Text: text, json: jsonline.AppendString(nil, text), time: t}
}
func JSON(name string, json []byte) Field { return Value(name, string(json), json) }

func TextOrNull(name, v string) Field {
	if v == "" {
		return Value(name, "-", []byte("null"))
	}
	return Text(name, v)
}

// Unknown is shown for a number that could not be determined.
func Unknown(name string) Field { return Value(name, "?", []byte("null")) }

// Estimate is a count that may not be exact. An estimate of 0 says nothing.
func Estimate(name string, n uint64, exact bool) Field {
	f := Number(name, n)
	if exact {
		return f
	}
	if n == 0 {
		return Unknown(name)
	}
	f.Text = "~" + f.Text
	return f
}

// Replace puts others in the place of the fields with the same names.
func Replace(fields []Field, others ...Field) {
	for i := range fields {
		for _, other := range others {
			if other.name == fields[i].name {
				fields[i] = other
			}
		}
	}
}

// List is a list of texts.
func List[T any](name string, items []T) Field {
	texts, quoted := make([]string, len(items)), make([][]byte, len(items))
	for i, item := range items {
		texts[i] = fmt.Sprint(item)
		quoted[i] = jsonline.AppendString(nil, texts[i])
	}
	return Value(name, escape.Cell(strings.Join(texts, " ")), jsonline.List(quoted)).SeparatedBy(" ")
}

// Lines is a field that people see as a line for each text, all but the first indented.
func Lines(name string, texts []string, json []byte) Field {
	lines := make([]string, len(texts))
	for i, text := range texts {
		lines[i] = escape.Cell(text)
	}
	return Value(name, strings.Join(lines, "\n  "), json)
}

func ObjectLine(fields []Field) []byte {
	var o jsonline.Object
	for _, f := range fields {
		o.JSON(f.name, f.json)
	}
	return o.Bytes()
}
