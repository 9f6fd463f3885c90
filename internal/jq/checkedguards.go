package jq

import (
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// A checked program has guards (strictguards.go) only where a value is used, so it may copy a missing one:
//
//	.total += $event.data.cents   becomes   .total += ($event.data.cents | present("$event.data.cents"))

// valueUse says what an expression does with a value that must not be null.
type valueUse uint8

const (
	summand valueUse = iota // of +, += or add, to which null adds nothing
	factor                  // of the other arithmetic, which fails for null
	compared
	counted // by length
	written // into a text
	joined  // by join, to which null is ""
)

// neededValue is a part of an expression whose value must not be null.
type neededValue struct {
	query *gojq.Query
	use   valueUse
	in    *gojq.Query // the operation, if it has an operator
}

// inputGuards has the guard for each function that needs its input.
var inputGuards = map[string]string{
	"length/0": presentGuard, "tostring/0": presentGuard,
	"add/0": summandsGuard, "join/1": summandsGuard, "min/0": sortableGuard, "max/0": sortableGuard, "sort/0": sortableGuard,
}

// operandFinder finds what needs a guard. It changes nothing.
type operandFinder struct {
	operands []neededValue
	calls    []*gojq.Term          // of the functions in inputGuards
	inputs   map[*gojq.Term]string // names the input of some calls
	mayStart map[*gojq.Query]bool  // sums whose left side is the value that they replace, as in .n = .n + 1
	defined  map[string]bool       // by the expression itself, in any scope
}

func findOperands(q *gojq.Query) *operandFinder {
	f := &operandFinder{inputs: map[*gojq.Term]string{}, mayStart: map[*gojq.Query]bool{}, defined: map[string]bool{}}
	f.replaces(q, ".")
	f.query(q)
	return f
}

// guardOperands changes an expression in place, and reports whether it has inserted a guard.
func guardOperands(q *gojq.Query) bool {
	f := findOperands(q)
	operands := slices.DeleteFunc(f.operands, func(o neededValue) bool { return !mayBeNull(o.query, o.use) })
	names := make([]string, len(operands))
	for i, o := range operands {
		names[i] = nameOf(withoutParentheses(o.query))
	}
	for i, o := range operands {
		inner, guard := *o.query, presentGuard
		if o.use == compared {
			guard = orderedGuard
		}
		*o.query = *guarded(&inner, guard, names[i])
	}
	for _, t := range f.calls {
		name, isNamed := f.inputs[t]
		if !isNamed {
			name = "the input of " + t.Func.Name
		}
		call := &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeFunc, Func: t.Func}}
		t.Type, t.Func, t.Query = gojq.TermTypeQuery, nil, pipe(callOf(inputGuards[signature(t.Func.Name, len(t.Func.Args))], literal(name)), call)
	}
	return len(operands)+len(f.calls) > 0
}

func needsGuards(text string) bool {
	q, err := gojq.Parse(text)
	return err == nil && guardOperands(q)
}

// mayBeNull saves the guards that could never fail.
func mayBeNull(q *gojq.Query, u valueUse) bool {
	switch q = withoutParentheses(q); q.Op {
	case gojq.OpAdd, gojq.OpSub, gojq.OpMul, gojq.OpDiv, gojq.OpMod:
		return false
	case gojq.OpAlt, gojq.OpPipe:
		return mayBeNull(q.Right, u)
	}
	if q.Term == nil || len(q.Term.SuffixList) > 0 {
		return true
	}
	switch t := q.Term; t.Type {
	case gojq.TermTypeNumber, gojq.TermTypeString, gojq.TermTypeObject, gojq.TermTypeUnary, gojq.TermTypeTrue, gojq.TermTypeFalse:
		return false
	case gojq.TermTypeArray:
		return u == compared
	case gojq.TermTypeFunc:
		return !slices.Contains([]string{"tonumber", "tostring", "length", "round", "floor"}, t.Func.Name)
	}
	return true
}

func (f *operandFinder) add(u valueUse, in *gojq.Query, operands ...*gojq.Query) {
	for _, q := range operands {
		f.operands = append(f.operands, neededValue{q, u, in})
	}
}

func (f *operandFinder) query(q *gojq.Query) {
	if q == nil {
		return
	}
	for _, def := range q.FuncDefs {
		f.defined[signature(def.Name, len(def.Args))] = true
		f.query(def.Body)
	}
	switch q.Op {
	case gojq.OpAdd:
		if !f.mayStart[q] {
			f.add(summand, q, q.Left)
		}
		if q.Right.Term == nil || q.Right.String() != "$event.data" { // an event may have no data
			f.add(summand, q, q.Right)
		}
	case gojq.OpUpdateAdd:
		f.add(summand, q, q.Right)
	case gojq.OpSub, gojq.OpMul, gojq.OpDiv, gojq.OpMod, gojq.OpUpdateSub, gojq.OpUpdateMul, gojq.OpUpdateDiv, gojq.OpUpdateMod:
		if !f.mayStart[q] {
			f.add(factor, q, q.Left)
		}
		f.add(factor, q, q.Right)
	case gojq.OpLt, gojq.OpLe, gojq.OpGt, gojq.OpGe:
		f.add(compared, q, q.Left, q.Right)
	case gojq.OpAssign:
		f.replaces(q.Right, q.Left.String())
	case gojq.OpModify:
		f.replaces(q.Right, ".")
	case gojq.OpPipe:
		if len(q.Patterns) == 0 {
			f.pipe(lastStage(q.Left), q.Right)
		}
	}
	f.term(q.Term)
	f.query(q.Left)
	f.query(q.Right)
}

// replaces notes that the result of q takes the place of a value. A sum may then begin with that value, as += does.
func (f *operandFinder) replaces(q *gojq.Query, value string) {
	if q == nil {
		return
	}
	switch q = withoutParentheses(q); {
	case q.Op == gojq.OpAdd || q.Op == gojq.OpMul && value == ".": // the latter fails by itself, and must stay an edit
		left := withoutParentheses(q.Left)
		f.mayStart[q] = left.Term != nil && left.String() == value
		f.replaces(left, value)
	case q.Op == gojq.OpSub:
		f.replaces(q.Left, value)
	case q.Op == gojq.OpPipe:
		f.replaces(q.Left, value)
		if last := lastStage(q.Left); len(q.Patterns) > 0 || last.Term == nil || !readsField(last.Term) {
			f.replaces(q.Right, value)
		}
	case isBare(q, gojq.TermTypeIf):
		f.replaces(q.Term.If.Then, value)
		f.replaces(q.Term.If.Else, value)
		for _, branch := range q.Term.If.Elif {
			f.replaces(branch.Then, value)
		}
	}
}

func lastStage(q *gojq.Query) *gojq.Query {
	for q = withoutParentheses(q); q.Op == gojq.OpPipe; {
		q = withoutParentheses(q.Right)
	}
	return q
}

// pipe takes left | right. If right begins with a function of inputGuards, it finds what to name in the error.
func (f *operandFinder) pipe(left, right *gojq.Query) {
	for right = withoutParentheses(right); right.Left != nil; {
		right = withoutParentheses(right.Left)
	}
	called := f.builtin(right.Term)
	if inputGuards[called] == "" {
		return
	}
	f.inputs[right.Term] = nameOf(left)
	var items []*gojq.Query
	if isBare(left, gojq.TermTypeArray) {
		items = commaList(left.Term.Array.Query)
	} else if isBare(left, gojq.TermTypeFunc) && f.builtin(left.Term) == "map/1" {
		items = left.Term.Func.Args
	}
	switch called {
	case "length/0":
		f.add(counted, nil, left)
	case "add/0":
		f.add(summand, nil, items...)
	case "join/1":
		f.add(joined, nil, items...)
	case "min/0", "max/0", "sort/0":
		f.add(compared, nil, items...)
	}
}

// builtin returns the name/arity of the function that a term calls; "" unless it is one of jq's own.
func (f *operandFinder) builtin(t *gojq.Term) string {
	if t == nil || t.Type != gojq.TermTypeFunc || strings.HasPrefix(t.Func.Name, "$") {
		return ""
	}
	if called := signature(t.Func.Name, len(t.Func.Args)); !f.defined[called] {
		return called
	}
	return ""
}

func (f *operandFinder) term(t *gojq.Term) {
	if t == nil {
		return
	}
	var parts []*gojq.Query
	switch t.Type {
	case gojq.TermTypeFunc:
		if !f.call(t) {
			return
		}
		parts = t.Func.Args
	case gojq.TermTypeObject:
		for _, pair := range t.Object.KeyVals {
			f.replaces(pair.Val, "."+pair.Key)
			f.text(pair.KeyString, "")
			parts = append(parts, pair.KeyQuery, pair.Val)
		}
	case gojq.TermTypeArray:
		parts = append(parts, t.Array.Query)
	case gojq.TermTypeUnary:
		f.term(t.Unary.Term)
	case gojq.TermTypeFormat, gojq.TermTypeString:
		f.text(t.Str, t.Format)
	case gojq.TermTypeIf:
		parts = append(parts, t.If.Cond, t.If.Then, t.If.Else)
		for _, branch := range t.If.Elif {
			parts = append(parts, branch.Cond, branch.Then)
		}
	case gojq.TermTypeTry:
		parts = append(parts, t.Try.Body, t.Try.Catch)
	case gojq.TermTypeReduce:
		f.replaces(t.Reduce.Update, ".")
		parts = append(parts, t.Reduce.Query, t.Reduce.Start, t.Reduce.Update)
	case gojq.TermTypeForeach:
		f.replaces(t.Foreach.Update, ".")
		parts = append(parts, t.Foreach.Query, t.Foreach.Start, t.Foreach.Update, t.Foreach.Extract)
	case gojq.TermTypeLabel:
		parts = append(parts, t.Label.Body)
	case gojq.TermTypeQuery:
		parts = append(parts, t.Query)
	}
	for _, q := range parts {
		f.query(q)
	}
	f.index(t.Index)
	for _, s := range t.SuffixList {
		f.index(s.Index)
	}
}

// call reports whether the arguments need guards.
func (f *operandFinder) call(t *gojq.Term) bool {
	switch called := f.builtin(t); called {
	case "error/1": // its own message must not be hidden
		return false
	case "add/1":
		f.add(summand, nil, t.Func.Args...)
	case "sort_by/1", "min_by/1", "max_by/1":
		f.add(compared, nil, commaList(t.Func.Args[0])...)
	default:
		if inputGuards[called] != "" {
			f.calls = append(f.calls, t)
		}
	}
	return true
}

func (f *operandFinder) index(x *gojq.Index) {
	if x != nil {
		f.text(x.Str, "")
		f.query(x.Start)
		f.query(x.End)
	}
}

func (f *operandFinder) text(s *gojq.String, format string) {
	if s == nil {
		return
	}
	for _, q := range s.Queries {
		if format != "@json" {
			f.add(written, nil, q)
		}
		f.query(q)
	}
}
