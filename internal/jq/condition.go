package jq

import (
	"slices"
	"strings"

	"github.com/itchyny/gojq"

	"github.com/firndb/firn"
)

// The result of .status = "paid" is the changed input, which counts as true. Stored programs keep
// that meaning. New ones are refused.

// CompileCondition is [Compile] for a caller's condition that is not stored. The program is checked.
func CompileCondition(text string, variables ...string) (*Program, error) {
	if err := CheckCondition(text); err != nil {
		return nil, err
	}
	if err := new(Cost).Add(text); err != nil {
		return nil, err
	}
	p, err := Compile(text, variables...)
	if err != nil {
		return nil, err
	}
	return p.Checked(), nil
}

// CheckCondition returns an ErrInvalid if the result of an expression is that of an assignment. A
// text that is no expression passes.
func CheckCondition(text string) error {
	if len(text) > ExpressionBytes {
		return nil
	}
	query, _ := gojq.Parse(text)
	return checkNoAssignment(query)
}

// conditionArgument has, by function, the argument that is a condition.
var conditionArgument = map[string]int{"select/1": 0, "any/1": 0, "all/1": 0, "any/2": 1, "all/2": 1, "while/2": 0, "until/2": 0, "recurse/2": 1, "paths/1": 0}

// conditionsOf returns the operands that the outermost operation of a query takes as conditions.
func conditionsOf(q *gojq.Query) (all []*gojq.Query) {
	switch t := q.Term; {
	case q.Op == gojq.OpAnd, q.Op == gojq.OpOr:
		return []*gojq.Query{q.Left, q.Right}
	case q.Op == gojq.OpPipe && len(q.Patterns) == 0:
		next := q.Right
		for next.Op == gojq.OpPipe {
			next = next.Left
		}
		return pipedConditions(q.Left, next.Term)
	case t == nil:
	case t.If != nil:
		for _, branch := range t.If.Elif {
			all = append(all, branch.Cond)
		}
		return append(all, t.If.Cond)
	case t.Func != nil:
		if i, hasOne := conditionArgument[signature(t.Func.Name, len(t.Func.Args))]; hasOne {
			return t.Func.Args[i : i+1]
		}
	}
	return nil
}

// pipedConditions returns the c of c | not, of [c] | any and of map(c) | all.
func pipedConditions(from *gojq.Query, into *gojq.Term) []*gojq.Query {
	switch t := from.Term; {
	case into == nil || into.Func == nil || len(into.Func.Args) > 0:
	case into.Func.Name == "not":
		return []*gojq.Query{from}
	case t == nil || into.Func.Name != "any" && into.Func.Name != "all":
	case t.Array != nil:
		return []*gojq.Query{t.Array.Query}
	case t.Func != nil && t.Func.Name == "map":
		return t.Func.Args
	}
	return nil
}

// checkNoAssignment returns an ErrInvalid if an assignment gives the result of one of the conditions.
func checkNoAssignment(conditions ...*gojq.Query) error {
	for _, q := range conditions {
		if q == nil {
			continue
		}
		if _, assigns := assignments[q.Op]; assigns {
			return firn.Errorf(firn.ErrInvalid, "`%.80s` is an assignment, which is always true as a condition; use == to compare", strings.TrimSpace(q.String()))
		}
		if err := checkNoAssignment(resultsOf(q)...); err != nil {
			return err
		}
	}
	return nil
}

// resultsOf returns the operands whose results a query passes on unchanged. Some may be nil.
func resultsOf(q *gojq.Query) (all []*gojq.Query) {
	switch {
	case q.Op == gojq.OpPipe:
		return []*gojq.Query{q.Right}
	case q.Op == gojq.OpComma, q.Op == gojq.OpAlt:
		return []*gojq.Query{q.Left, q.Right}
	case q.Term == nil || slices.ContainsFunc(q.Term.SuffixList, func(s *gojq.Suffix) bool { return !s.Optional }):
	case q.Term.If != nil:
		for _, branch := range q.Term.If.Elif {
			all = append(all, branch.Then)
		}
		return append(all, q.Term.If.Then, q.Term.If.Else)
	case q.Term.Try != nil:
		return []*gojq.Query{q.Term.Try.Body, q.Term.Try.Catch}
	default:
		return []*gojq.Query{q.Term.Query}
	}
	return nil
}
