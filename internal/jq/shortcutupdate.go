package jq

import "github.com/itchyny/gojq"

// assignment is the shortcut for .a[k] = right, another update, or del(.a[k]).
type assignment struct {
	keys     []shortcut
	operator gojq.Operator
	right    shortcut  // for del, it gives removed
	combine  operation // of the old value and that of right; nil for |=
	access   access
}

var assignments = map[gojq.Operator]operation{
	gojq.OpModify:    nil,
	gojq.OpAssign:    func(_ *machine, _, r any) (any, bool) { return r, true },
	gojq.OpUpdateAdd: (*machine).increase,
	gojq.OpUpdateSub: operations[gojq.OpSub],
	gojq.OpUpdateMul: operations[gojq.OpMul],
	gojq.OpUpdateDiv: operations[gojq.OpDiv],
	gojq.OpUpdateMod: operations[gojq.OpMod],
	gojq.OpUpdateAlt: func(_ *machine, l, r any) (any, bool) {
		if truthy(l) {
			return l, true
		}
		return r, true
	},
}

func (s *shortener) assignment(q *gojq.Query, a access) shortcut {
	combine, ok := assignments[q.Op]
	if !ok {
		return s.none()
	}
	return (&assignment{s.place(withoutGuard(q.Left)), q.Op, s.value(q.Right), combine, a}).run
}

// deletion is del(…). gojq finds all places first, so there may be several only if they are simple.
func (s *shortener) deletion(places []*gojq.Query, a access) shortcut {
	run := shortcut(identity)
	for _, q := range places {
		isSimple := isBare(q, gojq.TermTypeIndex) && q.Term.Index.Name != ""
		if len(places) > 1 && !isSimple {
			return s.none()
		}
		run = piped(run, (&assignment{s.place(q), gojq.OpAssign, fixed(removed{}), assignments[gojq.OpAssign], a}).run)
	}
	return run
}

// place returns the keys of the left side of an update.
func (s *shortener) place(q *gojq.Query) []shortcut {
	if q.Term == nil || len(q.FuncDefs) > 0 || q.Term.Type != gojq.TermTypeIndex || len(q.Term.SuffixList) >= walkDepth {
		s.none()
		return nil
	}
	s.edits++
	return s.keys(q.Term)
}

// extension is . + right or . * right, where the input may be edited.
func (s *shortener) extension(q *gojq.Query) shortcut {
	s.edits++
	var right shortcut
	if isBare(q.Right, gojq.TermTypeObject) {
		right = s.entries(q.Right.Term.Object).record
	} else {
		right = s.query(q.Right, readOnly)
	}
	op, deep := operations[q.Op], q.Op == gojq.OpMul
	return combined(identity, right, func(m *machine, l, r any) (any, bool) {
		if state, ok := l.(*State); ok {
			return state, m.addFields(state, r, deep)
		}
		return op(m, forced(l), forced(r))
	})
}

func (a *assignment) run(m *machine, input any, values []any) (_ any, ok bool) {
	var r any
	if a.operator != gojq.OpModify {
		if r, ok = a.right(m, input, values); !ok {
			return nil, false
		}
	}
	path := make([]string, 0, 4)
	for _, key := range a.keys {
		k, ok := key(m, input, values)
		name, isString := k.(string)
		if !ok || !isString || m.budget.pay(len(name)/4) != nil { // del pays for sorting its paths
			return nil, false
		}
		path = append(path, name)
	}
	if s, isState := input.(*State); isState && a.access == mayEdit {
		return s, a.edit(m, s, path, r, values)
	}
	return a.copied(m, forced(input), path, r, values)
}

// copied returns v after the update, and does not change it.
func (a *assignment) copied(m *machine, v any, path []string, r any, values []any) (any, bool) {
	switch {
	case len(path) == 0 && a.operator == gojq.OpModify:
		return a.right(m, v, values)
	case len(path) == 0:
		return a.combine(m, v, r)
	}
	object, isObject := v.(map[string]any)
	if isOther := !isObject && v != nil; isOther || m.budget.pay(len(object)+1) != nil {
		return nil, false
	}
	child, exists := object[path[0]]
	if !exists && r == (removed{}) {
		return v, true
	}
	child, ok := a.copied(m, child, path[1:], r, values)
	if !ok {
		return nil, false
	}
	object = cloneObject(object)
	if child == (removed{}) {
		delete(object, path[0])
	} else {
		object[path[0]] = child
	}
	return object, true
}

// edit is like copied, but changes a state in place.
func (a *assignment) edit(m *machine, s *State, path []string, r any, values []any) bool {
	name, steps := path[0], len(s.fields)+1
	old, exists := s.field(name)
	object, isObject := old.(map[string]any)
	isInner := isObject && len(path) > 1
	if isInner {
		path, steps = path[1:], steps+len(object)+1
		old, exists = object[path[0]]
	}
	switch {
	case m.budget.pay(steps) != nil:
		return false
	case !exists && r == removed{}:
		return true
	case !isInner && len(path) == 1 && a.operator == gojq.OpUpdateAdd:
		return m.addToField(s, name, old, r)
	}
	switch v, ok := a.copied(m, old, path[1:], r, values); {
	case !ok:
		return false
	case isKept(old, v):
		return true
	case isInner:
		return m.setInnerField(s, name, path[0], v)
	default:
		return m.setField(s, name, v)
	}
}
