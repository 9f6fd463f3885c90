package dryrun

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// lostTags counts the events that lack derived tags. Conditions, groups and erasures then miss them.
type lostTags struct {
	Finding
	keys map[string]bool
}

func (c *comparison) newLostTags(category string) *lostTags {
	return &lostTags{Finding{Kind: Tags, Subject: eventsOf(category), Sampled: c.sample.lacks([]string{prefixOf(category)})}, map[string]bool{}}
}

// countLost counts an event that has some tags before the change, and others afterwards.
func (c *comparison) countLost(l *lostTags, e *firn.Event, before, after []string) {
	lost := without(before, e.Tags, after)
	if l.Total++; len(lost) > 0 {
		l.Changed, l.Harmful = l.Changed+1, true
		c.example(&l.Finding, "%s: %s", nameOf(e), clip(strings.Join(lost, ", ")))
	}
	for _, tag := range lost {
		key, _, _ := strings.Cut(tag, ":")
		l.keys[key+":…"] = true
	}
}

func (l *lostTags) names() string { return strings.Join(slices.Sorted(maps.Keys(l.keys)), ", ") }

func without(tags, stored, derived []string) []string {
	return slices.DeleteFunc(slices.Clone(tags), func(tag string) bool { return slices.Contains(stored, tag) || slices.Contains(derived, tag) })
}

// compareTags derives the tags of stored events by the old and by the new rules.
func (c *comparison) compareTags(ctx context.Context) error {
	if !c.tagsChange() {
		return nil
	}
	for _, category := range c.categories {
		l, gained := c.newLostTags(category), uint64(0)
		err := c.eachEvent(ctx, l.Subject, prefixQuery(prefixOf(category)), func(e *firn.Event) error {
			before, after := c.before.derivedTags(e), c.after.derivedTags(e)
			if c.countLost(l, e, before, after); len(without(after, e.Tags, before)) > 0 {
				gained++
			}
			return nil
		})
		if err != nil {
			return err
		}
		l.Text = fmt.Sprintf("%d of %s would get a derived tag, and %s one", gained, Count(l.Total, "event"), doing(l.Changed, "lose"))
		if l.Harmful {
			l.Text += fmt.Sprintf(" (%s), so conditions, groups and erasures would miss them", l.names())
		}
		c.Findings = append(c.Findings, l.Finding)
	}
	return nil
}

// reportUntagged reports what programs would lose once they append events in the new shape. Rules for
// tags follow no steps.
func (c *comparison) reportUntagged(l *lostTags) {
	if l.Harmful {
		l.Text = fmt.Sprintf("events that are appended in the new shape would lack the tags %s; add a rule under tags for the new type, version or path", l.names())
		c.Findings = append(c.Findings, l.Finding)
	}
}
