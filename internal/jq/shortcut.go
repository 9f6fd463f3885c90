package jq

import (
	"fmt"
	"slices"

	"github.com/itchyny/gojq"
)

// shortcut computes an expression of the kind that most rules are, without gojq, which takes
// several times as long for them:
//
//	.channel = $event.data.channel | .seen[$event.type] += 1 | .items += [{id: $event.id}]
//
// Where it meets an error, a limit or a rare case, it reports false, and gojq runs the program
// from the start. It pays at least the steps that gojq would, so it succeeds only where gojq does,
// and with the same result. Its input, its variables and its result may be a [lazyObject].
type shortcut func(m *machine, input any, values []any) (any, bool)

// noValue is what a shortcut returns with false if the expression gives no value, as empty does. A
// caller that does not look for it leaves the run to gojq.
type noValue struct{}

// partSteps is more than gojq takes for any operator, term or key that has a shortcut.
const partSteps = 200

// shortener makes the shortcut for an expression that has not been rewritten yet.
type shortener struct {
	decimal   bool
	exact     bool
	variables []string        // the program's, and then those that "as" has bound
	defs      []*gojq.FuncDef // those at the program's start that are in scope
	defsText  string          // of all those
	inlining  bool            // the last of defs is being shortened
	fragments []fragment

	parts  int
	forks  int  // how many of the parts may branch, as if, and, or and // do
	edits  int  // how many of the parts can change a State in place
	failed bool // the current part has no shortcut
}

// access says what a part of an expression may do with an input that is a State.
type access bool

const (
	readOnly access = false
	mayEdit  access = true // nothing reads the input after this part
)

// shorten returns the shortcut for an expression, or nil if it has none.
func shorten(q *gojq.Query, variables []string, decimal, exact bool) (shortcut, []fragment) {
	if len(q.FuncDefs) > 0 && !decimal { // see pipe
		return nil, nil
	}
	s := shortener{decimal: decimal, exact: exact, variables: variables, defs: q.FuncDefs, parts: 1 + len(q.FuncDefs)}
	s.defsText = fmt.Sprint(q.FuncDefs)
	run := s.operator(q, mayEdit)
	if s.failed {
		return nil, nil
	}
	steps := s.parts * partSteps
	return func(m *machine, input any, values []any) (any, bool) {
		m.budget.steps -= steps
		if len(values) != len(variables) || m.budget.steps < 0 {
			return nil, false
		}
		return run(m, input, values)
	}, s.fragments
}

func (s *shortener) none() shortcut {
	s.failed = true
	return nil
}

// query returns the shortcut for a part of the expression. If it has none, gojq runs that part.
func (s *shortener) query(q *gojq.Query, a access) shortcut {
	s.parts++
	if q == nil || s.failed || s.parts*partSteps > StepsMax {
		return s.none()
	}
	if len(q.FuncDefs) == 0 {
		fragments := len(s.fragments)
		if run := s.operator(q, a); !s.failed {
			return run
		}
		s.failed, s.fragments = false, s.fragments[:fragments]
	}
	return s.fragment(q)
}

// value is like query, for a result that must not be lazy.
func (s *shortener) value(q *gojq.Query) shortcut {
	run := s.query(q, readOnly)
	return func(m *machine, input any, values []any) (any, bool) {
		v, ok := run(m, input, values)
		return forced(v), ok
	}
}

// operator returns the shortcut for a query without its definitions.
func (s *shortener) operator(q *gojq.Query, a access) shortcut {
	switch {
	case q.Term != nil:
		return s.selection(q.Term, a)
	case len(q.Patterns) > 0:
		return s.binding(q, a)
	}
	switch q.Op {
	case gojq.OpPipe:
		return s.pipe(q.Left, q.Right, a)
	case gojq.OpAlt:
		s.forks++
		return alternative(s.query(q.Left, readOnly), s.query(q.Right, readOnly))
	case gojq.OpAnd:
		s.forks++
		return chosen(s.query(q.Left, readOnly), truth(s.query(q.Right, readOnly)), fixed(false))
	case gojq.OpOr:
		s.forks++
		return chosen(s.query(q.Left, readOnly), fixed(true), truth(s.query(q.Right, readOnly)))
	case gojq.OpAdd, gojq.OpMul:
		if a == mayEdit && isBare(q.Left, gojq.TermTypeIdentity) {
			return s.extension(q)
		}
		if s.exact && q.Op == gojq.OpAdd && spellsOut(q.Left, q.Right) {
			return combined(s.value(q.Left), s.value(q.Right), func(m *machine, l, r any) (any, bool) { return m.paidFor(m.spell(l, r)) })
		}
	}
	if op := operations[q.Op]; op != nil {
		return combined(s.value(q.Left), s.value(q.Right), op)
	}
	return s.assignment(q, a)
}

// isBare reports whether a query is only a term of some type, without keys after it.
func isBare(q *gojq.Query, typ gojq.TermType) bool {
	return q.Term != nil && q.Term.Type == typ && len(q.Term.SuffixList)+len(q.FuncDefs) == 0
}

// pipe avoids the fault in miscompiled.go. The results of binary programs must not change, so in
// them only a call or an if may follow a branch.
func (s *shortener) pipe(left, right *gojq.Query, a access) shortcut {
	before := *s
	first := s.query(left, a)
	if len(s.fragments) > len(before.fragments) && s.edits == before.edits && !isGuard(right) {
		return s.none() // it may give several values, as in .[] | select(…)
	}
	next := right
	if next.Op == gojq.OpPipe {
		next = next.Left
	}
	_, becomesCall := operators[next.Op]
	isCall := becomesCall || isBare(next, gojq.TermTypeFunc) && !isVariable(next.Term)
	isSafe := s.decimal || isCall || isBare(next, gojq.TermTypeIf)
	if s.forks > before.forks && !isSafe {
		return s.none()
	}
	return piped(first, s.query(right, a))
}

// binding is left as $name | right.
func (s *shortener) binding(q *gojq.Query, a access) shortcut {
	name, outer := q.Patterns[0].Name, s.variables
	if len(q.Patterns) > 1 || name == "" || slices.Contains(outer, name) {
		return s.none()
	}
	source := s.query(q.Left, readOnly)
	s.variables = append(slices.Clip(outer), name)
	body := s.query(q.Right, a)
	s.variables = outer
	return bound(source, body, a)
}

// selection returns the shortcut for a term with its keys.
func (s *shortener) selection(t *gojq.Term, a access) shortcut {
	if s.isOptionalNumber(t) {
		s.forks++
		return optionalNumber
	}
	keys := s.keys(t)
	if len(keys) == 0 {
		return s.term(t, a)
	}
	return selected(s.term(t, readOnly), keys)
}

// term returns the shortcut for a term without its keys.
func (s *shortener) term(t *gojq.Term, a access) shortcut {
	switch t.Type {
	case gojq.TermTypeIdentity, gojq.TermTypeIndex:
		return identity
	case gojq.TermTypeNull:
		return fixed(nil)
	case gojq.TermTypeTrue, gojq.TermTypeFalse:
		return fixed(t.Type == gojq.TermTypeTrue)
	case gojq.TermTypeNumber:
		if text := t.Number; s.exact && isLongLiteral(text) {
			return func(m *machine, _ any, _ []any) (any, bool) { return m.parse(text), true }
		}
		if n, ok := computedNumber(t.Number); ok {
			return fixed(n)
		}
	case gojq.TermTypeString:
		if t.Str.Queries == nil {
			return fixed(t.Str.Str)
		}
		if s.definition(&gojq.Func{Name: "tostring"}) < 0 { // gojq would call the program's own
			return interpolated(s.items(t.Str.Queries))
		}
	case gojq.TermTypeFunc:
		return s.call(t.Func, a)
	case gojq.TermTypeQuery:
		return s.query(t.Query, a)
	case gojq.TermTypeArray:
		fragments := len(s.fragments)
		items := s.items(commaList(t.Array.Query))
		if len(s.fragments) == fragments || isBare(t.Array.Query, gojq.TermTypeObject) {
			return listed(items) // otherwise an item may well give several values
		}
	case gojq.TermTypeObject:
		return s.object(t.Object)
	case gojq.TermTypeIf:
		return s.branches(t.If, a)
	}
	return s.none()
}

// commaList returns a, b and c for "a, b, c".
func commaList(q *gojq.Query) []*gojq.Query {
	switch {
	case q == nil:
		return nil
	case q.Op == gojq.OpComma && len(q.FuncDefs) == 0:
		return append(commaList(q.Left), q.Right)
	}
	return []*gojq.Query{q}
}

func (s *shortener) items(queries []*gojq.Query) (items []shortcut) {
	for _, q := range queries {
		items = append(items, s.value(q))
	}
	return items
}

func (s *shortener) branches(e *gojq.If, a access) shortcut {
	s.forks++
	rest := shortcut(identity)
	if e.Else != nil {
		rest = s.query(e.Else, a)
	}
	for _, branch := range slices.Backward(e.Elif) {
		rest = chosen(s.query(branch.Cond, readOnly), s.query(branch.Then, a), rest)
	}
	return chosen(s.query(e.Cond, readOnly), s.query(e.Then, a), rest)
}

func (s *shortener) object(o *gojq.Object) shortcut {
	run := s.entries(o).object
	isComputed := func(kv *gojq.ObjectKeyVal) bool {
		return kv.KeyQuery != nil || kv.Val == nil || !isBare(kv.Val, gojq.TermTypeString) || !constant(kv.Val)
	}
	if s.failed || slices.ContainsFunc(o.KeyVals, isComputed) {
		return run
	}
	table, _ := run(nil, nil, nil) // constants need no machine
	return fixed(table)
}

func (s *shortener) entries(o *gojq.Object) (all entries) {
	for _, kv := range o.KeyVals {
		name := kv.Key
		if kv.KeyString != nil && kv.KeyString.Queries == nil {
			name = kv.KeyString.Str
		}
		switch {
		case kv.KeyQuery != nil:
			all = append(all, entry{s.value(kv.KeyQuery), s.value(kv.Val)})
		case name == "" || name[0] == '$':
			s.none()
		case kv.Val == nil:
			s.parts++
			all = append(all, entry{fixed(name), selected(identity, []shortcut{fixed(name)})})
		default:
			all = append(all, entry{fixed(name), s.value(kv.Val)})
		}
	}
	return all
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
	return s.query(x.Start, readOnly)
}
