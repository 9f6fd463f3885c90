package deploy

import (
	"context"
	"iter"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/internal/deploy/dependents"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/server/wire"
)

// Store is what a plan reads. Its Deploy is a dry run.
type Store interface {
	dryrun.Events
	dependents.Store

	Definitions(ctx context.Context, class firn.DefinitionClass, at firn.Point) ([]firn.Definition, error)
	DefinitionVersions(ctx context.Context, class firn.DefinitionClass, name string) ([]firn.Definition, error)
	Head(ctx context.Context, c firn.Consistency) (firn.Position, time.Time, error)
	WhoAmI(ctx context.Context) (firn.Caller, error)
	Status(ctx context.Context, address string) (wire.ClusterStatus, error)
	GroupInfo(ctx context.Context, name string) (firn.GroupInfo, error)
	Snapshots(ctx context.Context, stream string) iter.Seq2[wire.SnapshotInfo, error]
	Load(ctx context.Context, q firn.LoadQuery) (firn.Loaded, error)
	Parked(ctx context.Context, name string) iter.Seq2[firn.ParkedEvent, error]
	Deploy(ctx context.Context, d firn.Deployment) (firn.Position, error)
}

// Target is a store to which a plan is applied.
type Target interface {
	Store

	DefineWithOptions(ctx context.Context, id firn.ID, class firn.DefinitionClass, name string, source []byte, expect firn.Expectation, o firn.DefineOptions) (firn.Definition, error)
	Change(ctx context.Context, stream string, expect firn.Expectation, change firn.Life) (firn.Position, error)
}

// state is what a store has, and who asks.
type state struct {
	head   firn.Position // before the items were read
	caller firn.Caller
	items  []*Item // sorted

	succession dryrun.Succession
}

// readState reads the items of some kinds.
func readState(ctx context.Context, store Store, wanted func(Kind) bool) (s *state, err error) {
	s = &state{}
	if s.head, _, err = store.Head(ctx, firn.Consistency{}); err != nil {
		return nil, err
	}
	if s.caller, err = store.WhoAmI(ctx); err != nil {
		return nil, err
	}
	for _, kind := range kinds {
		if !wanted(kind) || kind == Role && !s.caller.Admin {
			continue
		}
		items, err := readItems(ctx, store, kind)
		if err != nil {
			return nil, err
		}
		s.items = append(s.items, items...)
	}
	slices.SortFunc(s.items, compareItems)
	if slices.ContainsFunc(s.items, (*Item).isLenient) {
		status, err := store.Status(ctx, "")
		if err != nil {
			return nil, err
		}
		s.succession.BeforeVersion8 = status.Version < command.VersionCheckedRules
	}
	return s, nil
}

func readItems(ctx context.Context, store Store, kind Kind) (all []*Item, _ error) {
	switch kind {
	case Limit:
		return readLimits(ctx, store)
	case Group:
		groups, err := store.Groups(ctx)
		for _, g := range groups {
			all = append(all, &Item{Kind: Group, Name: g.Name, Text: groupText(&g), group: g})
		}
		return all, err
	}
	defined, err := store.Definitions(ctx, classes[kind], firn.Point{})
	for i := 0; i < len(defined) && err == nil; i++ {
		item := itemOf(kind, &defined[i])
		if kind == Role {
			item.rules, err = firn.ParseRules(item.source)
			item.Text = roleText(item.Name, item.rules)
		}
		all = append(all, item)
	}
	return all, err
}

func itemOf(kind Kind, d *firn.Definition) *Item {
	item := &Item{Kind: kind, Name: d.Name, Text: PlainText(d.Source), source: d.Source, stored: d}
	if kind == Schema {
		item.Text, item.target = storedSchema(d.Source)
	}
	return item
}

func (s *state) may(right firn.Rights, prefix string) bool {
	rules := access.Rules(s.caller.Rules)
	return s.caller.Admin || rules.CoversAll(right, prefix)
}

func (s *state) mayRead(prefix string) bool { return s.may(firn.RightRead, prefix) }

// seesAllSchedules reports whether lists have every schedule, and each shows all its events.
func (s *state) seesAllSchedules() bool {
	return s.mayRead("") && (s.may(firn.RightDefine, "") || s.may(firn.RightAppend, ""))
}

// RequireSomeRead fails if the caller may read no stream with a prefix. A read that the user has not
// asked for checks this first, because the audit log records each refusal.
func RequireSomeRead(ctx context.Context, store Store, prefix string) error {
	caller, err := store.WhoAmI(ctx)
	rules := access.Rules(caller.Rules)
	grants := func(r firn.Rule) bool {
		both, ok := access.Intersect(r.Prefix, prefix)
		return ok && rules.Covers(firn.RightRead, both)
	}
	if err == nil && !caller.Admin && !slices.ContainsFunc(rules.Allow, grants) {
		return firn.Errorf(firn.ErrForbidden, "the user %s may not read these events: that needs the read permission", caller.Name)
	}
	return nil // in doubt, the read decides
}

// requireWhole refuses a caller that sees only some definitions, and would take the others for missing.
func (s *state) requireWhole() error {
	if s.may(firn.RightDefine, "") || s.mayRead("") {
		return nil
	}
	return firn.Errorf(firn.ErrForbidden, "the user %s sees only some definitions; this needs the define permission, or read on all streams", s.caller.Name)
}

// definitions returns those of some kinds.
func (s *state) definitions(wanted func(Kind) bool) (all []firn.Definition) {
	for _, item := range s.items {
		if wanted(item.Kind) {
			all = append(all, *item.stored)
		}
	}
	return all
}
