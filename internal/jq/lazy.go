package jq

import (
	"slices"
	"sync"

	"github.com/firndb/firn/internal/encoding/rawjson"
)

// lazyObject is an object that is not a map until one is needed. Making maps would be most of a
// shortcut's work. It is never a part of another value, and gojq never sees it.
type lazyObject interface {
	field(name string) (value any, exists bool) // the value may be lazy too
	asMap() map[string]any
}

// forced returns a value that is not lazy.
func forced(v any) any {
	if lazy, ok := v.(lazyObject); ok {
		return lazy.asMap()
	}
	return v
}

// fieldOf reports ok if v is an object or null.
func fieldOf(v any, name string) (value any, exists, ok bool) {
	switch v := v.(type) {
	case map[string]any:
		value, exists = v[name]
	case lazyObject:
		value, exists = v.field(name)
	default:
		return nil, false, v == nil
	}
	return value, exists, true
}

// Record is an object that can be the value of a variable, and is cheaper to make than a map.
type Record struct {
	fields []namedValue
	texts  []textObject
	built  map[string]any
}

type namedValue struct {
	name  string
	value any
}

var records = sync.Pool{New: func() any { return new(Record) }}

// NewRecord returns an empty record.
func NewRecord() *Record { return records.Get().(*Record) }

// Release ends the use of a record. Results do not refer to it, or to its texts.
func (r *Record) Release() {
	clear(r.fields)
	for i := range r.texts {
		t := &r.texts[i]
		clear(t.values)
		*t = textObject{spans: t.spans[:0], values: t.values[:0]}
	}
	*r = Record{fields: r.fields[:0], texts: r.texts[:0]}
	records.Put(r)
}

// Add adds a field.
func (r *Record) Add(name string, value any) { r.fields = append(r.fields, namedValue{name, value}) }

// AddJSON adds a field of which programs see only what is within reach; nothing if reach is nil.
// An empty text is null. It reports false unless all of the text is JSON that is well within the
// limits. Then [Decode] must decide.
func (r *Record) AddJSON(name string, text []byte, reach *Reach) bool {
	var value any
	if len(text) > 0 {
		t, ok := r.parse(text, reach)
		if !ok || reach == nil {
			return ok
		}
		if value = t; !t.isObject() {
			value = build(t.text, reach)
		}
	}
	if reach != nil {
		r.Add(name, value)
	}
	return true
}

// parse reads a text into memory that the record has used before.
func (r *Record) parse(text []byte, reach *Reach) (*textObject, bool) {
	r.texts = slices.Grow(r.texts, 2)[:len(r.texts)+1]
	t := &r.texts[len(r.texts)-1]
	parsed, spans, err := rawjson.ParseFields(text, SmallBytes, t.spans)
	t.text, t.spans, t.reach = parsed.Bytes(), spans, reach
	return t, err == nil && surelyFits(text)
}

// Value returns the record as an ordinary value.
func (r *Record) Value() any { return r.asMap() }

func (r *Record) field(name string) (any, bool) {
	for _, f := range slices.Backward(r.fields) {
		if f.name == name {
			return f.value, true
		}
	}
	return nil, false
}

func (r *Record) asMap() map[string]any {
	if r.built == nil {
		r.built = make(map[string]any, len(r.fields))
		for _, f := range r.fields {
			r.built[f.name] = forced(f.value)
		}
	}
	return r.built
}

// textObject is an object as valid, compact JSON. Of fields with equal names, the last counts.
type textObject struct {
	text  []byte
	spans []rawjson.Span
	reach *Reach

	// Decoding takes no steps, so it must not be repeated.
	values []any // by span; empty until one is asked for
	built  map[string]any
}

func (t *textObject) isObject() bool { return t.text[0] == '{' }

func (t *textObject) name(i int) []byte {
	span := &t.spans[i]
	if span.Escaped {
		return unquoted(span.Name(t.text))
	}
	quoted := span.Name(t.text)
	return quoted[1 : len(quoted)-1]
}

func (t *textObject) decode(i int, reach *Reach) any {
	span := &t.spans[i]
	text := span.Value(t.text)
	if text[0] == '"' && !span.Escaped {
		return string(text[1 : len(text)-1])
	}
	return build(text, reach)
}

func (t *textObject) value(i int, reach *Reach) any {
	if len(t.values) == 0 {
		t.values = append(t.values, make([]any, len(t.spans))...)
	}
	if t.values[i] == nil {
		t.values[i] = t.decode(i, reach)
	}
	return t.values[i]
}

func (t *textObject) field(name string) (any, bool) {
	if len(t.spans) > fieldsMax {
		value, exists := t.asMap()[name]
		return value, exists
	}
	if i, reach := t.find(name), t.reach.Member(name); i >= 0 && reach != nil {
		return t.value(i, reach), true
	}
	return nil, false
}

func (t *textObject) find(name string) int {
	i := len(t.spans) - 1
	for i >= 0 && string(t.name(i)) != name {
		i--
	}
	return i
}

func (t *textObject) asMap() map[string]any {
	if t.built != nil {
		return t.built
	}
	size := len(t.reach.Members)
	if t.reach.Whole {
		size = len(t.spans)
	}
	t.built = make(map[string]any, size)
	for i := range t.spans {
		name := t.name(i)
		if reach := t.reach.Member(string(name)); reach != nil {
			t.built[string(name)] = t.value(i, reach)
		}
	}
	return t.built
}
