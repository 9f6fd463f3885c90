package jq

import (
	"regexp"

	"github.com/itchyny/gojq"
)

// filterStage matches the stages of a pipe that give their input or nothing.
var filterStage = regexp.MustCompile(`^(select\(.*\)|values|objects)$`)

// Combination takes apart an expression such as select(.open) | [.tenant, .email]. filters is its
// beginning up to the last |. parts has the items of the array or object, or else the rest as one part.
func Combination(text string) (filters string, parts []string, isCombined bool) {
	q, err := gojq.Parse(text)
	if err != nil || len(q.FuncDefs) > 0 {
		return "", nil, false
	}
	for q.Op == gojq.OpPipe && len(q.Patterns) == 0 && filterStage.MatchString(q.Left.String()) {
		filters, q = filters+q.Left.String()+" | ", q.Right
	}
	if t := q.Term; t != nil && t.If != nil && t.If.Elif == nil && t.If.Else != nil && isBare(t.If.Then, gojq.TermTypeNull) {
		filters, q = filters+"select("+t.If.Cond.String()+" | not) | ", t.If.Else
	}
	switch t := q.Term; {
	case t == nil || len(t.SuffixList) > 0:
	case t.Array != nil && t.Array.Query != nil:
		return filters, itemTexts(t.Array.Query), true
	case t.Object != nil:
		for _, field := range t.Object.KeyVals {
			if field.Val == nil {
				parts = append(parts, "."+field.Key)
			} else {
				parts = append(parts, itemTexts(field.Val)...)
			}
		}
		return filters, parts, true
	}
	return filters, []string{q.String()}, false
}

func itemTexts(q *gojq.Query) []string {
	switch {
	case q.Op == gojq.OpComma:
		return append(itemTexts(q.Left), itemTexts(q.Right)...)
	case isBare(q, gojq.TermTypeQuery):
		return itemTexts(q.Term.Query)
	}
	return []string{q.String()}
}
