package deploy

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/upcaster"
)

// Package dryrun has the notes on folds, views, upcasters and schemas. These are the notes on the other items.

// findWarnings notes likely mistakes in the groups, roles and limits that change, and forgotten upcasters.
func (p *Plan) findWarnings(ctx context.Context, store Store) error {
	var definitions []firn.Definition
	for _, item := range p.after {
		if item.Kind == Upcaster || item.Kind == Fold || item.Kind == Schema {
			d := item.definition()
			d.Numbers = firn.DecimalNumbers // any text can be read with them, and no rule is run
			definitions = append(definitions, d)
		}
	}
	o := Trial{p.state, p.parsers}.options(&p.options)
	o.Definitions = dryrun.ByClass(definitions)
	names, err := dryrun.NewNames(store, o)
	if err != nil {
		return err
	}
	for _, c := range p.Changes {
		if c.Action != Create && c.Action != Update {
			continue
		}
		var known []string
		notes, err := c.notes(ctx, names)
		if err == nil && notes != nil && c.before != nil {
			known, err = c.before.notes(ctx, names)
		}
		if err != nil {
			return err
		}
		p.AddNotes(c.Item.String(), notes, known)
	}
	for _, item := range p.Unlisted {
		p.noteForgotten(item)
	}
	return nil
}

// ExampleNotes returns the notes that a plan would have, from the events of tests.
func (s *Set) ExampleNotes(ctx context.Context, histories [][]dryrun.Example) ([]string, error) {
	all, names, err := dryrun.ExampleNotes(ctx, s.Definitions(), histories, s.parsers.View, s.locate)
	for i := 0; i < len(s.Items) && err == nil; i++ {
		var notes []string
		notes, err = s.Items[i].notes(ctx, names)
		all = append(all, dryrun.About(s.Items[i].String(), notes)...)
	}
	return all, err
}

// locate is a [dryrun.Locator]. It returns the last of the keys and values that it finds, one after the other.
func (s *Set) locate(subject string, at []string) string {
	d := s.Items[slices.IndexFunc(s.Items, func(i *Item) bool { return i.String() == subject })].document
	found := d.Root
	var visit func(*strictyaml.Node)
	visit = func(n *strictyaml.Node) {
		if len(at) > 0 && n.Content == nil && strings.TrimSpace(n.Value) == strings.TrimSpace(at[0]) {
			found, at = n, at[1:]
		}
		for _, child := range n.Content {
			visit(child)
		}
	}
	visit(d.Root)
	return d.Place(found)
}

// notes returns those on a file's group, role or limit.
func (i *Item) notes(ctx context.Context, names *dryrun.Names) ([]string, error) {
	var filter dryrun.Filter
	switch {
	case i.absent() || i.Kind.isDefinition():
		return nil, nil
	case i.Kind == Group:
		filter = dryrun.GroupFilter(&i.group)
	case i.Kind == Limit:
		filter.Categories = []string{i.Name}
	case i.Kind == Role:
		for _, rule := range slices.Concat(i.rules.Allow, i.rules.Deny) {
			filter.Prefixes = append(filter.Prefixes, rule.Prefix)
		}
		filter.Prefixes = slices.Compact(slices.Sorted(slices.Values(filter.Prefixes)))
	}
	return names.Unmatched(ctx, filter)
}

// noteForgotten is for an item that no file names. Unlike the others, an upcaster that stays after its
// commit is reverted changes what everything else reads. It is only a remark, because other files may
// define the upcaster, and the plan compares what the change does to folds and views anyway.
func (p *Plan) noteForgotten(i *Item) {
	if p.options.Excerpt || i.Kind != Upcaster || !i.stored.Applied {
		return
	}
	u, err := upcaster.ParseOutline(i.source)
	if err == nil && u.Steps() == 0 {
		return
	}
	p.Notes = append(p.Notes, fmt.Sprintf("%s: firn apply created it and no file defines it, but its steps still change the events for all readers; "+
		"to remove it, apply {upcaster: %s, absent: true}", i, i.Name))
}

// mayRead reports whether an item may depend on the events of a category; "" is any.
func (p *Plan) mayRead(i *Item, category string) bool {
	if !i.Kind.isDeployed() {
		return false
	}
	d := &Document{text: i.Text}
	if category == "" || d.parse() != nil {
		return true
	}
	if own := d.Get("category"); own != nil {
		return own.Value == category || slices.ContainsFunc(own.Content, func(n *strictyaml.Node) bool { return n.Value == category })
	}
	fold := find(p.after, &Item{Kind: Fold, Name: d.textOf(string(Fold))})
	return i.Kind != View || fold == nil || p.mayRead(fold, category)
}
