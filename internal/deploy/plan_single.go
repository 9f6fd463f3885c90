package deploy

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

// NewSinglePlan plans the change of one fold, view, upcaster or schema that a node has checked already.
// It has the findings and the fingerprint of the plan for a file with that definition, and serves
// only for [Plan.Review].
func NewSinglePlan(ctx context.Context, store Store, next firn.Definition, parsers Parsers, o Options) (*Plan, error) {
	s, err := readState(ctx, store, Kind.isDeployed)
	if err != nil {
		return nil, err
	}
	item := itemOf(Kind(next.Class.String()), &next)
	if len(next.Source) == 0 {
		item.Text = nil
	}
	p := &Plan{options: o, parsers: parsers, state: s, after: itemsAfter([]*Item{item}, s.items)}
	c, err := changeFor(ctx, store, item, find(s.items, item), false)
	if err != nil {
		return nil, err
	}
	if c == nil || c.Action == Adopt { // the text stays, but its numbers may not
		c = &Change{Item: item, Action: Update, before: find(s.items, item)}
	}
	p.Changes = []*Change{c}
	err = p.findEffects(ctx, store)
	if e, ok := errors.AsType[*firn.Error](err); err == nil || ctx.Err() != nil || ok && e.Retry() != firn.RetryNo {
		return p, err
	}
	// An error that lasts, as from an unreadable definition, must not prevent the change that repairs it.
	unknown := dryrun.Unknown(item.String(), err)
	p.Findings = slices.Concat([]dryrun.Finding{unknown}, Weakenings(s.definitions(Kind.isDefinition), []firn.Definition{next}))
	return p, nil
}
