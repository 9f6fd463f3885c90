package jq

import (
	"cmp"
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
	"@text": presentGuard, "@uri": presentGuard, "@html": presentGuard, "@sh": presentGuard, "@base64": presentGuard,
	"add/0": summandsGuard, "join/1": summandsGuard, "min/0": sortableGuard, "max/0": sortableGuard, "sort/0": sortableGuard,
}

// operandFinder finds what needs a guard. It changes nothing.
type operandFinder struct {
	operands []neededValue
	calls    map[*gojq.Term]string // the guard for each call of a function in inputGuards
	inputs   map[*gojq.Term]string // names the input of some calls
	mayStart map[*gojq.Query]bool  // operands that the result replaces, as in .n = .n + 1
	defined  map[string]bool       // by the expression itself, in any scope
}

func findOperands(q *gojq.Query) *operandFinder {
	f := &operandFinder{calls: map[*gojq.Term]string{}, inputs: map[*gojq.Term]string{}, mayStart: map[*gojq.Query]bool{}, defined: map[string]bool{}}
	f.replaces(q, ".")
	f.query(q)
	return f
}

// guardOperands changes an expression in place, and reports whether it has inserted a guard. A strict
// program needs these guards too: an event that it accepts must not fail when it is read.
func guardOperands(q *gojq.Query, strict bool) bool {
	f := findOperands(q)
	operands := slices.DeleteFunc(f.operands, func(o neededValue) bool {
		return f.mayStart[o.query] && o.use != compared || !mayBeNull(o.query, o.use)
	})
	names := make([]string, len(operands))
	for i, o := range operands {
		names[i] = nameOf(withoutParentheses(o.query))
	}
	if strict {
		insertGuards(q)
	}
	for i, o := range operands {
		switch inner := *o.query; {
		case f.mayStart[o.query]: // a maximum
			*o.query = gojq.Query{Term: term(&gojq.Query{Left: &inner, Op: gojq.OpAlt, Right: callOf("empty")})}
		case o.use == compared:
			*o.query = *guarded(&inner, orderedGuard, names[i])
		case withoutGuard(o.query) == o.query:
			*o.query = *guarded(&inner, presentGuard, names[i])
		}
	}
	for t, guard := range f.calls {
		call := *t
		call.SuffixList = nil
		*t = gojq.Term{Type: gojq.TermTypeQuery, Query: pipe(callOf(guard, literal(f.inputs[t])), &gojq.Query{Term: &call}), SuffixList: t.SuffixList}
	}
	return len(operands)+len(f.calls) > 0
}

func needsGuards(text string) bool {
	q, err := gojq.Parse(text)
	return err == nil && guardOperands(q, false)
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
		f.add(summand, q, q.Left)
		if q.Right.Term == nil || q.Right.String() != "$event.data" { // an event may have no data
			f.add(summand, q, q.Right)
		}
	case gojq.OpUpdateAdd:
		f.replaces(q.Right, q.Left.String())
		f.add(summand, q, q.Right)
	case gojq.OpSub, gojq.OpMul, gojq.OpDiv, gojq.OpMod, gojq.OpUpdateSub, gojq.OpUpdateMul, gojq.OpUpdateDiv, gojq.OpUpdateMod:
		f.add(factor, q, q.Left, q.Right)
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

// replaces notes that the result of q takes the place of a value. A sum or a maximum may then begin with that value, as += does.
func (f *operandFinder) replaces(q *gojq.Query, value string) {
	if q == nil {
		return
	}
	switch q = withoutParentheses(q); {
	case q.Op == gojq.OpAdd || q.Op == gojq.OpMul && value == ".": // the latter fails by itself, and must stay an edit
		f.startsWith(value, q.Left, q.Right)
	case q.Op == gojq.OpPipe && isBare(q.Left, gojq.TermTypeArray) && f.builtin(q.Right.Term) == "max/0":
		f.startsWith(value, commaList(q.Left.Term.Array.Query)...)
	case isBare(q, gojq.TermTypeObject):
		for _, pair := range q.Term.Object.KeyVals {
			f.replaces(pair.Val, strings.TrimSuffix(value, ".")+"."+cmp.Or(pair.KeyString, &gojq.String{Str: pair.Key}).Str)
		}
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

func (f *operandFinder) startsWith(value string, operands ...*gojq.Query) {
	for _, q := range operands {
		inner := withoutParentheses(q)
		f.mayStart[q] = inner.Term != nil && inner.String() == value
		f.replaces(q, value)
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
	if t != nil && t.Type == gojq.TermTypeFormat && t.Str == nil {
		return t.Format
	}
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
	if called := f.builtin(t); inputGuards[called] != "" {
		name, _, _ := strings.Cut(called, "/")
		f.calls[t], f.inputs[t] = inputGuards[called], cmp.Or(f.inputs[t], "the input of "+name)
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
	switch f.builtin(t) {
	case "error/1": // its own message must not be hidden
		return false
	case "add/1":
		f.add(summand, nil, t.Func.Args...)
	case "sort_by/1", "min_by/1", "max_by/1":
		f.add(compared, nil, commaList(t.Func.Args[0])...)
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
