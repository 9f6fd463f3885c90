package views

import (
	"cmp"
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/dryrun"
	"github.com/firndb/firn/snapshot"
)

// ParseFollower returns a view for a dry run. It computes keys and columns as a build does, but
// stores no rows.
func ParseFollower(source []byte, folds map[string]*snapshot.Declared) (*dryrun.Follower, error) {
	d, err := Parse(source)
	if err != nil {
		return nil, err
	}
	p := &plan{Definition: d, fold: cmp.Or(d.rules, folds[d.Fold])}
	if p.fold == nil {
		return nil, firn.Errorf(firn.ErrNotFound, "there is no fold %q", d.Fold)
	}
	p.fold = d.forColumns(p.fold)
	for _, c := range d.columns {
		p.members = append(p.members, snapshot.NewMemberName(c.name))
	}
	f := &dryrun.Follower{Name: "view " + d.Name, Prefixes: d.Follows, Start: p.startTrial}
	if d.key != nil {
		f.Route = p.routeInTrial
	}
	return f, nil
}

func (p *plan) routeInTrial(ctx context.Context, event *firn.Event, remembered any) (all []dryrun.Target, _ any, err error) {
	e := &entry{Event: *event}
	if p.memory != nil {
		before, _ := remembered.(*memory)
		if e.memory, err = p.memoryAfter(ctx, cmp.Or(before, &memory{}), e); err != nil {
			return nil, nil, err
		}
		remembered = e.memory
	}
	r, err := p.routeOf(ctx, e, nil)
	for i, t := range r.targets {
		all = append(all, dryrun.Target{Key: t.key, Input: &r.targets[i]})
	}
	return all, remembered, cmp.Or(err, r.failure)
}

func (p *plan) startTrial() (dryrun.Step, error) {
	state, err := p.fold.StartRow(nil)
	return func(ctx context.Context, e *firn.Event, input any) error {
		t, routed := input.(*target)
		if !routed {
			t = &target{entry: &entry{Event: *e}}
		}
		_, err := p.valuesAfter(ctx, state, t, nil)
		return err
	}, err
}
