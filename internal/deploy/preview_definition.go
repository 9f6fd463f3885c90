package deploy

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/internal/deploy/dependents"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

// Define previews a new text of a fold, view, upcaster, schema or role. An empty one deletes the
// definition, which may also be a user.
func (v *Previewer) Define(ctx context.Context, next firn.Definition, expect firn.Expectation) *Preview {
	p, subject := &Preview{}, subjectOf(&next)
	var before firn.Definition
	v.step(ctx, p, subject, func(ctx context.Context) error {
		versions, err := v.Store.DefinitionVersions(ctx, next.Class, next.Name)
		if err != nil && !errors.Is(err, firn.ErrNotFound) {
			return err
		}
		if len(versions) > 0 {
			before = versions[len(versions)-1]
		}
		p.Version = before.Version
		p.expect(expect, subject, len(before.Source) > 0, before.Version)
		if len(before.Source)+len(next.Source) == 0 {
			p.refuse(firn.ErrNotFound, "there is no %s", subject)
		}
		if switchesNumbers := next.Numbers != "" && next.Numbers != before.Numbers; switchesNumbers || !bytes.Equal(before.Source, next.Source) {
			p.noteManaged(versions)
			p.Undo = undoDefinition(&before, &next)
		}
		return nil
	})
	if isAccess(next.Class) {
		v.step(ctx, p, "schedules and groups", func(ctx context.Context) error { return v.compareAccess(ctx, p, next) })
		return p
	}
	p.isDeployment = true
	if err := v.compareDefinition(ctx, p, &before, &next); err != nil {
		p.add(dryrun.Unknown(subject, err))
	}
	if next.Class == firn.UpcasterDefinition {
		v.step(ctx, p, "schedules and groups", func(ctx context.Context) error {
			notes, err := v.UpcasterDependents(ctx, next)
			p.Notes = append(p.Notes, notes...)
			return err
		})
	}
	return p
}

func subjectOf(d *firn.Definition) string { return fmt.Sprintf("%s %s", d.Class, d.Name) }

func isAccess(class firn.DefinitionClass) bool {
	return class == firn.UserDefinition || class == firn.RoleDefinition
}

// Validate asks the store whether it would accept a definition, and adds the answer to its preview.
func (v *Previewer) Validate(ctx context.Context, p *Preview, next firn.Definition, o firn.DefineOptions) {
	if p.Refusal != nil {
		return
	}
	if isAccess(next.Class) || o.Force { // a deployment has neither
		p.note("the store checks this change only when it is applied, and may refuse it")
		return
	}
	head, _, err := v.Store.Head(ctx, firn.Consistency{})
	if err == nil {
		_, err = v.Store.Deploy(ctx, firn.Deployment{Planned: head, Definitions: []firn.Definition{next}, DryRun: true})
	}
	p.Refusal = err
}

// IsStale reports whether a fold, view, upcaster or schema has changed since the preview of one was made.
func (v *Previewer) IsStale(ctx context.Context, p *Preview) (bool, error) {
	if !p.isDeployment {
		return false, nil
	}
	t, err := NewTrial(ctx, v.Store, v.Parsers)
	isSame := func(a, b firn.Definition) bool { return a.Position == b.Position }
	return err == nil && !slices.EqualFunc(t.state.definitions(Kind.isDefinition), p.inForce, isSame), err
}

func (p *Preview) noteManaged(versions []firn.Definition) {
	if applied, managed := firn.LastApplied(versions); managed {
		p.note("firn apply manages the %s, and its next run reverts this change; change the file too", subjectOf(&applied))
	}
}

func undoDefinition(before, next *firn.Definition) string {
	noun, name := next.Class.String(), []string{next.Name}
	switch {
	case len(before.Source) == 0:
		return toUndo + commandLine(noun+" delete", name)
	case next.Class == firn.UserDefinition:
		return cannotUndo + "; firn user create recreates the user, with a new token"
	case next.Class == firn.RoleDefinition:
		rules, err := firn.ParseRules(before.Source)
		if err != nil {
			return toUndo + "create the role again with its rules from " + commandLine("role show", name, "--versions")
		}
		words := slices.Concat(flagForEach("--allow", rules.Allow), flagForEach("--deny", rules.Deny))
		if access.NeedsForce(rules) {
			words = append(words, "--force")
		}
		return toUndo + commandLine("role create", name, words...)
	}
	return toUndo + commandLine(noun+" rollback", append(name, strconv.FormatUint(before.Version, 10)))
}

func flagForEach[T any](flag string, values []T) (words []string) {
	for _, value := range values {
		words = append(words, flag, fmt.Sprint(value))
	}
	return words
}

func (v *Previewer) compareDefinition(ctx context.Context, p *Preview, before, next *firn.Definition) error {
	t, err := NewTrial(ctx, v.Store, v.Parsers)
	if err != nil {
		return err
	}
	o, inForce, texts := v.Options, t.state.definitions(Kind.isDefinition), []firn.Definition{*next}
	p.inForce, o.ClockAhead = inForce, time.Until(v.Now)
	effects, err := t.Effects(ctx, v.Store, texts, o)
	if err != nil {
		p.add(Weakenings(inForce, texts)...)
		return err
	}
	p.add(weakenings(inForce, texts, effects.Evidence)...)
	p.addEffects(effects)
	p.Warnings = effects.Warnings
	if next.Class == firn.UpcasterDefinition {
		groups, err := readItems(ctx, v.Store, Group)
		if err != nil && !errors.Is(err, firn.ErrForbidden) {
			return err
		}
		p.add(missedRenames(t.state.items, append(groups, &Item{Kind: Upcaster, source: next.Source}))...)
	}
	if isDelete := len(next.Source) == 0 && len(before.Source) > 0; isDelete && next.Class != firn.UpcasterDefinition {
		return v.countDeleted(ctx, p, t, before)
	}
	if len(effects.Findings) == 0 {
		p.add(dryrun.Finding{Kind: dryrun.Upcast, Subject: subjectOf(next), Sampled: effects.Sampled, Text: "no event, state or row changes"})
	}
	return nil
}

// countDeleted counts what a fold, view or schema has, by planning to create it. To lose that is the purpose
// of the change, so it is no harm.
func (v *Previewer) countDeleted(ctx context.Context, p *Preview, t Trial, d *firn.Definition) error {
	subject := subjectOf(d)
	t.state.items = slices.DeleteFunc(t.state.items, func(i *Item) bool { return i.String() == subject })
	created, err := t.Effects(ctx, v.Store, []firn.Definition{*d}, Options{Sample: true})
	if err != nil {
		return err
	}
	for _, f := range created.Findings {
		counted := dryrun.Finding{Kind: f.Kind, Subject: subject, Total: f.Total, Changed: f.Total, Sampled: f.Sampled}
		switch {
		case f.Subject != subject:
			continue
		case f.Kind == dryrun.States:
			counted.Text = dryrun.Count(f.Total, "state") + " can no longer be read"
		case f.Kind == dryrun.Rows:
			counted.Text = dryrun.Count(f.Total, "row") + " can no longer be queried"
		case f.Kind == dryrun.Misfits:
			counted.Changed = 0
			counted.Text = "it no longer validates new events; it changes 0 of " + dryrun.Count(f.Total, "stored event")
		default:
			continue
		}
		p.add(counted)
	}
	return nil
}

// UpcasterDependents says which conditions, schedules and groups depend on a change of an upcaster.
func (v *Previewer) UpcasterDependents(ctx context.Context, next firn.Definition) ([]string, error) {
	inForce, err := v.Store.Definitions(ctx, firn.UpcasterDefinition, firn.Point{})
	if err != nil {
		return nil, err
	}
	change := dependents.UpcasterChange{InForce: inForce, Next: []firn.Definition{next}, NodesDown: v.Options.NodesDown}
	found, err := change.Dependents(ctx, v.Store)
	return found.Notes(), err
}

func (v *Previewer) compareAccess(ctx context.Context, p *Preview, next firn.Definition) error {
	change := dryrun.Change{Next: []firn.Definition{next}}
	for _, class := range []firn.DefinitionClass{firn.UserDefinition, firn.RoleDefinition} {
		defined, err := v.Store.Definitions(ctx, class, firn.Point{})
		if err != nil {
			return err
		}
		change.InForce = append(change.InForce, defined...)
	}
	notes, _, err := accessNotes(ctx, v.Store, &change)
	p.Notes = append(p.Notes, notes...)
	return err
}
