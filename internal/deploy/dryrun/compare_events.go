package dryrun

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonvalue"
	"github.com/firndb/firn/upcaster"
)

// compareEvents upcasts the events of each category whose steps change.
func (c *comparison) compareEvents(ctx context.Context) error {
	known := map[string][]string{}
	changedTypes := func(category string) []string {
		if _, ok := known[category]; !ok {
			known[category] = c.before.registry.For(category).ChangedTypes(c.after.registry.For(category))
		}
		return known[category]
	}
	for _, category := range c.categories {
		if !c.stepsChangeWithin(category) {
			continue
		}
		f := Finding{Kind: Upcast, Subject: eventsOf(category), Sampled: c.sample.lacks([]string{prefixOf(category)})}
		var changes Finding
		var first failures
		var repaired uint64
		var named, stepped bool // some event has a type whose steps change; a step applies to such an event
		untagged := c.newLostTags(category)
		err := c.eachEvent(ctx, f.Subject, prefixQuery(prefixOf(category)), func(stored *firn.Event) error {
			was, err := c.before.shown(ctx, *stored)
			if err != nil {
				return err
			}
			is, err := c.after.shown(ctx, *stored)
			if was.Fault == nil && is.Fault == nil && (was.Type != is.Type || was.Schema != is.Schema) {
				c.countLost(untagged, stored, c.before.derivedTags(&was.Event), c.after.derivedTags(&is.Event))
			}
			if slices.Contains(changedTypes(firn.Category(stored.Stream)), stored.Type) {
				named, stepped = true, stepped || was.Schema != stored.Schema || is.Schema != stored.Schema || is.Type != stored.Type
			}
			switch f.Total++; {
			case is.Fault != nil && was.Fault == nil:
				f.Failed++
				first.add(stored.Position, is.Fault)
				c.example(&f, "%s: %s", nameOf(stored), clip(is.Fault.Error()))
			case is.Fault == nil && was.Fault != nil:
				repaired++
			case was.Type != is.Type || !sameData(was.Data, is.Data):
				f.Changed++
				c.example(&changes, "%s: %s → %s", nameOf(stored), clip(string(was.Data)), shapeOf(&is, was.Type))
			}
			return err
		})
		if err != nil {
			return err
		}
		if f.Harmful = f.Failed > 0; !f.Harmful {
			f.Examples = changes.Examples
		}
		if f.Text = changing(f.Changed, f.Total, "event") + "; " + doing(f.Failed, "fail"); repaired > 0 {
			f.Text += "; " + doing(repaired, "no longer fail")
		}
		f.Text += first.describe(c.Samples > 0)
		if c.Findings = append(c.Findings, f); named && !stepped && f.Changed+f.Failed+repaired == 0 && !f.Sampled {
			c.Notes = append(c.Notes, fmt.Sprintf("%s: the changed steps affect no stored data; check that their types, versions and paths match the events", f.Subject))
		}
		c.reportUntagged(untagged)
	}
	return nil
}

// stepsChangeWithin is like stepsChange, but "" includes the categories that upcasters name.
func (c *comparison) stepsChangeWithin(category string) bool {
	return c.stepsChange(category) || category == "" && slices.ContainsFunc(slices.Concat(c.before.upcasters, c.after.upcasters), func(u *upcaster.Definition) bool {
		return c.stepsChange(u.Category)
	})
}

// sameData ignores that a step with jq writes the fields in another order.
func sameData(a, b []byte) bool {
	return bytes.Equal(a, b) || jsonvalue.EqualTexts(a, b)
}

// shapeOf shows an event's data, after its type if that is another.
func shapeOf(e *Event, typ string) string {
	if e.Type != typ {
		return e.Type + " " + clip(string(e.Data))
	}
	return clip(string(e.Data))
}

// compareSchemas finds the stored events that only a new schema would refuse. Programs probably still
// append such events.
func (c *comparison) compareSchemas(ctx context.Context) error {
	for _, s := range c.Schemas {
		f := Finding{Kind: Misfits, Subject: "schema " + s.Name, Sampled: c.sample.lacks([]string{prefixOf(s.Category)})}
		q := prefixQuery(prefixOf(s.Category))
		q.Types = s.Types()
		isChecked := c.Check && c.changes(firn.SchemaDefinition, s.Name)
		err := c.eachEvent(ctx, f.Subject, q, func(e *firn.Event) error {
			isFor := s.IsFor(e.Stream, e.Type, e.Schema)
			if isFor || s.closes() {
				f.Total++
			}
			if !isFor {
				return nil
			}
			refuses := func(old Schema) bool {
				return old.IsFor(e.Stream, e.Type, e.Schema) && old.Validate(e.ContentType, e.Data) != nil
			}
			why := s.Validate(e.ContentType, e.Data)
			if why != nil && isChecked {
				c.Report.fail(*e, why.Error(), c.Failures)
			}
			if why != nil && !slices.ContainsFunc(c.before.schemas, refuses) {
				f.Failed++
				c.example(&f, "%s: %s", nameOf(e), clip(why.Error()))
			}
			return nil
		})
		if err != nil {
			return err
		}
		if isChecked {
			c.Report.Events = f.Total
		}
		f.Harmful, f.Text = f.Failed > 0, fmt.Sprintf("it would refuse %d of %s", f.Failed, Count(f.Total, "stored event"))
		c.Findings = append(c.Findings, f)
	}
	return nil
}
