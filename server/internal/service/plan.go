package service

import (
	"cmp"
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/server/wire"
)

// Parsers check files of definitions as a node would.
func Parsers() deploy.Parsers {
	return deploy.Parsers{View: ParseView, Group: func(g firn.Group) (firn.Group, error) {
		g = group.WithDefaults(g)
		return g, group.Check(&g)
	}}
}

// GroupOf returns the settings in a version of a group.
func GroupOf(d *firn.Definition) (firn.Group, error) {
	g, _, err := group.Decode(d.Name, d.Source)
	return g, err
}

// Plan returns what firn apply would do with a file, for a caller that could make that plan itself.
func (g Guard) Plan(ctx context.Context, file deploy.File, o deploy.Options) (*deploy.Plan, error) {
	_, err := g.authorize(ctx, func(who principal) error {
		if who.Defines() {
			return nil
		}
		return who.RequireAll(firn.RightRead, "plan a deployment", "")
	})
	if err != nil {
		return nil, err
	}
	set, err := deploy.LoadContext(ctx, []deploy.File{file}, Parsers())
	if err != nil {
		return nil, err
	}
	if len(set.Items) == 0 {
		return nil, firn.Errorf(firn.ErrInvalid, "the source defines nothing; add a fold, view, upcaster, schema, group, role or limit")
	}
	o.ClockAhead, o.Excerpt = g.s.options.TestClock.Ahead(), true
	return deploy.NewPlan(ctx, planStore{g}, set, o)
}

// planStore is the caller's store, for a plan. It changes nothing.
type planStore struct{ Guard }

func (s planStore) Definitions(ctx context.Context, class firn.DefinitionClass, at firn.Point) ([]firn.Definition, error) {
	return s.Guard.Definitions(ctx, class, at, firn.Consistency{})
}

func (s planStore) DefinitionVersions(ctx context.Context, class firn.DefinitionClass, name string) ([]firn.Definition, error) {
	return s.Guard.DefinitionVersions(ctx, class, name, firn.Consistency{})
}

func (s planStore) Load(ctx context.Context, q firn.LoadQuery) (firn.Loaded, error) {
	return loadedOf(s.Guard.Load(ctx, q))
}

func (s planStore) Status(context.Context, string) (wire.ClusterStatus, error) {
	return s.s.options.Node.Status()
}

func (s planStore) Deploy(ctx context.Context, d firn.Deployment) (firn.Position, error) {
	d.DryRun = true
	return s.Guard.Deploy(ctx, firn.NewID(), d)
}

// DryRun tries one definition on all events that the caller may read.
func (g Guard) DryRun(ctx context.Context, next firn.Definition, o dryrun.Options) (*dryrun.Effects, error) {
	change := dryrun.Change{Next: []firn.Definition{next}, All: true, Upcasts: 1, Load: planStore{Guard: g}.Load}
	effects, err := dryrun.Check(ctx, g, change, o)
	return effects, cmp.Or(ctx.Err(), err)
}
