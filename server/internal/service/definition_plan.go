package service

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/deploy"
)

// Planning says how a change of a definition is planned.
type Planning struct {
	// Begin waits for the turn to plan. It is not called for a change that needs no plan.
	Begin func(context.Context) (_ deploy.Options, end func(), _ error)

	// Review returns an error unless the caller accepts the plan.
	Review func(*deploy.Plan) error
}

// DefinePlanned is like [Guard.Define] for a fold, view, upcaster or schema, but makes the change only
// if its plan is accepted. The plan reads without the lock of the definitions, and is computed again if
// one of them changes meanwhile.
func (g Guard) DefinePlanned(ctx context.Context, id firn.ID, next firn.Definition, expect firn.Expectation, o firn.DefineOptions, p Planning) (firn.Definition, error) {
	gate := &planGate{}
	change := definitionChange{id: id, class: next.Class, name: next.Name, expect: expect, DefineOptions: o, gate: gate}
	if done, err := g.define(ctx, change, next.Source); !errors.Is(err, errUnplanned) {
		return done, err
	}
	options, end, err := p.Begin(ctx)
	if err != nil {
		return firn.Definition{}, err
	}
	defer end()
	options.ClockAhead, options.Excerpt = g.s.options.TestClock.Ahead(), true
	for {
		// The first round finds out whether the caller who had the turn has made the same change.
		if done, err := g.define(ctx, change, next.Source); !errors.Is(err, errUnplanned) {
			return done, err
		}
		plan, err := deploy.NewSinglePlan(ctx, planStore{g}, gate.next, Parsers(), options)
		if err != nil {
			return firn.Definition{}, err
		}
		if err := p.Review(plan); err != nil {
			return firn.Definition{}, err
		}
		gate.isAccepted, change.Weaken = true, deploy.Weakens(plan.Findings)
	}
}

var errUnplanned = errors.New("the change has no plan for the definitions in force")

// planGate lets a change pass only on the definitions that its accepted plan has seen.
type planGate struct {
	next       firn.Definition // as it would be stored
	inForce    []firn.Position // of the definitions, before the plan began
	isAccepted bool
}

// check is called with the lock of the definitions. A change that would do nothing needs no plan.
func (g *planGate) check(e *engine.Engine, change *definitionChange, body []byte) error {
	next := engine.Definition{Class: command.Class(change.class), Name: change.name, Body: body}
	current, exists := e.Definition(next.Class, next.Name)
	if hasRules(&current, body) {
		return nil
	}
	if err := checkExpected(change, exists, current.Version); err != nil {
		return err
	}
	var inForce []firn.Position
	for _, class := range command.PlannedClasses() {
		all, _ := e.Definitions(class)
		for i := range all {
			inForce = append(inForce, all[i].Position)
		}
	}
	if g.isAccepted && slices.Equal(inForce, g.inForce) {
		return nil
	}
	shown, err := sources(e, []engine.Definition{next})
	if err != nil {
		return err
	}
	*g = planGate{next: shown[0], inForce: inForce}
	return errUnplanned
}

// hasRules reports whether a version has the source and the numbers of a body.
func hasRules(d *engine.Definition, body []byte) bool {
	stored, next := bodyOf(d), bodyOf(&engine.Definition{Body: body})
	return stored.Source == next.Source && stored.Numbers == next.Numbers
}

// checkExpected refuses before a plan what apply would refuse after it.
func checkExpected(c *definitionChange, exists bool, version uint64) error {
	switch want, exact := c.expect.Exact(); {
	case !exists && (exact || c.expect == firn.Exists):
		return firn.Errorf(firn.ErrNotFound, "there is no %s %s", c.class, c.name)
	case exists && c.expect == firn.None:
		return firn.Errorf(firn.ErrAlreadyExists, "the %s %s already exists, at version %d", c.class, c.name, version)
	case exact && uint64(want) != version:
		return firn.Errorf(firn.ErrConflict, "the %s %s is at version %d, not %d; review the current version and try again", c.class, c.name, version, want)
	}
	return nil
}

// madeBefore returns the version that an earlier attempt of a change has made, if any. A retry gets no
// plan, which would compare it with later versions and events.
func (g *planGate) madeBefore(ctx context.Context, e *engine.Engine, item *command.Define) []engine.Definition {
	if g == nil {
		return nil
	}
	versions, _ := e.DefinitionVersions(item.Class, string(item.Name)) // in doubt, apply recognises the retry
	return slices.DeleteFunc(versions, func(d engine.Definition) bool {
		if !hasRules(&d, item.Body) {
			return true
		}
		stored, err := e.RecordAt(ctx, d.Position)
		if err != nil {
			return true
		}
		event, err := new(record.Decoder).Stored(&stored)
		return err != nil || event.ID != item.ID
	})
}
