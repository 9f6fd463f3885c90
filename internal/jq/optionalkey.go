package jq

import (
	"slices"

	"github.com/itchyny/gojq"
)

// gojq compiles .stock[.sku]? as .stock | .[.sku]?, so it looks for the key in the wrong value. Stored
// programs keep that result, because snapshots may depend on it. New ones are refused.

// misreadsKey reports whether a term with its suffixes has that shape.
func misreadsKey(t *gojq.Term) bool {
	for i := 1; i < len(t.SuffixList); i++ {
		x := t.SuffixList[i-1].Index
		if x == nil || !t.SuffixList[i].Optional || i == 1 && t.Type == gojq.TermTypeIdentity {
			continue
		}
		if usesInput(x.Start) || usesInput(x.End) || x.Str != nil && slices.ContainsFunc(x.Str.Queries, usesInput) {
			return true
		}
	}
	return false
}

// usesInput reports whether a key is computed from a path of its input.
func usesInput(q *gojq.Query) bool {
	switch {
	case q == nil:
		return false
	case q.Term == nil:
		return usesInput(q.Left) || (q.Op != gojq.OpPipe || len(q.Patterns) > 0) && usesInput(q.Right)
	}
	t := q.Term
	switch {
	case t.Type == gojq.TermTypeIdentity, t.Type == gojq.TermTypeIndex, usesInput(t.Query):
		return true
	case t.Unary != nil && usesInput(&gojq.Query{Term: t.Unary.Term}):
		return true
	case t.Str != nil && slices.ContainsFunc(t.Str.Queries, usesInput), t.Func != nil && slices.ContainsFunc(t.Func.Args, usesInput):
		return true
	case t.If != nil && slices.ContainsFunc([]*gojq.Query{t.If.Cond, t.If.Then, t.If.Else}, usesInput):
		return true
	}
	return slices.ContainsFunc(t.SuffixList, func(s *gojq.Suffix) bool { return s.Index != nil && usesInput(s.Index.Start) })
}
