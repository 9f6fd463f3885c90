package dryrun

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

// comparePersonal finds what an erasure replaces before the change, and would leave afterwards.
func (c *comparison) comparePersonal(ctx context.Context) error {
	if !c.changesAny(firn.UpcasterDefinition) {
		return nil
	}
	lost := upcaster.LostParts(c.before.upcasters, c.after.upcasters)
	var keys []string
	for _, u := range c.before.upcasters {
		for i := range u.Personal {
			keys = append(keys, u.Personal[i].Subject)
		}
	}
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		report := func(f Finding) {
			f.Kind, f.Subject, f.Harmful = Personal, "subject "+key, true
			c.Findings = append(c.Findings, f)
		}
		for _, l := range lost {
			switch {
			case l.Subject != key:
			case l.OnlyLater:
				c.Notes = append(c.Notes, fmt.Sprintf("subject %s: no personal rule covers %s; if they have that field, give them a rule", key, l))
			default:
				report(Finding{Text: fmt.Sprintf("no personal rule covers %s any longer", l)})
			}
		}
		was, is := upcaster.PersonalRules(key, c.before.upcasters), upcaster.PersonalRules(key, c.after.upcasters)
		if is == nil {
			continue // all its parts are lost
		}
		known := slices.Concat(was.AllUnfollowed(), was.Untagged(""))
		isNew := func(step upcaster.Unfollowed) bool { return !slices.Contains(known, step) }
		for _, warning := range stepWarnings(key, is.AllUnfollowed(), is.Untagged(""), isNew) {
			report(Finding{Text: warning})
		}
		left, err := c.findLeft(ctx, key, was, is)
		if err != nil {
			return err
		}
		if left.Changed > 0 {
			report(left)
		}
	}
	return nil
}

// findLeft erases each event by the new rules, and looks for what the old ones would still replace.
func (c *comparison) findLeft(ctx context.Context, key string, was, is *upcaster.Personal) (f Finding, _ error) {
	parts := map[string]bool{}
	for _, category := range c.categories {
		q := prefixQuery(prefixOf(category))
		q.Types = was.Types()
		f.Sampled = f.Sampled || c.sample.lacks([]string{prefixOf(category)})
		err := c.eachEvent(ctx, "subject "+key, q, func(e *firn.Event) error {
			f.Total++
			subjects := subjectsAmong(slices.Concat(e.Tags, c.before.derivedTags(e)), key)
			erased, byNew := eraseAll(is, *e, subjectsAmong(slices.Concat(e.Tags, c.after.derivedTags(e)), key))
			_, byOld := eraseAll(was, erased, subjects)
			left := slices.DeleteFunc(byOld.Changed, func(part string) bool { return slices.Contains(byNew.Changed, part) })
			if len(left) > 0 && !e.Erased {
				f.Changed++
				c.example(&f, "%s", nameOf(e))
				for _, part := range left {
					parts[part] = true
				}
			}
			return nil
		})
		if err != nil {
			return f, err
		}
	}
	f.Text = fmt.Sprintf("an erasure would leave %q in %s", slices.Sorted(maps.Keys(parts)), Count(f.Changed, "stored event"))
	return f, nil
}

// compareErasures finds what fails after an erasure only with the change.
func (c *comparison) compareErasures(ctx context.Context, followers []*Follower) error {
	after, err := c.tryErasures(ctx, c.after, followers)
	if after == nil || err != nil {
		return err
	}
	c.Report.Erasure = after.finish()
	if c.Report.Failed > 0 && c.changesAny(firn.FoldDefinition) { // a fold's report counts streams
		c.Report.Erasure = ErasureReport{}
	}
	sampled := c.sample.lacks(c.prefixes(followers))
	notes, remarks := c.erasureNotes(after, sampled)
	c.Notes = append(c.Notes, remarks...)
	if after.report.Failed == 0 && len(notes) == 0 {
		return nil
	}
	var earlier []*Follower
	for _, f := range followers {
		if before := c.before.follower(f); before != nil {
			earlier = append(earlier, before)
		}
	}
	before, err := c.tryErasures(ctx, c.before, earlier)
	if err != nil {
		return err
	}
	var known ErasureReport
	var knownNotes []string
	if before != nil {
		knownNotes, _ = c.erasureNotes(before, sampled)
		known = before.finish()
	}
	fresh, old := splitKnown(notes, knownNotes)
	c.Warnings, c.Notes = append(c.Warnings, fresh...), append(c.Notes, old...)
	if after.report.Failed <= known.Failed {
		return nil
	}
	f := Finding{Kind: Erasure, Subject: "erased events", Harmful: true, Total: after.report.Erasable, Failed: after.report.Failed - known.Failed, Sampled: sampled}
	f.Text = fmt.Sprintf("erasing would cause %s", Count(f.Failed, "new failure"))
	for _, failure := range after.finish().Failures {
		if !slices.ContainsFunc(known.Failures, func(k ErasureFailure) bool {
			return k.Event.Position == failure.Event.Position && k.Cause == failure.Cause
		}) {
			c.example(&f, "%s: %s", nameOf(&failure.Event), clip(failure.Reason()))
		}
	}
	c.Findings = append(c.Findings, f)
	return nil
}

// erasureNotes returns those on the upcasters that change, unless they are findings already.
func (c *comparison) erasureNotes(r *erasureRun, sampled bool) (notes, remarks []string) {
	notes, remarks = slices.Clone(r.report.Notes), slices.Clone(r.report.Remarks)
	for _, u := range r.upcasters {
		isConclusive := (r.report.Erasable > 0 || c.isBrief) && !sampled // else a path may match elsewhere
		if c.changes(firn.UpcasterDefinition, u.Name) && isConclusive {
			mistakes, others := r.notes(u)
			notes, remarks = append(notes, mistakes...), append(remarks, others...)
		}
	}
	return slices.DeleteFunc(notes, func(note string) bool {
		return slices.ContainsFunc(c.Findings, func(f Finding) bool { return f.Text == note })
	}), remarks
}

// tryErasures returns nil if the side has no rules for personal fields.
func (c *comparison) tryErasures(ctx context.Context, s side, followers []*Follower) (*erasureRun, error) {
	r, err := newErasureRun(c.events, s.upcasters, c.Options)
	if r == nil || err != nil {
		return nil, err
	}
	r.progress = c.progress("erasures")
	var categories []string
	for _, prefix := range c.prefixes(followers) {
		categories = append(categories, firn.Category(prefix))
	}
	r.schemas, r.triesSteps = s.schemas, c.changesAny(firn.UpcasterDefinition)
	if !r.triesSteps { // the others fail alike on both sides
		r.schemas = slices.DeleteFunc(slices.Clone(s.schemas), func(other Schema) bool {
			return !slices.ContainsFunc(c.Schemas, func(changed Schema) bool { return changed.Name == other.Name })
		})
	}
	return r, r.tryAll(ctx, widestCategories(categories), followers)
}
