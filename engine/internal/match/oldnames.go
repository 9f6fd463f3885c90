package match

import (
	"cmp"
	"slices"

	"github.com/firndb/firn"
)

// newName is a type to which an upcaster renames events.
type newName struct {
	category string // "": all
	typ      string
}

// MissedByOldName returns streams, such as "order-*", in which a condition selects a renamed type only
// by its old name, or "". It then misses the events that are stored with the new one.
func (r *Rules) MissedByOldName(c *firn.Condition) string {
	if r.renames == nil || len(r.newNames) == 0 {
		return ""
	}
	for _, item := range c.FailIfEventsMatch {
		if streams := r.missedByTypes(c, typesWithTags(c.FailIfEventsMatch, item.Tags)); streams != "" {
			return streams
		}
	}
	return ""
}

// typesWithTags returns the types that a match names for events with these tags; nil: it takes all.
func typesWithTags(m firn.Match, tags []string) (types []string) {
	for _, item := range m {
		if slices.ContainsFunc(item.Tags, func(tag string) bool { return !slices.Contains(tags, tag) }) {
			continue
		}
		if len(item.Types) == 0 {
			return nil
		}
		types = append(types, item.Types...)
	}
	return types
}

func (r *Rules) missedByTypes(c *firn.Condition, types []string) string {
	for _, name := range r.newNames {
		streams := streamsIn(c, name.category)
		if streams == "" || slices.Contains(types, name.typ) {
			continue
		}
		rules := r.renames.For(firn.Category(streams))
		selects := func(old string) bool { // not if other events have that name today
			return slices.Contains(types, old) && slices.Contains(r.renames.Names(streams, old, 0), old)
		}
		hasLaterName := slices.Contains(rules.StoredTypes(types, nil), name.typ)
		if !hasLaterName && slices.ContainsFunc(rules.StoredTypes([]string{name.typ}, nil), selects) {
			return streams
		}
	}
	return ""
}

// streamsIn returns a pattern for a condition's streams in a category, or "" if it has none there.
func streamsIn(c *firn.Condition, category string) string {
	all := cmp.Or(c.Stream, c.Prefix+"*")
	if c.Category != "" {
		all = c.Category + "-*"
	}
	switch {
	case category == "" || firn.Category(all) == category:
		return all
	case c.Covers(category + "-"):
		return category + "-*"
	}
	return ""
}
