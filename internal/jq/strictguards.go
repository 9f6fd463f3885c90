package jq

import (
	"fmt"
	"strings"

	"github.com/itchyny/gojq"
)

// A strict program has guards in its expression, which return their input or end the run:
//
//	.balance += $event.data.amount   becomes   .balance += ($event.data.amount | present("$event.data.amount"))
//
// They are inserted before the shortcut is made, so gojq and the shortcut run the same expression.

// guard is a function that only insertGuards can call. Its argument names what it looks at.
type guard struct {
	shortcut shortcut
	fault    func(name string, v any) string // for an input on which the shortcut reports false
}

// The names of the guards have a space, so no expression can call or redefine them.
const (
	presentGuard = "strict present"
	booleanGuard = "strict boolean"
	nullTest     = "strict is null" // never fails, and returns true or false

	orderedGuard  = "checked ordered"
	summandsGuard = "checked summands"
	sortableGuard = "checked sortable"
)

var guards = map[string]*guard{
	presentGuard: {
		shortcut: func(_ *machine, v any, _ []any) (any, bool) { return v, v != nil },
		fault:    func(name string, _ any) string { return missingValue(name) },
	},
	booleanGuard: {
		shortcut: func(_ *machine, v any, _ []any) (any, bool) {
			if _, isBool := v.(bool); isBool {
				return v, true
			}
			return nil, false
		},
		fault: func(name string, v any) string {
			return fmt.Sprintf("%s is %s, but a condition must be true or false", name, kindOf(v))
		},
	},
	nullTest: {shortcut: func(_ *machine, v any, _ []any) (any, bool) { return v == nil, true }},

	orderedGuard:  guardFor(orderFault),
	summandsGuard: guardFor(summandsFault),
	sortableGuard: guardFor(sortFault),
}

func (m *machine) guardFunctions() (all []gojq.CompilerOption) {
	for name, g := range guards {
		all = append(all, gojq.WithFunction(name, 1, 1, func(v any, args []any) any {
			if result, ok := g.shortcut(m, v, nil); ok {
				return result
			}
			return m.budget.stop("%s", g.fault(args[0].(string), v))
		}))
	}
	return all
}

// guarded returns (q | guard(name)).
func guarded(q *gojq.Query, guard, name string) *gojq.Query {
	return &gojq.Query{Term: term(pipe(q, callOf(guard, literal(name))))}
}

func isGuard(q *gojq.Query) bool {
	return isBare(q, gojq.TermTypeFunc) && guards[q.Term.Func.Name] != nil
}

// withoutGuard returns the target of an update such as -= as it was written. A shortcut does not need
// that guard: the operator fails for null too, and gojq then runs the guard for its message.
func withoutGuard(q *gojq.Query) *gojq.Query {
	if !isBare(q, gojq.TermTypeQuery) {
		return q
	}
	inner := q.Term.Query
	if inner.Op == gojq.OpPipe && isBare(inner.Right, gojq.TermTypeFunc) && inner.Right.Term.Func.Name == presentGuard {
		return inner.Left
	}
	return q
}

// presence says whether a part of an expression may give a field that is missing.
type presence bool

const (
	required presence = false
	optional presence = true // what uses the result allows for null, as // and == null do
)

// guardInserter changes an expression in place.
type guardInserter struct {
	// unchecked has the variables that were bound to a field without a guard, with a name for that
	// field. Their uses get the guard. It ignores scopes, which can only add guards.
	unchecked map[string]string
}

func insertGuards(q *gojq.Query) {
	g := guardInserter{unchecked: map[string]string{}}
	g.query(q, required)
}

// nameOf returns a part of an expression for a message.
func nameOf(part fmt.Stringer) string {
	const most = 60
	if runes := []rune(part.String()); len(runes) > most {
		return string(runes[:most]) + "…"
	}
	return part.String()
}

func (g *guardInserter) query(q *gojq.Query, p presence) {
	if q == nil {
		return
	}
	for _, def := range q.FuncDefs {
		g.query(def.Body, required)
	}
	if q.Term != nil {
		q.Term = g.term(q.Term, p)
		return
	}
	switch q.Op {
	case gojq.OpPipe:
		g.source(q.Left, q.Patterns)
		g.query(q.Right, p)
	case gojq.OpComma:
		g.query(q.Left, p)
		g.query(q.Right, p)
	case gojq.OpAlt:
		g.query(q.Left, optional)
		g.query(q.Right, p)
	case gojq.OpAnd, gojq.OpOr:
		q.Left, q.Right = g.condition(q.Left), g.condition(q.Right)
	case gojq.OpEq, gojq.OpNe:
		g.equality(q)
	case gojq.OpAssign, gojq.OpModify, gojq.OpUpdateAdd, gojq.OpUpdateAlt:
		g.query(q.Left, optional)
		g.query(q.Right, required)
	default:
		g.query(q.Left, required)
		g.query(q.Right, required)
	}
}

// equality turns x == null into (x | is null) == true, since the operator refuses null.
func (g *guardInserter) equality(q *gojq.Query) {
	operand, other := &q.Left, &q.Right
	if isBare(q.Left, gojq.TermTypeNull) {
		operand, other = other, operand
	}
	if !isBare(*other, gojq.TermTypeNull) {
		g.query(q.Left, required)
		g.query(q.Right, required)
		return
	}
	g.query(*operand, optional)
	*operand, *other = guarded(*operand, nullTest, ""), &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeTrue}}
}

func (g *guardInserter) condition(q *gojq.Query) *gojq.Query {
	if givesBoolean(q) {
		g.query(q, required)
		return q
	}
	name := nameOf(q)
	g.query(q, required)
	return guarded(q, booleanGuard, name)
}

func givesBoolean(q *gojq.Query) bool {
	switch q.Op {
	case gojq.OpAnd, gojq.OpOr, gojq.OpEq, gojq.OpNe, gojq.OpLt, gojq.OpLe, gojq.OpGt, gojq.OpGe:
		return true
	}
	return isBare(q, gojq.TermTypeQuery) && givesBoolean(q.Term.Query)
}

// source takes the left side of a pipe, or what reduce or foreach iterates over.
func (g *guardInserter) source(q *gojq.Query, patterns []*gojq.Pattern) {
	if len(patterns) != 1 || patterns[0].Name == "" {
		g.query(q, required)
		for _, p := range patterns {
			g.pattern(p)
		}
		return
	}
	if q.Term == nil || !readsField(q.Term) {
		g.query(q, required)
		return
	}
	name := nameOf(q)
	g.query(q, optional)
	g.unchecked[patterns[0].Name] = name
}

func (g *guardInserter) pattern(p *gojq.Pattern) {
	if p == nil {
		return
	}
	if p.Name != "" {
		g.unchecked[p.Name] = p.Name
	}
	for _, item := range p.Array {
		g.pattern(item)
	}
	for _, field := range p.Object {
		if strings.HasPrefix(field.Key, "$") {
			g.unchecked[field.Key] = field.Key
		}
		g.text(field.KeyString)
		g.query(field.KeyQuery, required)
		g.pattern(field.Val)
	}
}

// readsField reports whether the last step of a term gives null for what does not exist.
func readsField(t *gojq.Term) bool {
	for i := len(t.SuffixList) - 1; i >= 0; i-- {
		if s := t.SuffixList[i]; !s.Optional {
			return !s.Iter
		}
	}
	if t.Type != gojq.TermTypeFunc {
		return t.Type == gojq.TermTypeIndex
	}
	switch signature(t.Func.Name, len(t.Func.Args)) {
	case "getpath/1", "first/0", "last/0", "nth/1":
		return true
	}
	return false
}

// term guards the end of a chain of keys, and each list whose items are taken: .lines[]? would pass
// over a missing one.
func (g *guardInserter) term(t *gojq.Term, p presence) *gojq.Term {
	written := *t
	var names []string // of the term before each [], and of all of it
	for i, s := range t.SuffixList {
		if s.Iter {
			written.SuffixList = t.SuffixList[:i]
			names = append(names, g.fieldName(&written))
		}
	}
	names = append(names, g.fieldName(t))

	suffixes := t.SuffixList
	t.SuffixList = nil
	t = g.bare(t, barePresence(suffixes, p))
	for _, s := range suffixes {
		if s.Iter {
			t, names = requirePresent(t, names[0]), names[1:]
		}
		g.index(s.Index)
		t.SuffixList = append(t.SuffixList, s)
	}
	if p == optional {
		return t
	}
	return requirePresent(t, names[0])
}

// barePresence returns what the suffixes of a term ask of the part before them. A key passes null on.
func barePresence(suffixes []*gojq.Suffix, p presence) presence {
	for _, s := range suffixes {
		if s.Iter {
			return required
		}
	}
	return p
}

// fieldName returns "" if the term needs no guard.
func (g *guardInserter) fieldName(t *gojq.Term) string {
	if readsField(t) {
		return nameOf(t)
	}
	if isVariable(t) && barePresence(t.SuffixList, optional) == optional {
		return g.unchecked[t.Func.Name]
	}
	return ""
}

func requirePresent(t *gojq.Term, name string) *gojq.Term {
	if name == "" {
		return t
	}
	return guarded(&gojq.Query{Term: t}, presentGuard, name).Term
}

// bare takes a term without its suffixes.
func (g *guardInserter) bare(t *gojq.Term, p presence) *gojq.Term {
	switch t.Type {
	case gojq.TermTypeIndex:
		g.index(t.Index)
	case gojq.TermTypeFunc:
		return g.call(t)
	case gojq.TermTypeObject:
		g.object(t.Object)
	case gojq.TermTypeArray:
		g.query(t.Array.Query, required)
	case gojq.TermTypeUnary:
		t.Unary.Term = g.term(t.Unary.Term, required)
	case gojq.TermTypeFormat, gojq.TermTypeString:
		g.text(t.Str)
	case gojq.TermTypeIf:
		t.If.Cond = g.condition(t.If.Cond)
		g.query(t.If.Then, p)
		for _, branch := range t.If.Elif {
			branch.Cond = g.condition(branch.Cond)
			g.query(branch.Then, p)
		}
		g.query(t.If.Else, p)
	case gojq.TermTypeTry:
		g.query(t.Try.Body, p)
		g.query(t.Try.Catch, p)
	case gojq.TermTypeReduce:
		g.query(t.Reduce.Start, required)
		g.source(t.Reduce.Query, t.Reduce.Patterns)
		g.query(t.Reduce.Update, required)
	case gojq.TermTypeForeach:
		g.query(t.Foreach.Start, required)
		g.source(t.Foreach.Query, t.Foreach.Patterns)
		g.query(t.Foreach.Update, required)
		g.query(t.Foreach.Extract, required)
	case gojq.TermTypeLabel:
		g.query(t.Label.Body, p)
	case gojq.TermTypeQuery:
		g.query(t.Query, p)
	}
	return t
}

func (g *guardInserter) call(t *gojq.Term) *gojq.Term {
	f := t.Func
	conditionAt, p := -1, required
	switch signature(f.Name, len(f.Args)) {
	case "not/0":
		return term(pipe(callOf(booleanGuard, literal("the input of not")), &gojq.Query{Term: t}))
	case "select/1", "any/1", "all/1", "while/2", "until/2":
		conditionAt = 0
	case "any/2", "all/2":
		conditionAt = 1
	case "del/1", "path/1":
		p = optional
	}
	for i, arg := range f.Args {
		if i == conditionAt {
			f.Args[i] = g.condition(arg)
		} else {
			g.query(arg, p)
		}
	}
	return t
}

func (g *guardInserter) index(x *gojq.Index) {
	if x != nil {
		g.text(x.Str)
		g.query(x.Start, required)
		g.query(x.End, required)
	}
}

func (g *guardInserter) text(s *gojq.String) {
	if s == nil {
		return
	}
	for _, q := range s.Queries {
		g.query(q, required)
	}
}

// object spells out {a} and {$a}, so that their values can be guarded.
func (g *guardInserter) object(o *gojq.Object) {
	for _, kv := range o.KeyVals {
		switch {
		case kv.Val != nil:
		case strings.HasPrefix(kv.Key, "$"):
			kv.Key, kv.Val = kv.Key[1:], callOf(kv.Key)
		case kv.KeyString != nil:
			kv.Val = &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeIndex, Index: &gojq.Index{Str: &gojq.String{Str: kv.KeyString.Str}}}}
		default:
			kv.Val = &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeIndex, Index: &gojq.Index{Name: kv.Key}}}
		}
		g.text(kv.KeyString)
		g.query(kv.KeyQuery, required)
		g.query(kv.Val, required)
	}
}
