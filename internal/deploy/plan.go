package deploy

import (
	"context"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dependents"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

// Plan is how a store differs from some files, and what making it equal would do.
type Plan struct {
	Changes   []*Change
	Unchanged int
	Unlisted  []*Item // of the store, which no file names; they stay
	dryrun.Effects

	options Options
	parsers Parsers
	state   *state
	after   []*Item // all that the store has then
}

// NewPlan compares a store with some files. It changes nothing.
func NewPlan(ctx context.Context, store Store, set *Set, o Options) (*Plan, error) {
	s, err := readState(ctx, store, func(Kind) bool { return true })
	if err != nil {
		return nil, err
	}
	if err := s.requireWhole(); err != nil {
		return nil, err
	}
	s.succession.Moves = true
	items := withStoredNames(set.Items, s.items)
	p := &Plan{options: o, parsers: set.parsers, state: s, after: itemsAfter(items, s.items)}
	if err := p.findChanges(ctx, store, items); err != nil {
		return p, err
	}
	if len(p.Changes) == 0 {
		if t := (Trial{s, p.parsers}); o.All {
			if p.Findings, err = dryrun.Totals(ctx, store, t.change(store, nil, &o), t.options(&o)); err != nil {
				return p, err
			}
		}
		return p, p.findWarnings(ctx, store)
	}
	if d := p.deployment(); d != nil && s.may(firn.RightDefine, "") {
		d.DryRun = true
		if _, err := store.Deploy(ctx, *d); err != nil {
			return nil, err
		}
	}
	if err := p.findEffects(ctx, store); err != nil {
		return p, err
	}
	return p, p.findWarnings(ctx, store)
}

func (p *Plan) findChanges(ctx context.Context, store Store, items []*Item) error {
	if err := checkFit(items, p.state.items); err != nil {
		return err
	}
	for _, item := range items {
		if item.Kind == Role && !p.state.caller.Admin {
			return firn.Errorf(firn.ErrForbidden, "%s: only admins can see and change roles, and the user %s is not an admin; keep roles in a separate directory", item.Place(), p.state.caller.Name)
		}
		c, err := changeFor(ctx, store, withClockAhead(item, p.options.ClockAhead), find(p.state.items, item), !p.state.succession.BeforeVersion8)
		if err != nil {
			return err
		}
		switch {
		case c == nil:
			p.Unchanged++
		case c.Action == Create && c.group.From.Position() > p.state.head+1:
			return item.fault("the %s starts at position %d, but this store ends at %d; set from to start, end or a time", item, c.group.From.Position(), p.state.head)
		default:
			p.Changes = append(p.Changes, c)
		}
	}
	p.Unlisted = slices.DeleteFunc(slices.Clone(p.state.items), func(stored *Item) bool { return find(items, stored) != nil })
	return nil
}

// definitions returns the new texts of some changes.
func (p *Plan) definitions(wanted func(*Change) bool) (all []firn.Definition) {
	for _, c := range p.Changes {
		if wanted(c) {
			all = append(all, c.definition())
		}
	}
	return all
}

func (p *Plan) findEffects(ctx context.Context, store Store) error {
	if next := p.definitions(func(c *Change) bool { return c.Kind.isDefinition() && c.Action != Adopt }); next != nil {
		effects, err := Trial{p.state, p.parsers}.Effects(ctx, store, next, p.options)
		if err != nil {
			return err
		}
		p.Effects = *effects
		for _, item := range p.Unlisted {
			if item.Kind == Upcaster && !p.options.Excerpt {
				p.checkRemovedFile(item)
			}
		}
		p.Findings = append(p.Findings, weakenings(p.state.definitions(Kind.isDefinition), next, effects.Evidence)...)
	}
	if err := p.checkUpcasters(ctx, store); err != nil {
		return err
	}
	p.checkRenames()
	for _, c := range p.Changes {
		var err error
		switch c.Kind {
		case Group:
			err = p.checkGroup(ctx, store, c)
		case Limit:
			err = p.checkLimit(ctx, store, c)
		}
		if err != nil {
			return err
		}
	}
	return p.checkRoles(ctx, store)
}

// checkUpcasters notes the conditions, schedules and groups that depend on tags and renames.
func (p *Plan) checkUpcasters(ctx context.Context, store Store) error {
	change := dependents.UpcasterChange{
		InForce: p.state.definitions(func(k Kind) bool { return k == Upcaster }), NodesDown: p.options.NodesDown,
		Next: p.definitions(func(c *Change) bool { return c.Kind == Upcaster && c.Action != Adopt }),
	}
	if change.Next == nil {
		return nil
	}
	found, err := change.Dependents(ctx, store)
	if p.state.head > 0 || len(change.NodesDown) > 0 { // else nothing can depend on them
		p.Notes = append(p.Notes, found.Notes()...)
	}
	return err
}

func (p *Plan) note(format string, args ...any) {
	p.Notes = append(p.Notes, fmt.Sprintf(format, args...))
}

// LeavesAlone reports whether a view is neither in the files nor built again because of them.
func (p *Plan) LeavesAlone(view string) bool {
	return find(p.Unlisted, &Item{Kind: View, Name: view}) != nil && !slices.Contains(p.Rebuilt, view)
}

// Harms returns how many findings are harmful.
func (p *Plan) Harms() (n uint64) {
	for i := range p.Findings {
		if p.Findings[i].Harmful {
			n++
		}
	}
	return n
}
