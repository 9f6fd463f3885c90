package jq

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/itchyny/gojq"

	"github.com/firndb/firn"
)

// Foresight finds what a strict program does for one $event, whatever its input. It runs the parts that
// need only the event, as far as the event alone decides that they are reached. So it may miss a
// failure, but it never reports one that some input would avoid.
type Foresight struct {
	Event   any
	Unknown []string // fields of Event whose values will be different

	bindings string // such as "$event.data as $d | ", for the parts that follow
}

// Failure returns the error with which a program is certain to fail, or nil.
func (f Foresight) Failure(ctx context.Context, p *Program) error {
	q, err := gojq.Parse(p.text)
	if err != nil {
		return err
	}
	return f.failure(ctx, q)
}

// NeverHolds reports whether a condition is certain to fail or to be false. cause is nil if it may be false.
func (f Foresight) NeverHolds(ctx context.Context, p *Program) (never bool, cause error) {
	q, err := gojq.Parse(p.text)
	if err != nil {
		return true, err
	}
	if err := f.failure(ctx, q); err != nil {
		return true, err
	}
	return f.neverHolds(ctx, q), nil
}

func (f Foresight) neverHolds(ctx context.Context, q *gojq.Query) bool {
	if value, known, err := f.evaluate(ctx, q); known {
		return err != nil || value != true
	}
	switch {
	case len(q.FuncDefs) > 0:
		return false
	case q.Op == gojq.OpAnd:
		return f.neverHolds(ctx, q.Left) || f.neverHolds(ctx, q.Right)
	case q.Op == gojq.OpOr:
		return f.neverHolds(ctx, q.Left) && f.neverHolds(ctx, q.Right)
	case isBare(q, gojq.TermTypeQuery):
		return f.neverHolds(ctx, q.Term.Query)
	case isBare(q, gojq.TermTypeIf):
		branch, _ := f.branch(ctx, q.Term.If)
		return branch != nil && f.neverHolds(ctx, branch)
	}
	return f.failure(ctx, q) != nil
}

// failure enters only parts whose lack of a value also leaves the whole program without one.
func (f Foresight) failure(ctx context.Context, q *gojq.Query) error {
	if q == nil || len(q.FuncDefs) > 0 {
		return nil
	}
	if _, known, err := f.evaluate(ctx, q); known {
		return err
	}
	switch q.Op {
	case gojq.OpPipe:
		return f.pipeFailure(ctx, q)
	case gojq.OpAnd, gojq.OpOr:
		if left, _, _ := f.evaluate(ctx, q.Left); left == (q.Op == gojq.OpAnd) {
			return f.failure(ctx, q.Right)
		}
		return f.failure(ctx, q.Left)
	case gojq.OpAssign, gojq.OpUpdateAdd, gojq.OpUpdateSub, gojq.OpUpdateMul, gojq.OpUpdateDiv, gojq.OpUpdateMod:
		if q.Left.Term != nil && q.Left.Term.Type == gojq.TermTypeIndex {
			return f.firstFailure(ctx, q.Right, q.Left)
		}
		return f.failure(ctx, q.Right)
	case gojq.OpModify: // as in .a |= . + $event.data.a
		if r := q.Right; topField(q.Left) != "" && r.Left != nil && isInput(r.Left) && ignoresInput(r.Right) {
			return f.failure(ctx, q.Right)
		}
	case gojq.OpAdd, gojq.OpSub, gojq.OpMul, gojq.OpDiv, gojq.OpMod, gojq.OpEq, gojq.OpNe, gojq.OpLt, gojq.OpLe, gojq.OpGt, gojq.OpGe:
		if !isBare(q.Left, gojq.TermTypeNull) && !isBare(q.Right, gojq.TermTypeNull) {
			return f.firstFailure(ctx, q.Left, q.Right)
		}
	}
	if q.Term != nil {
		return f.termFailure(ctx, q.Term)
	}
	return nil
}

func (f Foresight) firstFailure(ctx context.Context, all ...*gojq.Query) error {
	for _, q := range all {
		if err := f.failure(ctx, q); err != nil {
			return err
		}
	}
	return nil
}

func (f Foresight) pipeFailure(ctx context.Context, q *gojq.Query) error {
	switch {
	case len(q.Patterns) == 0:
		return f.firstFailure(ctx, q.Left, q.Right)
	case len(q.Patterns) > 1 || strings.Contains(q.Patterns[0].String(), "$event"):
		return nil
	case bindsWithoutInput(q.Left, q.Patterns):
		f.bindings += q.Left.String() + " as " + q.Patterns[0].String() + " | "
	default: // the new variable may hide an earlier one
		f.bindings = ""
	}
	return f.failure(ctx, q.Right)
}

func (f Foresight) termFailure(ctx context.Context, t *gojq.Term) error {
	var parts []*gojq.Query
	switch {
	case slices.ContainsFunc(t.SuffixList, func(s *gojq.Suffix) bool { return s.Index == nil }): // [] or ?
	case t.Type == gojq.TermTypeIndex:
		parts = append(parts, t.Index.Start)
		for _, s := range t.SuffixList {
			parts = append(parts, s.Index.Start)
		}
	case len(t.SuffixList) > 0:
	case t.Type == gojq.TermTypeQuery:
		parts = append(parts, t.Query)
	case t.Type == gojq.TermTypeObject:
		for _, pair := range t.Object.KeyVals {
			parts = append(parts, pair.KeyQuery, pair.Val)
		}
	case t.Type == gojq.TermTypeIf:
		branch, undecided := f.branch(ctx, t.If)
		parts = append(parts, branch, undecided)
	}
	return f.firstFailure(ctx, parts...)
}

// branch returns the branch that the event selects, or else the first condition that it does not decide.
func (f Foresight) branch(ctx context.Context, t *gojq.If) (selected, undecided *gojq.Query) {
	for _, b := range slices.Concat([]*gojq.IfElif{{Cond: t.Cond, Then: t.Then}}, t.Elif) {
		switch value, _, _ := f.evaluate(ctx, b.Cond); value {
		case true:
			return b.Then, nil
		case false:
		default:
			return nil, b.Cond
		}
	}
	return t.Else, nil
}

// evaluate runs a part, if the event alone decides its result.
func (f Foresight) evaluate(ctx context.Context, q *gojq.Query) (value any, known bool, _ error) {
	if !ignoresInput(q) {
		return nil, false, nil
	}
	p := eventParts.compile(f.bindings + q.String())
	if p == nil || slices.ContainsFunc(f.Unknown, func(name string) bool { return p.Named("$event").Member(name) != nil }) {
		return nil, false, nil
	}
	value, err := p.Run(ctx, nil, f.Event)
	if err == nil {
		return value, true, nil
	}
	isEventsFault := errors.Is(err, firn.ErrProgram) && ctx.Err() == nil && !GaveNoValue(err) && !GaveSeveralValues(err)
	if !isEventsFault {
		return nil, false, nil
	}
	return nil, true, err
}

// partCache saves compiling the same parts for each of many schedules.
type partCache struct {
	mu       sync.Mutex
	programs map[string]*Program
}

const cachedPartsMax = 1024

var eventParts = partCache{programs: map[string]*Program{}}

// compile returns nil for a part that needs other variables than $event.
func (c *partCache) compile(text string) *Program {
	c.mu.Lock()
	p, found := c.programs[text]
	c.mu.Unlock()
	if found {
		return p
	}
	if plain, err := Compile(text, "$event"); err == nil {
		p, _ = plain.Strict() // nil after an error
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.programs) >= cachedPartsMax {
		clear(c.programs)
	}
	c.programs[text] = p
	return p
}
