package definition

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
	"github.com/firndb/firn/snapshot"
)

// ParseFollower returns a view for a dry run. It computes keys and columns as a build does, but
// stores no rows.
func ParseFollower(view *firn.Definition, folds map[string]*snapshot.Declared) (*dryrun.Follower, error) {
	d, err := (&Source{Text: view.Source, Lenient: view.Lenient}).Parse()
	if err != nil {
		return nil, err
	}
	p, err := NewPlan(d, onlyFolds{folds: folds}, "")
	if err != nil {
		return nil, err
	}
	f := &dryrun.Follower{
		Class: firn.ViewDefinition, Name: d.Name, Version: p.ID, UsesTags: p.UsesTags,
		Prefixes: d.Follows, Types: p.fold.Types(), Start: p.startTrial, Fold: p.fold, On: p.fold.RuleTexts(), Memory: p.memory,
		Numbers: p.fold.Numbers(), Key: p.key, Each: p.each, Replace: p.replace, AcceptsPartial: d.AcceptsPartial,
		Subtracts: p.Additive != nil, NotAdditive: p.NotAdditive, HasPast: d.History, Retention: d.Retention,
	}
	if d.memory != nil {
		f.RememberedTypes = d.memory.Types()
	}
	for _, c := range d.Columns {
		f.Columns = append(f.Columns, c.Name)
	}
	if d.History {
		f.Answers = append(f.Answers, "queries of the past")
	}
	if d.RowSecurity {
		f.Answers = append(f.Answers, "users who may read only some of its streams")
	}
	if d.key != nil {
		f.Route = p.routeInTrial
	}
	return f, nil
}

// onlyFolds has what [NewPlan] asks of [Shapes], for a dry run that upcasts the events itself.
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
func (onlyFolds) UpcastsExactly(string) bool       { return false }
func (onlyFolds) UpcastsInBinary(string) bool      { return false }

// trialStream is what a dry run keeps of a stream's earlier events.
type trialStream struct {
	memory  *Memory
	list    []string
	partial bool
}

func (p *Plan) routeInTrial(ctx context.Context, event *dryrun.Event, remembered any) (to dryrun.Route, err error) {
	e := &Entry{Event: event.Event, joined: event.Joined, reshaped: event.Reshaped}
	stream, hasBegun := remembered.(trialStream)
	e.Partial = p.memory != nil && (stream.partial || !hasBegun && e.Revision > 0)
	if p.memory != nil {
		if e.Memory, err = p.MemoryAfter(ctx, cmp.Or(stream.memory, &Memory{}), e); err != nil {
			return to, err
		}
	}
	r, err := p.RouteOf(ctx, e, nil)
	if p.Replaces() {
		stream.list = ListAfter(stream.list, e, &r)
	}
	if p.DependsOnEarlier() {
		to.Remembers = trialStream{e.Memory, stream.list, e.Partial}
	}
	for i, t := range r.Targets {
		to.Targets = append(to.Targets, dryrun.Target{Key: t.Key, Input: &r.Targets[i], Shared: p.sharedKey(&r.Targets[i])})
	}
	to.Keyless, to.Replaces = r.Keyless, r.replaces
	return to, cmp.Or(err, r.Failure)
}

// sharedKey is [dryrun.Target.Shared].
func (p *Plan) sharedKey(t *Target) *dryrun.SharedKey {
	items, _ := decodeItems(t.Items) // the row reports the error
	width := 1
	if p.hasIndex {
		width = 2
	}
	if len(items) <= width {
		return nil
	}
	first, last := *t, *t
	first.Items, last.Items = jq.Encode(items[:width]), jq.Encode(items[len(items)-width:])
	return &dryrun.SharedKey{First: &first, Last: &last}
}

// trialRow is [dryrun.Row].
type trialRow struct {
	*Plan
	state  snapshot.Row
	stored []any // the columns; nil: the view has no such row
}

func (p *Plan) startTrial() (dryrun.Row, error) {
	state, err := p.fold.StartRow(nil)
	return &trialRow{Plan: p, state: state}, err
}

func (r *trialRow) Step(ctx context.Context, e *dryrun.Event, input any) (err error) {
	t, routed := input.(*Target)
	if !routed {
		if t = (&Target{Entry: &Entry{Event: e.Event, joined: e.Joined}}); r.PassesOver(t.Entry) {
			return nil
		}
	}
	if r.state, err = r.StateBefore(r.state, t); err != nil {
		return err
	}
	r.stored, err = r.ValuesAfter(ctx, r.state, t, r.stored)
	return err
}

func (r *trialRow) Columns() []any { return r.stored }

func (r *trialRow) Bytes() int { return len(r.state.Text()) }

func (r *trialRow) JSON() ([]byte, error) {
	if r.stored == nil {
		return []byte("null"), nil
	}
	columns := make(map[string]any, len(r.stored))
	for i, value := range r.stored {
		c := &r.Plan.Columns[i]
		switch text, _ := value.(string); {
		case value != nil && c.Type == firn.JSONColumn:
			value = json.RawMessage(text)
		case value != nil && c.Type == firn.BooleanColumn:
			value = value == int64(1)
		case value != nil && c.Type == firn.DecimalColumn:
			value = json.Number(sqlfunc.StoredDigits(text))
		}
		columns[c.Name] = value
	}
	return json.Marshal(columns)
}
