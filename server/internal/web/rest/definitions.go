package rest

import (
	"cmp"
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dependents"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/service"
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

// List the active folds, views, upcasters or schemas.
func listDefinitions(ctx context.Context, c *Call) (*jsonapi.DefinitionList, error) {
	class, at, consistency := c.class(), c.Point("at", false), c.Consistency()
	if c.Err != nil {
		return nil, c.Err
	}
	all, err := c.Guard.Definitions(ctx, class, at, consistency)
	return &jsonapi.DefinitionList{Definitions: mapped(all, jsonapi.DefinitionOf)}, err
}

func (c *Call) versions(ctx context.Context) ([]firn.Definition, error) {
	class, consistency := c.class(), c.Consistency()
	if c.Err != nil {
		return nil, c.Err
	}
	return c.Guard.DefinitionVersions(ctx, class, c.name(), consistency)
}

// List all versions of a definition, oldest first.
func listVersions(ctx context.Context, c *Call) (*jsonapi.DefinitionList, error) {
	all, err := c.versions(ctx)
	return new(versionList(all)), err
}

func versionList(versions []firn.Definition) jsonapi.DefinitionList {
	_, managed := firn.LastApplied(versions)
	return jsonapi.DefinitionList{Definitions: mapped(versions, jsonapi.DefinitionOf), Managed: managed}
}

// Show a definition.
//
//   - version {type: integer}: The default is the active version
func getDefinition(ctx context.Context, c *Call) (*jsonapi.Definition, error) {
	version := c.Number("version")
	all, err := c.versions(ctx)
	if err != nil {
		return nil, err
	}
	for i := range all {
		if d := &all[i]; d.Version == version || version == 0 && i == len(all)-1 && len(d.Source) > 0 {
			return new(jsonapi.DefinitionOf(d)), nil
		}
	}
	return nil, firn.Errorf(firn.ErrNotFound, "the %s %s has no version %s; add /versions to the path to list its versions", c.class(), c.name(), cmp.Or(c.Text("version"), "in force"))
}

// Create a new version of a definition. To roll back, send an older source.
//
// The node first plans the change on all events that it concerns, which takes as long as it needs unless you set
// `timeout`. The problem `invalid` lists in `unaccepted` each harmful finding and likely mistake that is not accepted.
//
//   - Firn-Progress
//   - Idempotency-Key
func putDefinition(ctx context.Context, c *Call, r *jsonapi.DefineRequest) (*jsonapi.Definition, error) {
	if r.Source == "" {
		return nil, invalid("source is empty; send the definition's text, or use DELETE to delete it")
	}
	if r.Plan != "" && !deploy.IsFingerprint(r.Plan) {
		return nil, invalid("plan is %.80q; send the fingerprint from POST /v1/checks/plan", r.Plan)
	}
	o := firn.DefineOptions{Numbers: r.Numbers, Force: r.Force}
	return c.define(ctx, []byte(r.Source), r.Expect.Expectation, o, deploy.Acceptance{Names: r.Accept, Fingerprint: r.Plan})
}

// Delete a definition. Its version history is kept.
//
// It is planned like a new version.
//
//   - expect {type: integer}: Delete it only if this version is active
//   - accept {type: array, items: {type: string}}: The names of the harmful findings and likely mistakes to accept
//   - Firn-Progress
//   - Idempotency-Key
func deleteDefinition(ctx context.Context, c *Call) (*jsonapi.Definition, error) {
	expect := firn.Exists
	if c.Values.Has("expect") {
		expect = firn.At(firn.Revision(c.Number("expect")))
	}
	return c.define(ctx, nil, expect, firn.DefineOptions{}, deploy.Acceptance{Names: c.List("accept")})
}

func (c *Call) define(ctx context.Context, source []byte, expect firn.Expectation, o firn.DefineOptions, a deploy.Acceptance) (*jsonapi.Definition, error) {
	class := c.class()
	if c.Err != nil {
		return nil, c.Err
	}
	if class == firn.TagsDefinition {
		return nil, invalid("the rules for tags are part of upcasters; change the upcaster that derives %.128q", c.name())
	}
	if err := c.awaitMajority(ctx); err != nil {
		return nil, err
	}
	var change *dependents.UpcasterChange
	if class == firn.UpcasterDefinition {
		var err error
		if change, err = c.upcasterChange(ctx, c.name(), source); err != nil {
			return nil, err
		}
	}
	planning := service.Planning{Begin: c.beginPlan, Review: func(p *deploy.Plan) error { return requireAccepted(p, a) }}
	d, err := c.Guard.DefinePlanned(ctx, c.changeID(), firn.Definition{Class: class, Name: c.name(), Source: source}, expect, o, planning)
	done := jsonapi.DefinitionOf(&d)
	if err == nil && change != nil {
		done.Affected = c.affectedBy(ctx, change)
	}
	return &done, err
}
