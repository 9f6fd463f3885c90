package deploy

import (
	"context"
	"fmt"

	"github.com/firndb/firn"
)

// deployment returns the changes of definitions and groups; nil if there are none.
func (p *Plan) deployment() *firn.Deployment {
	d := &firn.Deployment{Planned: p.state.head, Weaken: Weakens(p.Findings)}
	for _, c := range p.Changes {
		switch {
		case c.Kind == Group && c.Action != Delete:
			d.Groups = append(d.Groups, c.group)
		case c.Kind.isDeployed():
			d.Definitions = append(d.Definitions, c.definition())
		}
	}
	if d.Definitions == nil && d.Groups == nil {
		return nil
	}
	return d
}

// Definitions returns the folds, views, upcasters and schemas of the files that are not absent.
func (s *Set) Definitions() (all []firn.Definition) {
	for _, item := range s.Items {
		if item.Kind.isDefinition() && !item.absent() {
			all = append(all, item.definition())
		}
	}
	return all
}

// CheckRights returns an error unless the caller may make every change, so that none is made alone.
func (p *Plan) CheckRights() error {
	for _, c := range p.Changes {
		switch user := p.state.caller.Name; {
		case c.Kind.isDeployed() && !p.state.may(firn.RightDefine, ""):
			return firn.Errorf(firn.ErrForbidden, "%s: the user %s may not change the %s: that needs the define permission", c.Place(), user, c.Item)
		case c.Kind == Limit && !p.state.may(firn.RightDelete, c.Name+"-"):
			return firn.Errorf(firn.ErrForbidden, "%s: the user %s may not change the %s: that needs the delete:%s- permission", c.Place(), user, c.Item, c.Name)
		}
	}
	return nil
}

// Apply makes the changes, unless [Review.Err] stops them. Definitions and groups switch together, and only
// if they are still those that the plan has seen; it returns that position, or 0 if none changes. Roles and
// limits follow one by one.
func (p *Plan) Apply(ctx context.Context, store Target, a Acceptance) (switched firn.Position, err error) {
	if err := p.Review(a).Err(); err != nil {
		return 0, err
	}
	if err := p.CheckRights(); err != nil {
		return 0, err
	}
	if d := p.deployment(); d != nil {
		if switched, err = store.Deploy(ctx, *d); err != nil {
			return 0, err
		}
	}
	for _, c := range p.Changes {
		switch c.Kind {
		case Role:
			err = applyRole(ctx, store, c)
		case Limit:
			err = applyLimit(ctx, store, c)
		}
		if err != nil {
			return switched, fmt.Errorf("%s: the %s: %w; the earlier changes were applied, so run the command again to apply the rest", c.Place(), c.Item, err)
		}
	}
	return switched, nil
}
