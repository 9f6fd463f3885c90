package rest

import (
	"cmp"
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dependents"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

var classes = map[string]firn.DefinitionClass{
	"folds": firn.FoldDefinition, "views": firn.ViewDefinition,
	"upcasters": firn.UpcasterDefinition, "schemas": firn.SchemaDefinition, "tags": firn.TagsDefinition,
}

func (c *Call) class() firn.DefinitionClass {
	kind := c.Request.PathValue("kind")
	if classes[kind] == 0 {
		c.Fail("unknown definition kind %.40q; use folds, views, upcasters, schemas or tags", kind)
	}
	return classes[kind]
}

func definitionOf(d *firn.Definition) jsonapi.Definition {
	return jsonapi.Definition{Name: d.Name, Version: d.Version, Position: d.Position, Time: d.Time, Actor: d.Actor, Source: string(d.Source), Numbers: d.Numbers, Applied: d.Applied}
}

func listDefinitions(ctx context.Context, c *Call) (any, error) {
	class, at, consistency := c.class(), c.Point("at", false), c.Consistency()
	if c.Err != nil {
		return nil, c.Err
	}
	all, err := c.Guard.Definitions(ctx, class, at, consistency)
	return jsonapi.DefinitionList{Definitions: mapped(all, definitionOf)}, err
}

func (c *Call) versions(ctx context.Context) ([]firn.Definition, error) {
	class, consistency := c.class(), c.Consistency()
	if c.Err != nil {
		return nil, c.Err
	}
	return c.Guard.DefinitionVersions(ctx, class, c.name(), consistency)
}

func listVersions(ctx context.Context, c *Call) (any, error) {
	all, err := c.versions(ctx)
	return versionList(all), err
}

func versionList(versions []firn.Definition) jsonapi.DefinitionList {
	_, managed := firn.LastApplied(versions)
	return jsonapi.DefinitionList{Definitions: mapped(versions, definitionOf), Managed: managed}
}

func getDefinition(ctx context.Context, c *Call) (any, error) {
	version := c.Number("version")
	all, err := c.versions(ctx)
	if err != nil {
		return nil, err
	}
	for i := range all {
		if d := &all[i]; d.Version == version || version == 0 && i == len(all)-1 && len(d.Source) > 0 {
			return definitionOf(d), nil
		}
	}
	return nil, firn.Errorf(firn.ErrNotFound, "the %s %s has no version %s; add /versions to the path to list its versions", c.class(), c.name(), cmp.Or(c.Text("version"), "in force"))
}

func putDefinition(ctx context.Context, c *Call, r *jsonapi.DefineRequest) (any, error) {
	if r.Source == "" {
		return nil, invalid("source is empty; send the definition's text, or use DELETE to delete it")
	}
	return c.define(ctx, []byte(r.Source), r.Expect.Expectation, firn.DefineOptions{Numbers: r.Numbers, Force: r.Force, Weaken: r.Weaken})
}

func deleteDefinition(ctx context.Context, c *Call) (any, error) {
	expect := firn.Exists
	if c.Values.Has("expect") {
		expect = firn.At(firn.Revision(c.Number("expect")))
	}
	return c.define(ctx, nil, expect, firn.DefineOptions{Weaken: c.Flag("weaken")})
}

func (c *Call) define(ctx context.Context, source []byte, expect firn.Expectation, o firn.DefineOptions) (any, error) {
	class := c.class()
	if c.Err != nil {
		return nil, c.Err
	}
	if class == firn.TagsDefinition {
		return nil, invalid("the rules for tags are part of upcasters; change the upcaster that derives %.128q", c.name())
	}
	var change *dependents.UpcasterChange
	if class == firn.UpcasterDefinition {
		var err error
		if change, err = c.upcasterChange(ctx, c.name(), source); err != nil {
			return nil, err
		}
	}
	d, err := c.Guard.Define(ctx, c.changeID(), class, c.name(), source, expect, o)
	done := definitionOf(&d)
	if err == nil && change != nil {
		done.Affected = c.affectedBy(ctx, change)
	}
	return done, err
}
