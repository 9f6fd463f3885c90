package dryrun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/namecheck"
)

// expressions returns all of a follower whose names are checked.
func (f *Follower) expressions() []*namecheck.Expression {
	all := slices.Concat(namecheck.RulesOf("the rule", f.Fold), namecheck.ColumnsOf(f.Fold, f.Columns))
	for _, p := range []*jq.Program{f.Key, f.Each, f.Replace} {
		name := "the list"
		if p == f.Key {
			name = "the key"
		}
		if p != nil {
			all = append(all, &namecheck.Expression{Name: name, Program: p, IsKey: p == f.Key, HasRule: f.Fold.HasRule, At: []string{p.String()}})
		}
	}
	var item *jq.Mention
	if f.Each != nil {
		item = cmp.Or(f.Each.Result(), &jq.Mention{Variable: "$item"})
	}
	remembered := namecheck.StateOf(f.Memory)
	for _, e := range all {
		e.Remembered, e.Memory, e.Item = remembered, f.Memory, item
	}
	if f.Memory != nil {
		all = append(all, namecheck.RulesOf("the rule under remember", f.Memory)...)
	}
	if f.Class == firn.FoldDefinition {
		all = slices.Concat(all, namecheck.ConstraintsOf(f.Fold), namecheck.StateFieldsOf(f.Fold))
	}
	return all
}

// findSlips returns the names that the observed expressions mention in vain.
func (w *observer) findSlips(ctx context.Context, names *Names) (_ []namecheck.Slip, err error) {
	declared, err := names.declarations()
	if err != nil {
		return nil, err
	}
	scope := namecheck.Scope{Declared: *declared, Categories: w.filter.categories(), Empty: w.empty, NoValues: w.options.NoValues, Done: ctx.Done()}
	if names.before != nil {
		scope.Before = names.before.Schemas
	}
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
	return slips, cmp.Or(err, ctx.Err())
}

func (w *observer) slipNotes() (notes []string) {
	for _, slip := range w.slips {
		if (slip.OfSchema || slip.Unset) && w.locate != nil {
			slip.Text += " (" + w.locate(slip.Expression.At) + ")"
		}
		notes = append(notes, slip.Text)
	}
	slices.Sort(notes)
	return notes
}

// noteLostFields has the notes on the definitions that stay as they are, and name what the schemas no longer have.
func (c *comparison) noteLostFields(ctx context.Context, names *Names) error {
	if !slices.ContainsFunc(c.Next, func(d firn.Definition) bool { return d.Class == firn.SchemaDefinition }) {
		return nil
	}
	var unchanged []*observed
	add := func(subject string, w *observer) {
		if !slices.ContainsFunc(c.observed, func(other *observed) bool { return other.subject == subject }) {
			unchanged = append(unchanged, &observed{observer: w, subject: subject})
		}
	}
	for _, u := range c.after.upcasters {
		add("upcaster "+u.Name, &observer{class: firn.UpcasterDefinition, filter: Filter{Categories: []string{u.Category}}, names: namecheck.NewChecker(namecheck.PathsOf(u)...)})
	}
	for _, f := range c.after.followers {
		add(f.String(), &observer{filter: Filter{Categories: f.categories()}, names: namecheck.NewChecker(f.expressions()...)})
	}
	if err := c.showChangedCategories(ctx, unchanged); err != nil {
		return err
	}
	for _, w := range unchanged {
		w.slips = w.names.Slips(namecheck.Scope{Declared: *names.declared, Before: names.before.Schemas, OnlyNew: true, Categories: w.filter.Categories, Done: ctx.Done()})
		c.AddNotes(w.subject, w.slipNotes(), nil)
	}
	return ctx.Err()
}

// showChangedCategories shows the events whose schemas change, since types without a schema may have a field too.
func (c *comparison) showChangedCategories(ctx context.Context, all []*observed) error {
	if all == nil {
		return nil
	}
	var categories []string
	for _, s := range c.Schemas {
		categories = append(categories, s.Category)
	}
	for _, category := range widestCategories(categories) {
		err := c.eachEvent(ctx, eventsOf(category), prefixQuery(prefixOf(category)), func(stored *firn.Event) error {
			e, err := c.after.shown(ctx, *stored)
			for _, w := range all {
				switch {
				case w.filter.Categories[0] != "" && !slices.Contains(w.filter.Categories, firn.Category(e.Stream)):
				case w.class == firn.UpcasterDefinition:
					w.names.Watch(stored)
				default:
					w.names.Watch(&e.Event)
				}
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// findIneffective reports the constraints that name something impossible, unless they did so before the change.
func (c *comparison) findIneffective(w *observed, names *Names) {
	fold := w.filter.fold
	if w.class != firn.FoldDefinition || !fold.Constrained() {
		return
	}
	var known []namecheck.Slip
	if before := c.before.folds[fold.Name()]; before != nil {
		scope := namecheck.Scope{Declared: *names.before, Categories: []string{before.Category()}}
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
