package service

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/snapshot/history"
)

// The check of names reads only the last events of a long stream, so that it does not double the work.
const (
	bisectNamesEvents = 1000
	bisectWarningsMax = 8
)

// misspeltIn returns a warning for each name that a bisection's condition mentions in vain.
func (l *look) misspeltIn(ctx context.Context, where string, p *history.Past) (warnings []string) {
	program, err := jq.Compile(where, "$event")
	if err != nil {
		return nil
	}
	checker := namecheck.NewChecker(&namecheck.Expression{Name: "the condition", Program: program, State: namecheck.StateOf(l.fold)})
	from := max(p.Begin, p.End-min(p.End, bisectNamesEvents))
	for e, err := range p.Source.Events(ctx, from, p.End) {
		if err != nil {
			return nil // the search has its result, which does not depend on this
		}
		checker.Watch(&e)
	}
	declared := namecheck.Declared{Folds: []*snapshot.Declared{l.fold}, Upcasters: l.shapes.upcasters}
	for _, slip := range checker.Slips(namecheck.Scope{Declared: declared, Categories: []string{firn.Category(l.stream)}}) {
		warnings = append(warnings, slip.Text)
	}
	return warnings[:min(len(warnings), bisectWarningsMax)]
}
