package views

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/snapshot"
)

// ParseFollower returns a view for a dry run. It computes keys and columns as a build does, but
// stores no rows.
func ParseFollower(source []byte, folds map[string]*snapshot.Declared) (*dryrun.Follower, error) {
	d, err := Parse(source)
	if err != nil {
		return nil, err
	}
	p, err := newPlan(d, onlyFolds{folds: folds}, "")
	if err != nil {
		return nil, err
	}
	f := &dryrun.Follower{
		Class: firn.ViewDefinition, Name: d.Name, Version: p.id, UsesTags: p.usesTags,
		Prefixes: d.Follows, Types: p.fold.Types(), Start: p.startTrial,
	}
	for _, c := range d.columns {
		f.Columns = append(f.Columns, c.name)
	}
	if d.history {
		f.Answers = append(f.Answers, "queries of the past")
	}
	if d.rowSecurity {
		f.Answers = append(f.Answers, "users who may read only some of its streams")
	}
	if d.key != nil {
		f.Route = p.routeInTrial
	}
	return f, nil
}

// onlyFolds has what [newPlan] asks of [Shapes], for a dry run that upcasts the events itself.
type onlyFolds struct {
	Shapes
	folds map[string]*snapshot.Declared
}

func (s onlyFolds) Fold(name string) (*snapshot.Declared, error) {
	if fold := s.folds[name]; fold != nil {
		return fold, nil
	}
	return nil, firn.Errorf(firn.ErrNotFound, "there is no fold %q", name)
}

func (onlyFolds) Upcasters(string) (string, error) { return "", nil }
func (onlyFolds) Tags() string                     { return "" }

func (p *plan) routeInTrial(ctx context.Context, event *dryrun.Event, remembered any) (to dryrun.Route, err error) {
	e := &entry{Event: event.Event, joined: event.Joined}
	if p.memory != nil {
		before, _ := remembered.(*memory)
		if e.memory, err = p.memoryAfter(ctx, cmp.Or(before, &memory{}), e); err != nil {
			return to, err
		}
		to.Remembers = e.memory
	}
	r, err := p.routeOf(ctx, e, nil)
	for i, t := range r.targets {
		to.Targets = append(to.Targets, dryrun.Target{Key: t.key, Input: &r.targets[i]})
	}
	to.Keyless = r.keyless
	return to, cmp.Or(err, r.failure)
}

// trialRow is [dryrun.Row].
type trialRow struct {
	*plan
	state  snapshot.Row
	stored []any // the columns; nil: the view has no such row
}

func (p *plan) startTrial() (dryrun.Row, error) {
	state, err := p.fold.StartRow(nil)
	return &trialRow{plan: p, state: state}, err
}

func (r *trialRow) Step(ctx context.Context, e *dryrun.Event, input any) (err error) {
	t, routed := input.(*target)
	if !routed {
		t = &target{entry: &entry{Event: e.Event, joined: e.Joined}}
	}
	r.stored, err = r.valuesAfter(ctx, r.state, t, r.stored)
	return err
}

func (r *trialRow) JSON() ([]byte, error) {
	if r.stored == nil {
		return []byte("null"), nil
	}
	columns := make(map[string]any, len(r.stored))
	for i, value := range r.stored {
		c := &r.columns[i]
		switch text, _ := value.(string); {
		case value != nil && c.typ == firn.JSONColumn:
			value = json.RawMessage(text)
		case value != nil && c.typ == firn.BooleanColumn:
			value = value == int64(1)
		}
		columns[c.name] = value
	}
	return json.Marshal(columns)
}
