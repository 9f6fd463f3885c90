package firn

import (
	"slices"
	"strings"
)

// erasedTags is what an erasure does to the tags of some events.
type erasedTags struct{ lost, lostKeys, kept map[string]bool }

func newErasedTags() erasedTags {
	return erasedTags{map[string]bool{}, map[string]bool{}, map[string]bool{}}
}

func (t erasedTags) add(before, after []string) {
	for _, tag := range before {
		if slices.Contains(after, tag) {
			t.kept[tag] = true
		} else {
			t.lost[tag], t.lostKeys[tagKey(tag)] = true, true
		}
	}
}

func tagKey(tag string) string {
	key, _, _ := strings.Cut(tag, ":")
	return key
}

// eraseCondition returns a condition without the tags that are the erased person's, and that no
// event keeps. own says that the schedule has one of the person's events.
func (x *erasing) eraseCondition(c *Condition, scheduled erasedTags, own bool) (_ *Condition, changed bool) {
	erased := *c
	erased.FailIfEventsMatch = slices.Clone(c.FailIfEventsMatch)
	for i, item := range c.FailIfEventsMatch {
		var left []string
		for _, tag := range item.Tags {
			key := tagKey(tag)
			personalKey := x.Stream != "" || key != tagKey(x.Subject) && (x.tags.lostKeys[key] || scheduled.lostKeys[key])
			personal := x.tags.lost[tag] || scheduled.lost[tag] || personalKey && (own || slices.Contains(item.Tags, x.Subject))
			if personal && tag != x.Subject && tag != TagErased && !x.tags.kept[tag] && !scheduled.kept[tag] {
				tag, changed = TagErased, true
			}
			if !slices.Contains(left, tag) {
				left = append(left, tag)
			}
		}
		erased.FailIfEventsMatch[i].Tags = left
	}
	return &erased, changed
}

// hasErasedTag reports whether an erasure has changed a condition.
func hasErasedTag(c *Condition) bool {
	return slices.ContainsFunc(c.FailIfEventsMatch, func(item MatchItem) bool { return slices.Contains(item.Tags, TagErased) })
}
