package deploy

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/internal/deploy/dependents"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/strictyaml"
)

func (i *Item) parseRole(d *Document) {
	d.Allow("a role", "role", "allow", "deny", "force")
	if _, err := firn.ParseRole(i.Name); err == nil || i.Name == "none" {
		d.Fault(d.Root, "the role %s is built in and cannot be changed; choose another name", i.Name)
	}
	rulesOf := func(key string) (all []firn.Rule) {
		for _, text := range d.listOf(key) {
			rule, err := firn.ParseRule(text)
			if err != nil {
				d.Fault(d.Get(key), "%v", err)
			}
			all = append(all, rule)
		}
		if n := d.Get(key); n != nil && isSplitRule(n) {
			d.Fault(n, `in brackets, YAML splits a rule at its comma; put each rule in quotes, as in ["read,append:order-"]`)
		}
		return all
	}
	rules := firn.Rules{Allow: rulesOf("allow"), Deny: rulesOf("deny")}
	i.rules, i.force = rules, d.isTrue("force")
	i.source, i.Text = rules.Source(), roleText(i.Name, rules)
	if _, err := firn.ParseRules(i.source); err != nil && d.Count() == 0 {
		d.Fault(d.Root, "%v", err)
	}
}

// isSplitRule recognises [read,append:order-], which would allow reading every stream.
func isSplitRule(list *strictyaml.Node) bool {
	for i := 1; i < len(list.Content); i++ {
		first, next := list.Content[i-1], list.Content[i]
		plain := first.Style == 0 && next.Style == 0
		if plain && next.Line == first.Line && next.Column == first.Column+len(first.Value)+len(",") {
			return true
		}
	}
	return false
}

func roleText(name string, rules firn.Rules) []byte {
	texts := func(rules []firn.Rule) (all []string) {
		for _, rule := range rules {
			all = append(all, rule.String())
		}
		return all
	}
	var w yamlWriter
	w.text("role", name)
	w.list("allow", texts(rules.Allow))
	w.list("deny", texts(rules.Deny))
	if access.NeedsForce(rules) {
		w.WriteString("force: true\n")
	}
	return w.Bytes()
}

// checkRoles refuses to delete a role that a user has, and a slip in a prefix. It says what its users can no longer do.
func (p *Plan) checkRoles(ctx context.Context, store Store) error {
	next := p.definitions(func(c *Change) bool { return c.Kind == Role })
	if next == nil {
		return nil
	}
	users, err := store.Definitions(ctx, firn.UserDefinition, firn.Point{})
	if err != nil {
		return err
	}
	if err := p.checkRolesUnused(users); err != nil {
		return err
	}
	if err := p.checkPrefixes(ctx, store); err != nil {
		return err
	}
	roles := p.state.definitions(func(k Kind) bool { return k == Role })
	notes, breaks, err := accessNotes(ctx, store, &dryrun.Change{InForce: slices.Concat(users, roles), Next: next})
	for _, note := range notes {
		p.Findings = append(p.Findings, dryrun.Finding{Kind: dryrun.Access, Subject: "roles", Harmful: breaks, Text: note})
	}
	return err
}

// accessNotes is [dependents.UserNotes] for a change of users and roles.
func accessNotes(ctx context.Context, store Store, change *dryrun.Change) (notes []string, breaks bool, _ error) {
	before, err := usersAmong(change.InForce)
	if err != nil {
		return nil, false, err
	}
	after, err := usersAmong(change.After())
	if err != nil {
		return nil, false, err
	}
	return dependents.UserNotes(ctx, store, before, after)
}

func usersAmong(all []firn.Definition) (dependents.Users, error) {
	byClass := map[firn.DefinitionClass][]firn.Definition{}
	for _, d := range all {
		byClass[d.Class] = append(byClass[d.Class], d)
	}
	return dependents.UsersOf(byClass[firn.UserDefinition], byClass[firn.RoleDefinition])
}

func (p *Plan) checkRolesUnused(users []firn.Definition) error {
	for i := range users {
		user, err := firn.ParseUser(&users[i])
		if err != nil {
			return err
		}
		for _, c := range p.Changes {
			if c.Kind == Role && c.Action == Delete && slices.Contains(user.Roles, c.Name) {
				return c.fault("the user %s still has the %s; remove it from all users first", user.Name, c.Item)
			}
		}
	}
	return nil
}

func (p *Plan) checkPrefixes(ctx context.Context, store Store) error {
	for _, c := range p.Changes {
		if c.Kind != Role || c.force {
			continue
		}
		var stored firn.Rules
		if c.before != nil {
			stored = c.before.rules
		}
		if err := access.CheckPrefixes(ctx, store, stored, c.rules, "add force: true to the role"); errors.Is(err, firn.ErrInvalid) {
			return c.fault("%v", err)
		} else if err != nil {
			return err
		}
	}
	return nil
}

func applyRole(ctx context.Context, store Target, c *Change) error {
	expect := firn.None
	if c.before != nil {
		expect = firn.At(firn.Revision(c.before.stored.Version))
	}
	_, err := store.DefineWithOptions(ctx, firn.NewID(), firn.RoleDefinition, c.Name, c.source, expect, firn.DefineOptions{Force: true}) // the plan has checked it
	return err
}
