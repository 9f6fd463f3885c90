package firn

import (
	"slices"
	"strings"
)

// Limits of the tags of one event.
const (
	TagBytesMax  = 255
	EventTagsMax = 128
)

// CheckTags returns an error if an event cannot have these tags. A tag is 1 to 255
// bytes of UTF-8, without control characters and without a blank at either end. Tags
// are compared byte for byte; "key:value" is only a convention.
func CheckTags(tags []string) error {
	if len(tags) > EventTagsMax {
		return Errorf(ErrTooLarge, "%d tags; an event has at most %d", len(tags), EventTagsMax)
	}
	for i, tag := range tags {
		switch {
		case tag == "":
			return Errorf(ErrInvalid, "a tag is empty; give it 1 to %d bytes", TagBytesMax)
		case len(tag) > TagBytesMax:
			return Errorf(ErrTooLarge, "the tag %.32q… has %d bytes; at most %d are allowed", tag, len(tag), TagBytesMax)
		case strings.TrimSpace(tag) != tag:
			return Errorf(ErrInvalid, "the tag %.64q begins or ends with a blank; remove it", tag)
		case slices.Contains(tags[:i], tag):
			return Errorf(ErrInvalid, "the tag %.64q is given twice; give each tag once", tag)
		}
		if err := checkText("tag", tag, TagBytesMax); err != nil {
			return err
		}
	}
	return nil
}

// Limits of a [Match].
const (
	MatchItemsMax = 256
	MatchNamesMax = 4096 // types and tags in all its items; also in all conditions of one append
)

// Match is a query by types and tags. It selects the events that match at least one
// of its items:
//
//	firn.Match{
//		{Types: []string{"Booked", "Cancelled"}, Tags: []string{"room:1"}},
//		{Tags: []string{"guest:7"}},
//	}
type Match []MatchItem

// MatchItem matches the events that have one of its types and all of its tags. One of
// the two lists may be empty.
type MatchItem struct {
	Types []string `json:"types,omitempty"`
	Tags  []string `json:"tags,omitempty"`
	All   bool     `json:"all,omitempty"` // instead of types and tags: every event matches
}

// Clone returns a copy that shares no memory with m.
func (m Match) Clone() Match {
	m = slices.Clone(m)
	for i := range m {
		m[i].Types, m[i].Tags = slices.Clone(m[i].Types), slices.Clone(m[i].Tags)
	}
	return m
}

// Matches reports whether the event matches, by any of its [Event.Types].
func (m Match) Matches(e *Event) bool {
	return slices.ContainsFunc(m, func(item MatchItem) bool { return item.matches(e) })
}

func (item *MatchItem) matches(e *Event) bool {
	for _, tag := range item.Tags {
		if !slices.Contains(e.Tags, tag) {
			return false
		}
	}
	for typ := range e.Types() {
		if slices.Contains(item.Types, typ) {
			return true
		}
	}
	return len(item.Types) == 0
}

// Equal reports whether both have the same items in the same order.
func (m Match) Equal(other Match) bool {
	return slices.EqualFunc(m, other, func(a, b MatchItem) bool {
		return a.All == b.All && slices.Equal(a.Types, b.Types) && slices.Equal(a.Tags, b.Tags)
	})
}

// Check returns an error if the match is invalid. An empty one is, because it could
// mean all events or none.
func (m Match) Check() error {
	switch {
	case len(m) == 0:
		return Errorf(ErrInvalid, "the query is empty: it has 0 items; give it 1 to %d, each with types or tags", MatchItemsMax)
	case len(m) > MatchItemsMax:
		return Errorf(ErrTooLarge, "the query has %d items; at most %d are allowed", len(m), MatchItemsMax)
	case m.names() > MatchNamesMax:
		return Errorf(ErrTooLarge, "the query names %d types and tags; at most %d are allowed", m.names(), MatchNamesMax)
	}
	for i, item := range m {
		switch named := len(item.Types)+len(item.Tags) > 0; {
		case !named && !item.All:
			return Errorf(ErrInvalid, "item %d of the query is empty; give it at least 1 type or tag, or ask for all events", i+1)
		case named && item.All:
			return Errorf(ErrInvalid, "item %d of the query asks for all events and names types or tags; leave out one of the two", i+1)
		case slices.Contains(item.Types, ""):
			return Errorf(ErrInvalid, "item %d of the query has an empty type; a type has 1 to %d bytes", i+1, TypeBytesMax)
		}
		for _, typ := range item.Types {
			if err := checkText("type", typ, TypeBytesMax); err != nil {
				return err
			}
		}
		if err := CheckTags(item.Tags); err != nil {
			return err
		}
	}
	return nil
}

// names counts the types and tags. An item for all events counts as one.
func (m Match) names() (n int) {
	for _, item := range m {
		n += max(1, len(item.Types)+len(item.Tags))
	}
	return n
}
