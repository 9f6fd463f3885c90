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
		f.Key = func(ctx context.Context, e *firn.Event) (string, bool, error) {
			key, err := p.keyOf(ctx, e)
			return key.text, key.skip, cmp.Or(err, key.failure)
		}
	}
	return f, nil
}

func (p *plan) startTrial() (dryrun.Step, error) {
	state, err := p.fold.StartRow(nil)
	return func(ctx context.Context, e *firn.Event) error {
		_, err := p.valuesAfter(ctx, state, &entry{Event: *e}, nil)
		return err
	}, err
}
