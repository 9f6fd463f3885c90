package jq

import (
	"encoding/json"
	"slices"
	"unicode/utf8"
)

// An edit is a change that a shortcut makes to a State in place: to a field, to a field of that
// field, or to the end of its array. Anything deeper is copied. Like a shortcut, an edit reports false
// to leave the run to gojq, and the run's edits are then rolled back.

// journal has the edits of one run.
type journal struct {
	replaced  []replacedField
	appended  [][]any // the new ends of arrays
	unsettled bool    // a computed number was stored
}

type replacedField struct {
	object  map[string]any // nil: the state itself
	name    string
	value   any
	existed bool
}

func (j *journal) reset() {
	clear(j.replaced)
	clear(j.appended)
	*j = journal{replaced: j.replaced[:0], appended: j.appended[:0]}
}

// rollBack undoes the edits to a run's input.
func (j *journal) rollBack(input any) {
	if s, ok := input.(*State); ok && len(j.replaced) > 0 {
		before := s.newMap()
		for _, r := range slices.Backward(j.replaced) {
			if r.object == nil {
				r.object = before
			}
			if r.existed {
				r.object[r.name] = r.value
			} else {
				delete(r.object, r.name)
			}
		}
		*s = State{rounded: s.rounded, approximations: s.approximations}
		s.Set(before)
	}
	j.reset()
}

// commit does for an edited state what settled does for other results, but looks only at the edits.
// It reports false to leave that to settled.
func (m *machine) commit(s *State) bool {
	if m.journal.unsettled && !m.exact && m.budget.ctx.Value(roundedKey{}) != nil {
		return false
	}
	size := s.size.plus(extent{parts: 1})
	if !size.fits() || len(s.fields) > fieldsMax || m.budget.pay(size.steps()) != nil {
		return false
	}
	if !m.journal.unsettled {
		return true
	}
	if m.anyInexact() && m.editsAreInexact(s) {
		m.rounded = true
		if report, ok := m.budget.ctx.Value(roundedKey{}).(func(string)); ok {
			m.findStoredInexact(s.newMap(), report)
		}
	}
	// settle cannot fail, because admit has checked the depth.
	for _, r := range m.journal.replaced {
		if v, exists := r.object[r.name]; exists {
			r.object[r.name], _ = settle(v, 0)
		}
	}
	for _, items := range m.journal.appended {
		for i := range items {
			items[i], _ = settle(items[i], 0)
		}
	}
	for i := range s.fields {
		if f := &s.fields[i]; f.unsettled {
			f.value, _ = settle(f.value, 0)
			f.unsettled = false
		}
	}
	return true
}

// admit measures a value that is about to be kept at some depth of the state, or in a variable. gojq
// does not pay for this walk, but paying bounds it.
func (m *machine) admit(s *State, v any, depth int) (size extent, ok bool) {
	ok = size.measure(v, depth) == nil && m.budget.pay(size.steps()) == nil && m.share(s, v)
	return size, ok
}

// share ends the state's ownership of the objects in v. It reports false if settle could change the
// extent of v.
func (m *machine) share(s *State, v any) bool {
	switch value := v.(type) {
	case nil, bool:
	case json.Number:
		m.journal.unsettled = m.journal.unsettled || m.isInexact(v)
	case int, float64:
		m.journal.unsettled = true
	case string:
		return utf8.ValidString(value)
	case []any:
		return !slices.ContainsFunc(value, func(item any) bool { return !m.share(s, item) })
	case map[string]any:
		for i := range s.fields {
			if f := &s.fields[i]; f.owned && Same(v, f.value) {
				f.owned = false
			}
		}
		for name, child := range value {
			if !utf8.ValidString(name) || !m.share(s, child) {
				return false
			}
		}
	default:
		return false
	}
	return true
}

// editField returns a field that is about to change.
func editField[T string | []byte](m *machine, s *State, name T) *stateField {
	f, existed := ensureField(s, name)
	m.journal.replaced = append(m.journal.replaced, replacedField{nil, f.name, f.value, existed})
	s.value = nil
	return f
}

// setField is .[name] = v, or del(.[name]) if v is removed.
func (m *machine) setField(s *State, name string, v any) bool {
	if v == (removed{}) {
		if i, exists := findField(s, name); exists {
			editField(m, s, name)
			s.remove(i)
		}
		return true
	}
	size, ok := m.admit(s, v, 1)
	if !ok || !utf8.ValidString(name) || len(s.fields) > fieldsMax {
		return false
	}
	f := editField(m, s, name)
	s.put(f, v, size)
	f.unsettled = m.journal.unsettled
	return true
}

// setInnerField is like setField for .[outer][name]. The outer field is an object.
func (m *machine) setInnerField(s *State, outer, name string, v any) bool {
	var growth extent
	if v != (removed{}) {
		size, ok := m.admit(s, v, 2)
		if !ok || !utf8.ValidString(name) || m.budget.pay(len(name)/16) != nil {
			return false
		}
		growth = size.plus(extent{bytes: len(name)})
	}
	f := editField(m, s, outer)
	object := f.value.(map[string]any)
	if !f.owned {
		object = cloneObject(object)
		f.value, f.owned, f.unsettled = object, true, m.journal.unsettled
	}
	old, existed := object[name]
	m.journal.replaced = append(m.journal.replaced, replacedField{object, name, old, existed})
	if existed {
		growth = growth.minus(extentOf(old)).minus(extent{bytes: len(name)})
	}
	if v == (removed{}) {
		delete(object, name)
	} else {
		object[name] = v
	}
	s.grow(f, growth)
	return true
}

// addToField is .[name] += r, for a field whose value is old.
func (m *machine) addToField(s *State, name string, old, r any) bool {
	switch more := r.(type) {
	case []any:
		if list, ok := old.([]any); ok {
			size, ok := m.admit(s, r, 1)
			if !ok || m.budget.pay(len(list)+len(more)) != nil {
				return false
			}
			m.appendItems(s, name, more, size.minus(extent{parts: 1}))
			return true
		}
	case map[string]any:
		if object, ok := old.(map[string]any); ok {
			_, ok := m.admit(s, r, 1) // before the first edit, because r may contain the object
			ok = ok && m.budget.pay(len(object)+len(more)) == nil
			for inner, v := range more {
				ok = ok && m.setInnerField(s, name, inner, v)
			}
			return ok
		}
	}
	sum, ok := m.increase(old, r)
	return ok && m.setField(s, name, sum)
}

// appendItems changes no item that others can see, so they may share the array.
func (m *machine) appendItems(s *State, name string, items []any, size extent) {
	if len(items) == 0 {
		return
	}
	f := editField(m, s, name)
	list := f.value.([]any)
	if !f.owned {
		list = slices.Clip(list)
	}
	if moves := len(list)+len(items) > cap(list); moves { // and leaves journal.appended behind
		f.unsettled = m.journal.unsettled
	}
	longer := append(list, items...)
	f.value, f.owned = longer, true
	m.journal.appended = append(m.journal.appended, longer[len(list):])
	s.grow(f, size)
}

// addFields is . + r, or . * r if deep.
func (m *machine) addFields(s *State, r any, deep bool) bool {
	ok := true
	switch r := r.(type) {
	case nil:
		ok = !deep && !m.strict
	case *textObject:
		ok = m.addText(s, r, deep)
	case *Record:
		if deep { // the same name twice must not be merged twice
			return m.addFields(s, r.asMap(), deep)
		}
		for _, f := range r.fields {
			ok = ok && m.addField(s, f.name, forced(f.value), deep)
		}
	case map[string]any:
		for name, v := range r {
			ok = ok && m.addField(s, name, v, deep)
		}
	default:
		return false
	}
	return ok && m.budget.pay(2*len(s.fields)) == nil
}

func (m *machine) addField(s *State, name string, v any, deep bool) bool {
	old, _ := s.field(name)
	if deep && isMap(old) && isMap(v) {
		v = m.merged(old, v, 1)
	}
	if isKept(old, v) {
		return true
	}
	return m.budget.stopped == nil && m.setField(s, name, v)
}

// isKept reports whether a large value replaces itself. A small one is cheaper to store than to
// compare, because the old one is rarely in the CPU's cache.
func isKept(old, v any) bool {
	switch value := v.(type) {
	case string:
		const shortBytes = 64
		return len(value) > shortBytes && old == v
	case []any, map[string]any:
		return Same(old, v)
	}
	return false
}

// addText needs no admit, because what it decodes is new, settled and within the limits.
func (m *machine) addText(s *State, t *textObject, deep bool) bool {
	if len(t.spans) > fieldsMax || m.budget.pay(len(t.text)/2) != nil {
		return false
	}
	if len(s.fields) == 0 {
		s.fields = slices.Grow(s.fields, len(t.spans)+2) // rules tend to add a few
	}
	for i := range t.spans {
		name := t.name(i)
		if deep && t.find(string(name)) != i {
			continue
		}
		v := t.decode(i, whole)
		if !deep || !isMap(v) {
			s.putDecoded(editField(m, s, name), v)
		} else if !m.addField(s, string(name), v, deep) {
			return false
		}
	}
	return true
}

func isMap(v any) bool {
	_, is := v.(map[string]any)
	return is
}
