package jq

import (
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// Effects is what an additive rule may do to the fields of its input. Such a rule adds amounts to
// fields or assigns values to them. No amount, value or condition depends on the input.
type Effects struct {
	Sums       []string
	Subtracted []string // those of Sums at which the rule may fail while they are null
	Assigned   []string
	Objects    [][]string // the fields of each object that replaces the input

	// MayDiscard says that the rule may drop what it has added. Anything can be added to null, so its
	// result for a null field does not show whether it succeeds for a number.
	MayDiscard bool

	defaulted []string // the sums in which 0 replaces null, and false too
	plain     []string // the sums that are read without such a default
}

// Effects reports false unless the program is written in a form that is known to be additive.
func (p *Program) Effects() (e Effects, additive bool) {
	q, err := gojq.Parse(p.text) // p.query is rewritten
	additive = err == nil && e.step(q)
	for _, name := range e.defaulted {
		e.MayDiscard = e.MayDiscard || slices.Contains(e.plain, name)
	}
	return e, additive
}

func (e *Effects) step(q *gojq.Query) bool {
	switch q = withoutParentheses(q); {
	case len(q.FuncDefs) > 0:
		return false
	case len(q.Patterns) > 0:
		return bindsWithoutInput(q.Left, q.Patterns) && e.step(q.Right)
	case q.Op == gojq.OpPipe:
		return e.step(q.Left) && e.step(q.Right)
	case isBare(q, gojq.TermTypeIf):
		return everyPart(q.Term.If, ignoresInput, e.step)
	case isBare(q, gojq.TermTypeReduce):
		r := q.Term.Reduce
		e.MayDiscard = true // if the update gives no result, or several
		return bindsWithoutInput(r.Query, r.Patterns) && e.step(r.Start) && e.step(r.Update)
	case isBare(q, gojq.TermTypeObject):
		names, ok := e.object(q)
		e.Objects = append(e.Objects, names)
		return ok
	case isBare(q, gojq.TermTypeFunc):
		return q.Term.Func.Name == "error"
	case q.Term != nil || q.Left == nil:
		return isInput(q)
	case isInput(q.Left) && isBare(q.Right, gojq.TermTypeObject):
		_, ok := e.object(q.Right)
		return ok && (q.Op == gojq.OpAdd || q.Op == gojq.OpUpdateAdd)
	}
	name := topField(q.Left)
	return name != "" && e.update(name, q.Op, q.Right)
}

func (e *Effects) update(name string, op gojq.Operator, right *gojq.Query) bool {
	if op == gojq.OpAssign {
		return e.assign(name, right)
	}
	e.Sums = append(e.Sums, name)
	switch op {
	case gojq.OpUpdateAdd:
		e.plain = append(e.plain, name)
		return ignoresInput(right)
	case gojq.OpUpdateSub:
		e.Subtracted = append(e.Subtracted, name)
		return ignoresInput(right)
	case gojq.OpUpdateAlt:
		return e.defaults(name, right)
	case gojq.OpModify: // which deletes the field if it gets no value
		return e.sum(name, right, isInput, func(q *gojq.Query) bool { return ignoresInput(q) && givesValue(q) })
	}
	return false
}

// defaults reports whether the value after a sum's // is zero.
func (e *Effects) defaults(name string, value *gojq.Query) bool {
	e.defaulted = append(e.defaulted, name)
	return isBare(value, gojq.TermTypeNumber) && strings.Trim(value.Term.Number, "0.") == ""
}

func (e *Effects) assign(name string, value *gojq.Query) bool {
	isField := func(q *gojq.Query) bool { return topField(q) == name }
	switch {
	case isField(value):
		return true
	case ignoresInput(value):
		e.Assigned = append(e.Assigned, name)
		return true
	}
	e.Sums = append(e.Sums, name)
	return e.sum(name, value, isField, ignoresInput)
}

// sum reports whether a query is a field plus or minus some amounts.
func (e *Effects) sum(name string, q *gojq.Query, isField, isAmount func(*gojq.Query) bool) bool {
	isSum := func(q *gojq.Query) bool { return e.sum(name, q, isField, isAmount) }
	switch q = withoutParentheses(q); {
	case len(q.FuncDefs) > 0:
		return false
	case q.Op == gojq.OpAlt:
		return isField(q.Left) && e.defaults(name, q.Right)
	case q.Op == gojq.OpAdd && isAmount(q.Left):
		return isSum(q.Right)
	case q.Op == gojq.OpAdd:
		return isAmount(q.Right) && isSum(q.Left)
	case q.Op == gojq.OpSub:
		e.Subtracted = append(e.Subtracted, name)
		return isAmount(q.Right) && isSum(q.Left)
	case isBare(q, gojq.TermTypeIf):
		return q.Term.If.Else != nil && everyPart(q.Term.If, isAmount, isSum)
	}
	e.plain = append(e.plain, name)
	return isField(q)
}

func (e *Effects) object(q *gojq.Query) (names []string, ok bool) {
	for _, pair := range q.Term.Object.KeyVals {
		name := constantName(pair.Key, pair.KeyString)
		if variable, isVariable := strings.CutPrefix(pair.Key, "$"); isVariable && pair.Val == nil {
			name, e.Assigned = variable, append(e.Assigned, variable)
		}
		if name == "" || name[0] == '$' || slices.Contains(names, name) {
			return nil, false
		}
		if pair.Val != nil && !e.assign(name, pair.Val) {
			return nil, false
		}
		names = append(names, name)
	}
	return names, true
}

func withoutParentheses(q *gojq.Query) *gojq.Query {
	for isBare(q, gojq.TermTypeQuery) {
		q = q.Term.Query
	}
	return q
}

func isInput(q *gojq.Query) bool { return isBare(q, gojq.TermTypeIdentity) }

// topField returns the name in .name, ."name" or .["name"]; else "".
func topField(q *gojq.Query) string {
	if q = withoutParentheses(q); !isBare(q, gojq.TermTypeIndex) || q.Term.Index.IsSlice {
		return ""
	}
	index := q.Term.Index
	if index.Start != nil && isBare(index.Start, gojq.TermTypeString) {
		return constantName("", index.Start.Term.Str)
	}
	return constantName(index.Name, index.Str)
}

func constantName(plain string, quoted *gojq.String) string {
	if quoted != nil && quoted.Queries == nil {
		return quoted.Str
	}
	return plain
}

func everyPart(t *gojq.If, condition, branch func(*gojq.Query) bool) bool {
	for _, elif := range t.Elif {
		if !condition(elif.Cond) || !branch(elif.Then) {
			return false
		}
	}
	return condition(t.Cond) && branch(t.Then) && (t.Else == nil || branch(t.Else))
}

// ignoresInput reports whether a query, which may be nil, is known to depend only on variables.
func ignoresInput(q *gojq.Query) bool {
	switch {
	case q == nil:
		return true
	case len(q.FuncDefs) > 0:
		return false
	case len(q.Patterns) > 0:
		return bindsWithoutInput(q.Left, q.Patterns) && ignoresInput(q.Right)
	case q.Term != nil:
		return termIgnoresInput(q.Term)
	}
	switch q.Op {
	case gojq.OpPipe:
		return ignoresInput(q.Left)
	case gojq.OpComma, gojq.OpAlt, gojq.OpAnd, gojq.OpOr, gojq.OpAdd, gojq.OpSub, gojq.OpMul, gojq.OpDiv, gojq.OpMod,
		gojq.OpEq, gojq.OpNe, gojq.OpLt, gojq.OpLe, gojq.OpGt, gojq.OpGe:
		return allIgnoreInput(q.Left, q.Right)
	}
	return false
}

func allIgnoreInput(all ...*gojq.Query) bool {
	return !slices.ContainsFunc(all, func(q *gojq.Query) bool { return !ignoresInput(q) })
}

func stringIgnoresInput(s *gojq.String) bool { return s == nil || allIgnoreInput(s.Queries...) }

// bindsWithoutInput refuses ?//, which catches errors, and patterns that compute a key.
func bindsWithoutInput(value *gojq.Query, patterns []*gojq.Pattern) bool {
	return len(patterns) == 1 && !strings.Contains(patterns[0].String(), "(") && ignoresInput(value)
}

func termIgnoresInput(t *gojq.Term) bool {
	for _, suffix := range t.SuffixList {
		if i := suffix.Index; i != nil && !(allIgnoreInput(i.Start, i.End) && stringIgnoresInput(i.Str)) {
			return false
		}
	}
	switch t.Type {
	case gojq.TermTypeNull, gojq.TermTypeTrue, gojq.TermTypeFalse, gojq.TermTypeNumber:
		return true
	case gojq.TermTypeString:
		return stringIgnoresInput(t.Str)
	case gojq.TermTypeFunc:
		if len(t.Func.Args) == 1 && slices.Contains([]string{"error", "add", "first", "last"}, t.Func.Name) {
			return ignoresInput(t.Func.Args[0])
		}
		return t.Func.Name[0] == '$'
	case gojq.TermTypeReduce:
		return bindsWithoutInput(t.Reduce.Query, t.Reduce.Patterns) && ignoresInput(t.Reduce.Start)
	case gojq.TermTypeUnary:
		return termIgnoresInput(t.Unary.Term)
	case gojq.TermTypeArray:
		return ignoresInput(t.Array.Query)
	case gojq.TermTypeObject:
		return !slices.ContainsFunc(t.Object.KeyVals, func(pair *gojq.ObjectKeyVal) bool {
			return pair.Val == nil || !allIgnoreInput(pair.KeyQuery, pair.Val) || !stringIgnoresInput(pair.KeyString)
		})
	case gojq.TermTypeIf:
		return t.If.Else != nil && everyPart(t.If, ignoresInput, ignoresInput)
	case gojq.TermTypeTry:
		return ignoresInput(t.Try.Body)
	case gojq.TermTypeQuery:
		return ignoresInput(t.Query)
	}
	return false
}

// givesValue reports whether a query is known to give a value unless it fails.
func givesValue(q *gojq.Query) bool {
	q = withoutParentheses(q)
	t := q.Term
	switch {
	case len(q.FuncDefs) > 0 || len(q.Patterns) > 0:
		return false
	case q.Op == gojq.OpAlt:
		return givesValue(q.Right)
	case t == nil:
		return givesValue(q.Left) && givesValue(q.Right)
	case slices.ContainsFunc(t.SuffixList, func(s *gojq.Suffix) bool { return s.Optional || s.Index == nil || s.Index.Name == "" }):
		return false
	case t.Type == gojq.TermTypeFunc:
		return t.Func.Name[0] == '$' || slices.Contains([]string{"tonumber", "length", "add", "map", "abs"}, t.Func.Name)
	case t.Type == gojq.TermTypeIf:
		return everyPart(t.If, givesValue, givesValue)
	case t.Type == gojq.TermTypeString:
		return t.Str.Queries == nil
	}
	return t.Type == gojq.TermTypeNumber || t.Type == gojq.TermTypeArray
}
