package deploy

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dependents"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/upcaster"
)

// addRollbacks adds a finding for each removal of steps that leaves events in a newer shape.
func (t Trial) addRollbacks(ctx context.Context, store Store, effects *dryrun.Effects, change *dryrun.Change, o *Options) error {
	checks, err := dryrun.RollbackChecks(change, t.options(o))
	if err != nil {
		return err
	}
	for _, c := range checks {
		switch err := t.checkRollback(ctx, store, c, !o.Sample); {
		case errors.Is(err, context.Canceled):
			return err
		case err != nil:
			c.Fail(err)
		case !c.HasNew() && !t.state.seesAllSchedules():
			effects.Notes = append(effects.Notes, fmt.Sprintf("category %s: the rollback %s was not checked against pending schedules "+
				"that also write to streams that this user may not read", c.Category(), c.Rollback))
		}
		if !c.HasNew() && c.IsOnlyScheduled() {
			effects.Notes = append(effects.Notes, fmt.Sprintf("category %s: only schedules have %s events, so folds and views were not "+
				"checked against them; make sure that they read the old shape again", c.Category(), c.Type))
		}
	}
	for _, f := range dryrun.RollbackFindings(checks) {
		effects.Findings, effects.Sampled = append(effects.Findings, f), effects.Sampled || f.Sampled
	}
	return nil
}

// checkRollback searches for newer shapes. The error says why the search is incomplete.
func (t Trial) checkRollback(ctx context.Context, store Store, c *dryrun.RollbackCheck, all bool) error {
	// Schedules come first, so that one that fires meanwhile is found among the events.
	scheduled, scheduleErr := dependents.InNewShape(ctx, store, c.Rollback, all, func(e *firn.Event) { c.Visit(ctx, e) })
	if err := c.Read(ctx, store, all); err != nil {
		return err
	}
	if err := t.findMerges(ctx, store, c); err != nil {
		return err
	}
	c.AddSchedules(scheduled.Count, scheduled.Keys)
	switch {
	case c.HasNew():
		return nil
	case !t.state.seesAllSchedules() && !t.state.may(firn.RightDefine, ""):
		return errors.New("this user may not see all pending schedules; that needs the define permission")
	case scheduled.Unchecked > 0:
		return fmt.Errorf("the sample skipped %s", dryrun.Count(scheduled.Unchecked, "schedule"))
	}
	return scheduleErr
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

// checkRemovedFile finds the rollback in which an upcaster's file is only removed: the upcaster
// stays, and a fold or view returns to names that its steps replace.
func (p *Plan) checkRemovedFile(unlisted *Item) {
	u, err := upcaster.ParseOutline(unlisted.source)
	if err != nil {
		return
	}
	for _, c := range p.Changes {
		if isReader := c.Kind == Fold || c.Kind == View; !isReader || c.Action != Update || !p.mayRead(c.Item, u.Category) {
			continue
		}
		formerBefore, currentBefore := countNames(find(p.state.items, c.Item), u.RenamedNames())
		if former, current := countNames(c.Item, u.RenamedNames()); former > formerBefore && current < currentBefore {
			text := fmt.Sprintf("it is not in any file, so it is kept, but the %s reverts to names that its steps replace. "+
				"To roll back, add {upcaster: %s, absent: true} to the files; the plan then says whether and how to roll forward", c.Item, u.Name)
			p.Findings = append(p.Findings, dryrun.Finding{Kind: dryrun.Rollback, Subject: unlisted.String(), Harmful: true, Text: text})
			return
		}
	}
}

// countNames counts how often an item uses former and current names, outside YAML comments.
func countNames(item *Item, isCurrent map[string]bool) (former, current int) {
	d := &Document{text: item.Text}
	if len(isCurrent) == 0 || d.parse() != nil {
		return 0, 0
	}
	var names []string
	for name := range isCurrent {
		names = append(names, regexp.QuoteMeta(name))
	}
	pattern := regexp.MustCompile(strings.Join(names, "|"))
	pattern.Longest() // one name may contain another
	for nodes := []*strictyaml.Node{d.Root}; len(nodes) > 0; nodes = append(nodes[1:], nodes[0].Content...) {
		for _, name := range pattern.FindAllString(nodes[0].Value, -1) {
			if isCurrent[name] {
				current++
			} else {
				former++
			}
		}
	}
	return former, current
}
