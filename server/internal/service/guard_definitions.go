package service

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/server/internal/security"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/query"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// Define is [Service.Define]. Definitions affect everybody, so it needs the right to define, and for
// users and roles an admin. The exception is that every user may change its own token.
func (g Guard) Define(ctx context.Context, id firn.ID, class firn.DefinitionClass, name string, text []byte, expect firn.Expectation, o firn.DefineOptions) (firn.Definition, error) {
	return g.define(ctx, definitionChange{id: id, class: class, name: name, expect: expect, DefineOptions: o}, text)
}

func (g Guard) define(ctx context.Context, asked definitionChange, text []byte) (firn.Definition, error) {
	class, name := asked.class, asked.name
	authorize := func() (_ author, allowed []byte, err error) {
		who, err := g.identify(ctx)
		if err != nil {
			return author{}, nil, err
		}
		by, doing := author{who.Name, who.Account}, "define "+class.String()+"s"
		if !grantsAccess(class) {
			return by, text, g.refused(who, who.Require(firn.RightDefine, doing, ""))
		}
		if class == firn.UserDefinition && who.FromProvider() && name == who.UserName() && setsToken(text) {
			return by, nil, g.refused(who, firn.Errorf(firn.ErrForbidden, "an identity provider's token cannot be exchanged for a token of its user %s, which would outlast it", name))
		}
		if who.Admin() || class != firn.UserDefinition || name != who.Name || len(text) == 0 {
			return by, text, g.refused(who, who.RequireAdmin(doing))
		}
		change, err := firn.ParseUserChange(text)
		if err == nil {
			err = g.refused(who, who.LimitOwnChange(who.caller, &change))
		}
		return by, change.Source(), err
	}
	if _, _, err := authorize(); err != nil { // before it waits for others
		return firn.Definition{}, err
	}
	return g.s.defineAuthorized(ctx, asked, authorize)
}

// Definitions is [Service.Definitions]. The caller sees the definitions that
// apply to streams on which it has a right, and with the right to define all. Only an admin sees
// users and roles.
func (g Guard) Definitions(ctx context.Context, class firn.DefinitionClass, at firn.Point, c firn.Consistency) ([]firn.Definition, error) {
	who, err := g.requireClass(ctx, class, &c)
	if err != nil {
		return nil, err
	}
	all, err := g.s.Definitions(ctx, class, at, c)
	return slices.DeleteFunc(all, func(d firn.Definition) bool { return !seesDefinition(who.Account, &d) }), err
}

// DefinitionVersions is [Service.DefinitionVersions], without the versions that the caller may not see.
// If the last text is one of those it gets none, so that it takes no older one to be in force.
func (g Guard) DefinitionVersions(ctx context.Context, class firn.DefinitionClass, name string, c firn.Consistency) ([]firn.Definition, error) {
	who, err := g.requireClass(ctx, class, &c)
	if err != nil {
		return nil, err
	}
	all, err := g.s.DefinitionVersions(ctx, class, name, c)
	if err != nil {
		return nil, err
	}
	var seen []firn.Definition
	hidesLast := false
	for _, d := range all {
		if len(d.Source) > 0 {
			hidesLast = !seesDefinition(who.Account, &d)
		}
		if !hidesLast {
			seen = append(seen, d)
		}
	}
	if hidesLast {
		return nil, firn.Errorf(firn.ErrNotFound, "the %s %s has never been defined", class, name)
	}
	return seen, nil
}

func setsToken(userChange []byte) bool {
	change, err := firn.ParseUserChange(userChange)
	return err == nil && change.Token != nil
}

func grantsAccess(class firn.DefinitionClass) bool {
	return class == firn.UserDefinition || class == firn.RoleDefinition
}

func (g Guard) requireClass(ctx context.Context, class firn.DefinitionClass, c *firn.Consistency) (principal, error) {
	who, err := g.identifyAt(ctx, c)
	if err == nil && grantsAccess(class) {
		err = g.refused(who, who.RequireAdmin("see the "+class.String()+"s"))
	}
	return who, err
}

func seesDefinition(u *security.Account, d *firn.Definition) bool {
	if u.CoversAll(firn.RightRead, "") || u.Defines() {
		return true
	}
	switch d.Class {
	case firn.GroupDefinition:
		settings, _, err := group.Decode(d.Name, d.Source)
		return err == nil && principal{Account: u}.seesGroup(&settings)
	case firn.FoldDefinition:
		f, err := snapshot.ParseStored(d)
		return err == nil && u.UsesCategory(f.Category())
	case firn.ViewDefinition:
		v, err := definition.Parse(d.Source, false)
		return err == nil && query.MayQuery(v, sqlCaller{who: &principal{Account: u}})
	case firn.UpcasterDefinition:
		up, err := upcaster.ParseStored(d)
		return err == nil && u.UsesCategory(up.Category)
	case firn.SchemaDefinition:
		of, _, err := parseSchema(d.Source)
		return err == nil && u.UsesCategory(of.category)
	}
	return false
}
