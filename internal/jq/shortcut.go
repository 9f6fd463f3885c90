package jq

import (
	"slices"

	"github.com/itchyny/gojq"
)

// shortcut computes an expression of the kind that most rules are, without gojq, which takes
// several times as long for them:
//
//	.channel = $event.data.channel | .seen[$event.type] += 1 | .items += [{id: $event.id}]
//
// It never decides that a run fails. Where it meets an error, a limit or a rare case, it
// reports false, and gojq runs the program from the start. It pays at least the steps that
// gojq would, so it succeeds only where gojq does, and with the same result.
type shortcut func(m *machine, input any, values []any) (any, bool)

// partSteps is more than gojq takes for any operator, term or key that has a shortcut.
const partSteps = 200

// shortener makes the shortcut for an expression that has not been rewritten yet.
type shortener struct {
	variables []string
	parts     int
	forks     int  // how many of the parts are if, and, or, or //
	failed    bool // the expression has a part without a shortcut
}

// shorten returns the shortcut for an expression, or nil if it has none.
func shorten(q *gojq.Query, variables []string) shortcut {
	s := shortener{variables: variables}
	run := s.query(q)
	if s.failed {
		return nil
	}
	return func(m *machine, input any, values []any) (any, bool) {
		if len(values) != len(variables) || m.pay(s.parts*partSteps) != nil {
			return nil, false
		}
		return run(m, input, values)
	}
}

func (s *shortener) none() shortcut {
	s.failed = true
	return nil
}

func (s *shortener) query(q *gojq.Query) shortcut {
	s.parts++
	switch {
	case q == nil || len(q.FuncDefs) > 0 || len(q.Patterns) > 0:
		return s.none()
	case q.Term != nil:
		return selected(s.term(q.Term), s.keys(q.Term))
	}
	switch q.Op {
	case gojq.OpPipe:
		return s.pipe(q.Left, q.Right)
	case gojq.OpAssign:
		return updated(s.place(q.Left), s.query(q.Right), func(_ *machine, _, r any) (any, bool) { return r, true })
	case gojq.OpUpdateAdd:
		return updated(s.place(q.Left), s.query(q.Right), (*machine).plus)
	case gojq.OpUpdateSub:
		return updated(s.place(q.Left), s.query(q.Right), (*machine).minus)
	case gojq.OpAnd, gojq.OpOr, gojq.OpAlt:
		s.forks++
	}
	if op := operations[q.Op]; op != nil {
		return combined(s.query(q.Left), s.query(q.Right), op)
	}
	return s.none()
}

// pipe avoids the fault in miscompiled.go. The results of binary programs must not change, so only
// an update or an if may follow a branch here.
func (s *shortener) pipe(left, right *gojq.Query) shortcut {
	before := s.forks
	first := s.query(left)
	next := right
	if next.Op == gojq.OpPipe {
		next = next.Left
	}
	isUpdate := takesPath[operators[next.Op]]
	isIf := next.Term != nil && next.Term.Type == gojq.TermTypeIf
	if s.forks > before && !isUpdate && !isIf {
		return s.none()
	}
	return piped(first, s.query(right))
}

// term returns the shortcut for a term without its keys.
func (s *shortener) term(t *gojq.Term) shortcut {
	switch t.Type {
	case gojq.TermTypeIdentity, gojq.TermTypeIndex:
		return identity
	case gojq.TermTypeNull:
		return fixed(nil)
	case gojq.TermTypeTrue, gojq.TermTypeFalse:
		return fixed(t.Type == gojq.TermTypeTrue)
	case gojq.TermTypeNumber:
		if n, ok := parseNumber(t.Number); ok {
			return fixed(n.value())
		}
	case gojq.TermTypeString:
		if t.Str.Queries == nil {
			return fixed(t.Str.Str)
		}
	case gojq.TermTypeFunc:
		if i := slices.Index(s.variables, t.Func.Name); i >= 0 {
			return func(_ *machine, _ any, values []any) (any, bool) { return values[i], true }
		}
	case gojq.TermTypeQuery:
		return s.query(t.Query)
	case gojq.TermTypeArray:
		if t.Array.Query == nil {
			return fixed([]any{})
		}
		return piped(s.query(t.Array.Query), func(_ *machine, item any, _ []any) (any, bool) { return []any{item}, true })
	case gojq.TermTypeObject:
		return s.object(t.Object)
	case gojq.TermTypeIf:
		return s.branches(t.If)
	}
	return s.none()
}

func (s *shortener) branches(e *gojq.If) shortcut {
	s.forks++
	rest := shortcut(identity)
	if e.Else != nil {
		rest = s.query(e.Else)
	}
	for _, branch := range slices.Backward(e.Elif) {
		rest = chosen(s.query(branch.Cond), s.query(branch.Then), rest)
	}
	return chosen(s.query(e.Cond), s.query(e.Then), rest)
}

func (s *shortener) object(o *gojq.Object) shortcut {
	var names []string
	var members []shortcut
	for _, kv := range o.KeyVals {
		name := kv.Key
		if kv.KeyString != nil && kv.KeyString.Queries == nil {
			name = kv.KeyString.Str
		}
		if name == "" || name[0] == '$' {
			return s.none()
		}
		names, members = append(names, name), append(members, s.query(kv.Val))
	}
	return func(m *machine, input any, values []any) (_ any, ok bool) {
		object := make(map[string]any, len(names))
		for i, name := range names {
			if object[name], ok = members[i](m, input, values); !ok {
				return nil, false
			}
		}
		return object, true
	}
}

// place returns the keys of the left side of an update.
func (s *shortener) place(q *gojq.Query) []shortcut {
	if q.Term == nil || len(q.FuncDefs) > 0 || q.Term.Type != gojq.TermTypeIndex {
		s.none()
		return nil
	}
	return s.keys(q.Term)
}

// keys returns the shortcuts for the keys of a term: "a" and $k in .a[$k].
func (s *shortener) keys(t *gojq.Term) (keys []shortcut) {
	if t.Type == gojq.TermTypeIndex {
		keys = append(keys, s.key(t.Index))
	}
	for _, suffix := range t.SuffixList {
		if suffix.Optional {
			s.none()
		}
		keys = append(keys, s.key(suffix.Index))
	}
	return keys
}

func (s *shortener) key(x *gojq.Index) shortcut {
	s.parts++
	if name, ok := memberName(x); ok {
		return fixed(name)
	}
	if x == nil || x.IsSlice {
		return s.none()
	}
	return s.query(x.Start)
}
