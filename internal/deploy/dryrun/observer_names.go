package dryrun

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/namecheck"
)

// expressions returns all of a follower whose names are checked.
func (f *Follower) expressions() []*namecheck.Expression {
	all := namecheck.RulesOf(string(OnRule), f.Fold)
	for _, r := range f.Rules {
		if r.Role == KeyRule || r.Role == ListRule {
			all = append(all, &namecheck.Expression{Name: string(r.Role), Program: r.Program})
		}
	}
	remembered := namecheck.StateOf(f.Memory)
	for _, e := range all {
		e.Remembered = remembered
	}
	if f.Memory != nil {
		all = append(all, namecheck.RulesOf(string(RememberRule), f.Memory)...)
	}
	if f.Class == firn.FoldDefinition {
		all = append(all, namecheck.ConstraintsOf(f.Fold)...)
	}
	return all
}

// findSlips returns the names that the observed expressions mention in vain.
func (w *observer) findSlips(ctx context.Context, names *Names) (_ []namecheck.Slip, err error) {
	declared, err := names.declarations()
	if err != nil {
		return nil, err
	}
	scope := namecheck.Scope{Declared: *declared, Categories: w.filter.categories(), NoValues: w.options.NoValues}
	if w.filter.fold != nil && w.class == firn.FoldDefinition {
		scope.Declared = scope.With(w.filter.fold)
	}
	scope.IsStored = func(typ string) (exists bool) {
		failed := names.limited(ctx, func(ctx context.Context) (err error) {
			exists, err = names.hasTypeIn(ctx, scope.Categories, typ)
			return err
		})
		if !errors.Is(failed, errNamesLate) && !errors.Is(failed, firn.ErrForbidden) { // then the watched events decide
			err = errors.Join(err, failed)
		}
		return exists
	}
	slips := w.names.Slips(scope)
	return slips, err
}

// slipNotes leaves out the fields that have a note as operands.
func (w *observer) slipNotes() (notes []string) {
	for _, slip := range w.slips {
		if !w.notedOperands[operandKey{program: slip.Expression.Program, path: slip.Word}] {
			notes = append(notes, slip.Text)
		}
	}
	return capped(notes)
}

// findIneffective reports the constraints that name something impossible, unless they did so before the change.
func (c *comparison) findIneffective(w *observed) {
	fold := w.filter.fold
	if w.class != firn.FoldDefinition || !fold.Constrained() {
		return
	}
	var known []namecheck.Slip
	if before := c.before.folds[fold.Name()]; before != nil {
		scope := namecheck.Scope{Declared: c.before.declared(), Categories: []string{before.Category()}}
		known = namecheck.NewChecker(namecheck.ConstraintsOf(before)...).Slips(scope)
	}
	for _, constraint := range namecheck.ConstraintsOf(fold) {
		var words []string
		for _, slip := range w.slips {
			isSame := func(old namecheck.Slip) bool {
				return old.Disables && old.Word == slip.Word && old.Expression.Name == constraint.Name
			}
			if slip.Disables && slip.Expression.Name == constraint.Name && !slices.ContainsFunc(known, isSame) {
				words = append(words, slip.Word)
			}
		}
		if words != nil {
			text := fmt.Sprintf("%s can never apply as written, because %s cannot occur", constraint.Name, strings.Join(words, " and "))
			c.Findings = append(c.Findings, Finding{Kind: Ineffective, Subject: w.subject, Harmful: true, Text: text})
		}
	}
}
