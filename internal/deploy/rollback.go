package deploy

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dependents"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/upcaster"
)

// quickRollbackLasts limits the search when nobody decides by its result.
const quickRollbackLasts = 5 * time.Second

var errRollbackLate = errors.New("the search takes long; --dry-run and --confirm wait for it")

// addRollbacks adds a finding for each removal of steps that leaves events in a newer shape.
func (t Trial) addRollbacks(ctx context.Context, store Store, effects *dryrun.Effects, change *dryrun.Change, o *Options) error {
	checks, err := dryrun.RollbackChecks(change, t.options(o))
	if err != nil {
		return err
	}
	if o.quick {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, quickRollbackLasts, errRollbackLate)
		defer cancel()
	}
	for _, c := range checks {
		f, err := t.checkRollback(ctx, store, c, effects.Findings, o.All)
		switch {
		case errors.Is(err, context.Canceled):
			return err
		case err != nil:
			effects.Findings = append(effects.Findings, c.Unknown(cmp.Or(context.Cause(ctx), err)))
		case f != nil:
			effects.Findings, effects.Sampled = append(effects.Findings, *f), effects.Sampled || f.Sampled
		}
	}
	return nil
}

// checkRollback returns neither a finding nor an error only if it is sure that nothing has a newer shape.
func (t Trial) checkRollback(ctx context.Context, store Store, c *dryrun.RollbackCheck, others []dryrun.Finding, all bool) (*dryrun.Finding, error) {
	// Schedules come first, so that one that fires meanwhile is found among the events.
	scheduled, scheduleErr := dependents.InNewShape(ctx, store, c.Rollback, all, func(e *firn.Event) { c.Visit(ctx, e) })
	if err := c.Read(ctx, store, all); err != nil {
		return nil, err
	}
	if err := t.findMerges(ctx, store, c); err != nil {
		return nil, err
	}
	f := c.Finding(scheduled.Count, scheduled.Keys, others)
	switch {
	case f != nil && f.Harmful:
	case !t.state.seesAllSchedules():
		return nil, errors.New("this user may not see all pending schedules; that needs define, and read on all streams")
	case scheduleErr != nil:
		return nil, scheduleErr
	case scheduled.Unchecked > 0:
		return nil, fmt.Errorf("the plan has left out %s; firn apply --all reads all", dryrun.Count(scheduled.Unchecked, "pending schedule"))
	}
	return f, nil
}

// findMerges calls FindMerge for each rename in a rollback, with the first version of its upcaster that has it.
func (t Trial) findMerges(ctx context.Context, store Store, c *dryrun.RollbackCheck) error {
	for _, item := range t.state.items {
		for _, r := range renames([]*Item{item}) {
			if r.To == c.Type || !slices.Contains(c.Types(), r.To) {
				continue
			}
			versions, err := store.DefinitionVersions(ctx, firn.UpcasterDefinition, item.Name)
			if err != nil {
				return err
			}
			first := slices.IndexFunc(versions, func(d firn.Definition) bool {
				u, err := upcaster.ParseOutline(d.Source)
				return err == nil && slices.Contains(u.Renames(), r)
			})
			if first < 0 {
				continue
			}
			if err := c.FindMerge(ctx, store, r.To, versions[first].Position); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkRevertedCommit finds the rollback in which an upcaster's file is only removed: the upcaster
// stays, and folds or views return to a text from before its steps.
func (p *Plan) checkRevertedCommit(ctx context.Context, store Store) error {
	change := &dryrun.Change{InForce: p.state.definitions(Kind.isDefinition)}
	for _, item := range p.Unlisted {
		if item.Kind != Upcaster {
			continue
		}
		u, err := upcaster.ParseOutline(item.source)
		if err != nil || u.Steps() == 0 {
			continue
		}
		reverted, err := p.revertedDeployment(ctx, store, u.Category)
		if err != nil {
			return err
		}
		if reverted.IsZero() {
			continue
		}
		versions, err := store.DefinitionVersions(ctx, firn.UpcasterDefinition, item.Name)
		if err != nil {
			return err
		}
		earlier := firn.Definition{Class: firn.UpcasterDefinition, Name: item.Name}
		for _, d := range versions {
			if d.Time.Before(reverted) {
				earlier = d
			}
		}
		change.Next = append(change.Next, earlier)
	}
	if change.Next == nil {
		return nil
	}
	err := Trial{p.state, p.parsers}.addRollbacks(ctx, store, &p.Effects, change, &p.options)
	if errors.Is(err, firn.ErrInvalid) { // the earlier steps do not fit today's others, so there is nothing to return to
		return nil
	}
	return err
}

// revertedDeployment returns the time of the first change that the files take back with harm to a
// fold or view of a category, if any. The definitions of one deployment have the same time, but not the same position.
func (p *Plan) revertedDeployment(ctx context.Context, store Store, category string) (first time.Time, _ error) {
	for _, c := range p.Changes {
		isReader := c.Kind == Fold || c.Kind == View
		isHarmed := slices.ContainsFunc(p.Findings, func(f dryrun.Finding) bool { return f.Harmful && f.Subject == c.Item.String() })
		if !isReader || !isHarmed || c.Action != Update || !p.mayRead(c.Item, category) {
			continue
		}
		versions, err := store.DefinitionVersions(ctx, classes[c.Kind], c.Name)
		if err != nil {
			return first, err
		}
		for i := len(versions) - 1; i > 0; i-- {
			if !bytes.Equal(plainText(versions[i-1].Source), plainText(c.source)) {
				continue
			}
			if replaced := versions[i].Time; first.IsZero() || replaced.Before(first) {
				first = replaced
			}
			break
		}
	}
	return first, nil
}
