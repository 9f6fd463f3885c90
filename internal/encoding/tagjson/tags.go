// Package tagjson reads and writes tags, queries and conditions as JSON, with the names of the
// specification at dcb.events. It refuses members that it does not know, because a misspelt one
// would change what a condition guards.
package tagjson

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/lists"
)

// elementsMax limits the memory for a list. It is higher than the limits of tags and queries,
// whose errors say how long the list is.
const elementsMax = 4 * firn.MatchNamesMax

// Tags reads the tags of an event: a list of strings, or null.
func Tags(m *jsonline.Member) ([]string, error) {
	tags, err := stringsOf(m)
	if err != nil {
		return nil, err
	}
	return tags, firn.CheckTags(tags)
}

// TagsOrText is like Tags, for places that may only hold strings. It also reads a string that has
// the list as JSON, or the tags separated by commas.
func TagsOrText(m *jsonline.Member) ([]string, error) {
	text, err := m.String()
	if err != nil {
		return Tags(m)
	}
	if text = strings.TrimSpace(text); strings.HasPrefix(text, "[") {
		return Tags(&jsonline.Member{Name: m.Name, Value: []byte(text)})
	}
	if n := strings.Count(text, ",") + strings.Count(text, "\n"); n > elementsMax {
		return nil, tooMany(m)
	}
	tags := lists.Split(text)
	return tags, firn.CheckTags(tags)
}

// Union appends those of more to tags that are not there yet.
func Union(tags, more []string) []string {
	for _, tag := range more {
		// A list that is too long is refused anyway, and searching it would take quadratic time.
		if len(tags) > firn.EventTagsMax || !slices.Contains(tags, tag) {
			tags = append(tags, tag)
		}
	}
	return tags
}

// List returns tags as a JSON list.
func List(tags []string) []byte {
	quoted := make([][]byte, len(tags))
	for i, tag := range tags {
		quoted[i] = jsonline.AppendString(nil, tag)
	}
	return jsonline.List(quoted)
}

func stringsOf(m *jsonline.Member) (all []string, err error) {
	values, err := elements(m, `strings, like ["a","b"]`)
	for i, value := range values {
		text, err := (&jsonline.Member{Name: m.Name, Value: value}).String()
		if err != nil {
			return nil, fmt.Errorf("%s[%d] is %.40s; it must be a string", m.Name, i, value)
		}
		all = append(all, text)
	}
	return all, err
}

func elements(m *jsonline.Member, of string) ([][]byte, error) {
	if m.IsNull() {
		return nil, nil
	}
	values, err := jsonline.Elements(m.Value, elementsMax)
	if _, ok := errors.AsType[jsonline.TooMany](err); ok {
		return nil, tooMany(m)
	}
	if err != nil {
		return nil, fmt.Errorf("%s is %.40s; it must be a list of %s", m.Name, m.Value, of)
	}
	return values, nil
}

func tooMany(m *jsonline.Member) error {
	return firn.Errorf(firn.ErrTooLarge, "%s has more than %d elements; an event has at most %d tags, and a query at most %d items with %d types and tags",
		m.Name, elementsMax, firn.EventTagsMax, firn.MatchItemsMax, firn.MatchNamesMax)
}
