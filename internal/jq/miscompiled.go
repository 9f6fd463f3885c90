package jq

import (
	"strings"

	"github.com/itchyny/gojq"
)

// gojq's optimizeCodeOps merges an instruction that pushes a value with a next one that drops it,
// even if a jump lands between them. The value of the branch that jumps then stays on the stack:
//
//	{price: (if .vip then "gold" else "plain" end | $price)}   gives {"gold": 100}
//
// A program with decimal numbers calls barrier, which does nothing, in each pipe. A binary one
// keeps the fault, because snapshots may depend on it, and gets a note.
const barrier = "__barrier"

// miscompiled reports whether a pipe has that shape.
func miscompiled(pipe *gojq.Query) bool {
	return dropsInput(pipe.Right) && pushesLast(pipe.Left, false)
}

// pushesLast reports whether a query ends with a branch whose last instruction pushes a value.
func pushesLast(q *gojq.Query, inBranch bool) bool {
	if q == nil {
		return false
	}
	switch q.Op {
	case gojq.OpOr:
		return true
	case gojq.OpAlt, gojq.OpComma:
		return pushesLast(q.Right, true)
	case gojq.OpPipe:
		return pushesLast(q.Right, inBranch)
	}
	t := q.Term
	if t == nil || len(t.SuffixList) > 0 {
		return false
	}
	switch t.Type {
	case gojq.TermTypeQuery:
		return pushesLast(t.Query, inBranch)
	case gojq.TermTypeTry:
		return pushesLast(t.Try.Catch, true)
	case gojq.TermTypeIf:
		last := t.If.Then
		if n := len(t.If.Elif); n > 0 {
			last = t.If.Elif[n-1].Then
		}
		bothConstant := isLiteral(last) && isLiteral(t.If.Else)
		return bothConstant || pushesLast(t.If.Else, true)
	case gojq.TermTypeArray, gojq.TermTypeReduce:
		return inBranch && !isLiteral(q)
	}
	return inBranch && isVariable(t)
}

// dropsInput reports whether a query begins with a constant or a variable.
func dropsInput(q *gojq.Query) bool {
	switch {
	case q.Term == nil:
		return q.Op == gojq.OpPipe && len(q.Patterns) == 0 && dropsInput(q.Left)
	case q.Term.Type == gojq.TermTypeQuery:
		return dropsInput(q.Term.Query)
	}
	return isLiteral(q) || isVariable(q.Term)
}

func isVariable(t *gojq.Term) bool {
	return t.Type == gojq.TermTypeFunc && strings.HasPrefix(t.Func.Name, "$")
}

// isLiteral reports whether gojq compiles a query to one constant.
func isLiteral(q *gojq.Query) bool {
	if q == nil || q.Term == nil {
		return false
	}
	switch t := q.Term; t.Type {
	case gojq.TermTypeNull, gojq.TermTypeTrue, gojq.TermTypeFalse:
		return true
	case gojq.TermTypeQuery:
		return isLiteral(t.Query)
	case gojq.TermTypeUnary:
		return t.Unary.Term.Type == gojq.TermTypeNumber
	case gojq.TermTypeArray:
		items := t.Array.Query
		for items != nil && items.Op == gojq.OpComma && isLiteral(items.Right) {
			items = items.Left
		}
		return items == nil || isLiteral(items)
	case gojq.TermTypeObject:
		for _, field := range t.Object.KeyVals {
			if !isLiteral(field.Val) {
				return false
			}
		}
		return true
	}
	return constant(q)
}
