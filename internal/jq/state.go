package jq

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"slices"
)

// State is a value that programs replace one after another, as the rules of a fold do. Shortcuts
// change it in place (edit.go), and it keeps the size of each field. So the cost of a run depends on
// what it changes. The zero State is null. Only one goroutine may use it.
type State struct {
	// An object that is within the limits, and has at most fieldsMax fields, is split into them.
	isSplit bool
	rounded bool         // see Rounded
	inexact bool         // see Inexact
	fields  []stateField // sorted by name
	size    extent       // of the fields, with their names

	// value is the state unless it is split. Otherwise it is nil, or what asMap has returned in
	// this run since the last edit.
	value any

	approximations approximations // only in a view with a real column
}

// fieldsMax bounds the cost of inserting a field.
const fieldsMax = 256

type stateField struct {
	prefix               uint64 // of name; see prefixOf
	name                 string
	value                any
	parts, bytes, digits int32 // the extent of value

	owned     bool      // nothing else refers to this map, or appends to this array
	unsettled bool      // it may have numbers that this run has computed
	seen      bool      // Changed has returned this value
	list      *listText // may be nil
}

func (f *stateField) extent() extent { return extent{int(f.parts), int(f.bytes), int(f.digits)} }

// listText is the JSON of an array's first items, so that each item is encoded only once.
type listText struct {
	text  []byte // without the closing bracket
	items int
}

// DecodeState is like [Decode], for JSON or what [State.Encode] has returned.
func DecodeState(text []byte) (State, error) {
	s, r := State{}, NewRecord()
	defer r.Release()
	if i := bytes.Index(text, []byte(recordStart)); i >= 0 {
		text, s.approximations = text[:i], bytes.Clone(text[i:])
	}
	t, ok := r.parse(text, whole)
	if !ok || !t.isObject() || len(t.spans) > fieldsMax {
		v, err := Decode(text)
		s.Set(v)
		return s, err
	}
	s.isSplit, s.fields = true, make([]stateField, 0, len(t.spans))
	for i := range t.spans {
		f, _ := ensureField(&s, t.name(i))
		s.putDecoded(f, t.decode(i, whole))
	}
	return s, nil
}

// Run replaces the state with the result of [Program.Run] for it. After an error it is unchanged.
func (s *State) Run(ctx context.Context, p *Program, values ...any) error {
	input := s.value
	if s.isSplit {
		input = s
	}
	if len(s.approximations) > 0 {
		p = p.forApproximations()
	}
	_, rounded, err := p.onMachine(ctx, func(m *machine) (any, error) { return nil, s.runOn(ctx, m, input, values) })
	s.rounded = s.rounded || rounded
	if s.isSplit {
		s.value = nil
	}
	return err
}

func (s *State) runOn(ctx context.Context, m *machine, input any, values []any) error {
	m.stored = s.approximations
	defer func() { m.stored = nil }()
	result, err := m.run(ctx, input, values, (*machine).settled)
	if err != nil {
		return err
	}
	if _, edited := result.(*State); !edited {
		s.Set(result)
	}
	if m.measurements.some && m.anyInexact() {
		m.recordApproximations(s)
	}
	return nil
}

// Rounded reports whether a run on this state has rounded, as [WithRounding] describes. Only
// SetRounded clears the mark, and Encode does not write it.
func (s *State) Rounded() bool { return s.rounded }

// Inexact reports whether a run on this state has put an approximation into a measurement.
func (s *State) Inexact() bool { return s.inexact }

// SetRounded sets or clears the mark that Rounded reports.
func (s *State) SetRounded(rounded bool) { s.rounded = rounded }

// Set replaces the state with a value that Decode or Run has returned.
func (s *State) Set(v any) {
	object, ok := v.(map[string]any)
	if !ok || len(object) > fieldsMax {
		*s = State{value: v, rounded: s.rounded}
		return
	}
	s.isSplit, s.value = true, nil
	for i := len(s.fields) - 1; i >= 0; i-- {
		if _, stays := object[s.fields[i].name]; !stays {
			s.remove(i)
		}
	}
	s.fields = slices.Grow(s.fields, len(object)-len(s.fields))
	for name, value := range object {
		f, existed := ensureField(s, name)
		if existed && Same(f.value, value) {
			f.owned, f.unsettled = false, false
			continue
		}
		var e extent
		if e.measure(value, 1) != nil { // settle can make a value too large for the next run
			*s = State{value: v, rounded: s.rounded}
			return
		}
		s.put(f, value, e)
	}
}

// Value returns the state. Later runs do not change what it returns.
func (s *State) Value() any {
	if !s.isSplit {
		return s.value
	}
	for i := range s.fields {
		if isMap(s.fields[i].value) {
			s.fields[i].owned = false
		}
	}
	return s.newMap()
}

// ValueIn is like Value, but only for a variable of a program. It may fill an empty record and
// return that, which is faster.
func (s *State) ValueIn(r *Record) any {
	if !s.isSplit {
		return s.value
	}
	for i := range s.fields {
		f := &s.fields[i]
		f.owned = f.owned && !isMap(f.value)
		r.Add(f.name, f.value)
	}
	return r
}

// Check is like the function [Check]. A run can compute a number that is too long for the next one.
func (s *State) Check() error {
	if s.isSplit {
		return nil
	}
	return Check(s.value)
}

// IsNull reports whether the state is null.
func (s *State) IsNull() bool { return !s.isSplit && s.value == nil }

// IsObject reports whether the state is an object.
func (s *State) IsObject() bool { return s.isSplit || isMap(s.value) }

// Size estimates the bytes of the state as JSON.
func (s *State) Size() int {
	e := s.size
	if !s.isSplit {
		_ = e.measure(s.value, 0) // what exceeds a limit is counted up to it
	}
	const partBytes = 8 // punctuation, or digits
	return e.bytes + e.digits + partBytes*e.parts + len(s.approximations)
}

// Encode is like the function [Encode]. If a view with a real column has computed the state, only
// [DecodeState] can read the result.
func (s *State) Encode() []byte {
	if !s.isSplit {
		return Encode(s.value)
	}
	text := append(make([]byte, 0, s.Size()+len("{}")), '{')
	for i := range s.fields {
		if i > 0 {
			text = append(text, ',')
		}
		f := &s.fields[i]
		text = append(appendString(text, f.name), ':')
		if f.list != nil {
			text = append(text, f.listJSON()...)
		} else {
			text = appendValue(text, f.value)
		}
	}
	return append(append(text, '}'), s.approximations...)
}

// Field returns a field of the state; an array or an object as json.RawMessage.
func (s *State) Field(name string) any {
	v, _, _ := fieldOf(s.value, name)
	if s.isSplit {
		v, _ = s.field(name)
	}
	return scalarOrJSON(v)
}

// Changed is like Field, but may report false instead if the field is as it was at the last call.
// A json.RawMessage is valid until the state changes.
func (s *State) Changed(name string) (any, bool) {
	if !s.isSplit {
		return s.Field(name), true
	}
	i, exists := findField(s, name)
	if !exists || s.fields[i].seen {
		return nil, !exists
	}
	f := &s.fields[i]
	f.seen = true
	if _, isList := f.value.([]any); isList && f.owned {
		return f.listJSON(), true
	}
	return scalarOrJSON(f.value), true
}

func scalarOrJSON(v any) any {
	switch v.(type) {
	case []any, map[string]any:
		return json.RawMessage(Encode(v))
	}
	return v
}

func (f *stateField) listJSON() json.RawMessage {
	if f.list == nil {
		f.list = &listText{text: []byte("[")}
	}
	l := f.list
	for _, item := range f.value.([]any)[l.items:] {
		if l.items > 0 {
			l.text = append(l.text, ',')
		}
		l.text = appendValue(l.text, item)
		l.items++
	}
	return append(l.text, ']')
}

// TryMerge replaces the state with that of [MergePatch]. It reports false, and does nothing, unless
// the state and the patch are objects that are well within the limits.
func (s *State) TryMerge(patch []byte) bool {
	r := NewRecord()
	defer r.Release()
	t, ok := r.parse(patch, whole)
	if !ok || !t.isObject() || !s.isSplit {
		return false
	}
	if len(s.fields)+len(t.spans) > fieldsMax || !s.size.plus(extent{parts: len(patch), bytes: len(patch)}).fits() {
		return false
	}
	for i := range t.spans {
		name := t.name(i)
		if t.find(string(name)) != i {
			continue
		}
		if v := t.decode(i, whole); v != nil {
			f, _ := ensureField(s, name)
			s.putDecoded(f, MergePatch(f.value, v))
		} else if at, exists := findField(s, name); exists {
			s.remove(at)
		}
	}
	return true
}

// MergePatch returns v with a JSON Merge Patch (RFC 7396) applied. It changes neither.
func MergePatch(v, patch any) any {
	from, ok := patch.(map[string]any)
	if !ok {
		return patch
	}
	to, _ := v.(map[string]any)
	to = cloneObject(to)
	for name, value := range from {
		if value == nil {
			delete(to, name)
		} else {
			to[name] = MergePatch(to[name], value)
		}
	}
	return to
}

// cloneObject returns an empty object for nil.
func cloneObject(object map[string]any) map[string]any {
	if object == nil {
		return map[string]any{}
	}
	return maps.Clone(object)
}

func (s *State) field(name string) (any, bool) {
	if i, exists := findField(s, name); exists {
		return s.fields[i].value, true
	}
	return nil, false
}

func (s *State) asMap() map[string]any {
	if s.value == nil {
		s.value = s.newMap()
	}
	return s.value.(map[string]any)
}

func (s *State) newMap() map[string]any {
	object := make(map[string]any, len(s.fields))
	for i := range s.fields {
		object[s.fields[i].name] = s.fields[i].value
	}
	return object
}

const prefixBytes = 8

// prefixOf returns the first bytes of a name as a number that sorts as they do. With it, a search
// rarely reads a name, which would miss the CPU's cache.
func prefixOf[T string | []byte](name T) (prefix uint64) {
	n := min(len(name), prefixBytes)
	for i := range n {
		prefix = prefix<<8 | uint64(name[i])
	}
	return prefix << (8 * uint(prefixBytes-n))
}

// scanFields is how many fields are faster to scan than to bisect, because the CPU loads them at once.
const scanFields = 16

// findField returns where a field is, or would be inserted.
func findField[T string | []byte](s *State, name T) (int, bool) {
	prefix, low, high := prefixOf(name), 0, len(s.fields)
	for low < high {
		i := int(uint(low+high) / 2)
		if high-low <= scanFields {
			for low < high-1 && s.fields[low].prefix < prefix {
				low++
			}
			i = low
		}
		f := &s.fields[i]
		isBefore := f.prefix < prefix
		if f.prefix == prefix {
			isAllPrefix := len(name) <= prefixBytes && len(name) == len(f.name)
			if isAllPrefix || f.name == string(name) {
				return i, true
			}
			isBefore = f.name < string(name)
		}
		if isBefore {
			low = i + 1
		} else {
			high = i
		}
	}
	return low, false
}

// ensureField returns a field, which is null if it is new. It is valid until one is added or removed.
func ensureField[T string | []byte](s *State, name T) (_ *stateField, existed bool) {
	i, existed := findField(s, name)
	if !existed {
		s.fields = slices.Insert(s.fields, i, stateField{prefix: prefixOf(name), name: string(name), parts: 1})
		s.size = s.size.plus(extent{parts: 1, bytes: len(name)})
	}
	return &s.fields[i], existed
}

func (s *State) remove(i int) {
	f := &s.fields[i]
	s.size = s.size.minus(f.extent()).minus(extent{bytes: len(f.name)})
	s.fields = slices.Delete(s.fields, i, i+1)
}

func (s *State) put(f *stateField, v any, size extent) {
	s.grow(f, size.minus(f.extent()))
	f.value, f.owned, f.unsettled, f.list = v, false, false, nil
}

// putDecoded is put for a value that is known to be within the limits.
func (s *State) putDecoded(f *stateField, v any) { s.put(f, v, extentOf(v)) }

// grow notes that a field has changed, and by how much.
func (s *State) grow(f *stateField, by extent) {
	e := f.extent().plus(by)
	f.parts, f.bytes, f.digits, f.seen = int32(e.parts), int32(e.bytes), int32(e.digits), false
	s.size = s.size.plus(by)
}
