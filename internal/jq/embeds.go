package jq

import (
	"slices"

	"github.com/itchyny/gojq"
)

// Embeds guesses whether the program's result contains all of one of some values, such as $event.id.
// It is good enough only for advice.
func (p *Program) Embeds(values ...string) bool {
	q, err := gojq.Parse(p.text) // p.query is rewritten
	return err == nil && embeds(q, values)
}

func embeds(q *gojq.Query, values []string) bool {
	inAny := func(parts ...*gojq.Query) bool {
		return slices.ContainsFunc(parts, func(part *gojq.Query) bool { return part != nil && embeds(part, values) })
	}
	switch q = withoutParentheses(q); {
	case q.Op == gojq.OpPipe:
		return inAny(q.Right) || inAny(q.Left) && keepsInputsApart(q.Right)
	case q.Op == gojq.OpAdd, q.Op == gojq.OpMul, q.Op == gojq.OpComma:
		return inAny(q.Left, q.Right)
	case isBare(q, gojq.TermTypeString):
		return inAny(q.Term.Str.Queries...)
	case isBare(q, gojq.TermTypeArray):
		return inAny(q.Term.Array.Query)
	case isBare(q, gojq.TermTypeIf):
		return inAny(q.Term.If.Then, q.Term.If.Else)
	}
	return slices.Contains(values, q.String())
}

func keepsInputsApart(q *gojq.Query) bool {
	names := []string{"tostring", "tojson", "join", "ltrimstr", "rtrimstr", "select"}
	return isBare(q, gojq.TermTypeFunc) && slices.Contains(names, q.Term.Func.Name)
}
