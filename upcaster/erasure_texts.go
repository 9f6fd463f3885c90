package upcaster

import (
	"bytes"
	"iter"
	"regexp"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

// eventText is a string, a number or a key somewhere in an event.
type eventText struct {
	text  string
	part  string   // "" for JSON data; otherwise such as "metadata " or "correlation id"
	keys  []string // that lead to it, with * for an item of a list; valid until the next one is yielded
	isKey bool     // of the object at keys
}

const (
	partTag     = "tag "
	keySuffix   = " (key)"
	pathKeysMax = 12 // a finding about a deeper place names the one around it
)

// textsOf yields the texts of an event that its writer has chosen, except for its type.
func textsOf(e *firn.Event) iter.Seq[eventText] {
	return func(yield func(eventText) bool) {
		if !walkTexts(e.Data, "", "data", yield) || !walkTexts(e.Metadata, "metadata ", "metadata", yield) {
			return
		}
		rest := []eventText{
			{text: e.CorrelationID, part: "correlation id"},
			{text: e.CausationID, part: "causation id"},
			{text: strings.TrimPrefix(e.Stream, firn.Category(e.Stream)+"-"), part: "stream name"},
		}
		for _, tag := range e.Tags {
			key, value, found := strings.Cut(tag, ":")
			if !found {
				key, value = "*", tag
			}
			rest = append(rest, eventText{text: value, part: partTag, keys: []string{key}})
		}
		slices.Values(rest)(yield)
	}
}

// walkTexts yields the texts inside a JSON object or array as those of a part, and anything else as
// one text of whole. It reads tokens, and so also sees both values of a repeated key.
func walkTexts(doc []byte, part, whole string, yield func(eventText) bool) bool {
	if len(doc) == 0 {
		return true
	}
	parsed, err := rawjson.Parse(doc, len(doc))
	if err != nil {
		return yield(eventText{text: string(doc), part: whole})
	}
	w := textWalk{rest: parsed.Bytes(), part: part, yield: yield}
	if kind := parsed.Kind(); kind != rawjson.Object && kind != rawjson.Array {
		w.part = whole
	}
	return w.value(make([]string, 0, pathKeysMax))
}

type textWalk struct {
	rest  []byte // of valid, compact JSON
	part  string
	yield func(eventText) bool
}

func (w *textWalk) value(keys []string) bool {
	opening := w.rest[0]
	if opening != '{' && opening != '[' {
		text, ok := w.scalar()
		return !ok || w.yield(eventText{text: text, part: w.part, keys: keys})
	}
	for w.rest = w.rest[1:]; w.rest[0] != '}' && w.rest[0] != ']'; w.rest = bytes.TrimPrefix(w.rest, []byte(",")) {
		key := "*"
		if opening == '{' {
			key, _ = w.scalar()
			w.rest = w.rest[len(":"):]
			if !w.yield(eventText{text: key, part: w.part, keys: keys, isKey: true}) {
				return false
			}
		}
		if !w.value(append(keys, key)) {
			return false
		}
	}
	w.rest = w.rest[1:]
	return true
}

// scalar reads a value. ok is false for true, false and null.
func (w *textWalk) scalar() (text string, ok bool) {
	raw := w.rest[:rawjson.ValueEnd(w.rest, 0)]
	w.rest = w.rest[len(raw):]
	v, _ := rawjson.Parse(raw, len(raw)) // it is valid
	if v.Kind() == rawjson.String {
		return v.Text(), true
	}
	return string(raw), v.Kind() == rawjson.Number
}

// placedText is a text with enough of its place to compare two states of an event.
type placedText struct {
	part, field, text string
	depth             int
}

func (t *eventText) placed() placedText { return placedText{t.part, t.field(), t.text, len(t.keys)} }

// removedTexts yields the strings and numbers that an event has lost.
func removedTexts(before, after *firn.Event) iter.Seq[eventText] {
	return func(yield func(eventText) bool) {
		left := map[placedText]int{}
		for t := range textsOf(after) {
			if !t.isKey {
				left[t.placed()]++
			}
		}
		for t := range textsOf(before) {
			if t.isKey {
				continue
			}
			at := t.placed()
			left[at]--
			if left[at] < 0 && !yield(t) {
				return
			}
		}
	}
}

// field returns the name of the innermost field around the text, in lower case.
func (t *eventText) field() string {
	for _, key := range slices.Backward(t.keys) {
		if key != "*" {
			return strings.ToLower(key)
		}
	}
	return ""
}

// fieldName matches the keys that a programmer is likely to have chosen. Others, such as a mail
// address or a phone number, may be personal data even if no rule has replaced them.
var fieldName = regexp.MustCompile(`^[$@]?[\pL_][\pL_-]{0,39}\d{0,2}$`)

// path returns the place for a finding, with a * for each key that is or may be a value.
func (t *eventText) path(isValue func(key string) bool) string {
	return t.pathWith(func(_ int, key string) bool { return !fieldName.MatchString(key) || isValue(key) })
}

// isAt reports whether a finding's path can mean the place of the text.
func (t *eventText) isAt(path string) bool {
	keys := strings.Split(strings.TrimPrefix(strings.TrimPrefix(path, t.part), "/"), "/")
	return path == t.pathWith(func(i int, _ string) bool { return i < len(keys) && keys[i] == "*" })
}

func (t *eventText) pathWith(hidden func(i int, key string) bool) string {
	path := t.part
	for i, key := range t.keys[:min(len(t.keys), pathKeysMax)] {
		if hidden(i, key) {
			key = "*"
		}
		if t.part != partTag {
			path += "/"
		}
		path += key
	}
	if t.isKey {
		path += "/*" + keySuffix
	}
	return path
}
