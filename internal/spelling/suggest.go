package spelling

import (
	"context"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/firndb/firn"
)

// Suggester finds stored names for misspelt ones. Each method returns "" if the name exists, if nothing is
// similar, or if it cannot tell.
type Suggester struct {
	Store Store

	// Thorough also searches many categories, and the types of old events. That is too costly for a script that polls.
	Thorough bool
}

// lacksPrefix reports whether it is certain that no stream starts with a prefix.
func (s Suggester) lacksPrefix(ctx context.Context, prefix string) bool {
	if prefix == "" || firn.IsSystem(prefix) {
		return false
	}
	names, err := streamNames(ctx, s.Store, firn.StreamQuery{Prefix: prefix, Limit: 1, Consistency: anyNode})
	return err == nil && len(names) == 0
}

func (s Suggester) hasEvents(ctx context.Context, match firn.Match) (bool, error) {
	for _, err := range s.Store.Read(ctx, firn.Query{All: true, Match: match, Limit: 1, Consistency: anyNode}) {
		return err == nil, err
	}
	return false, nil
}

// Category suggests a category.
func (s Suggester) Category(ctx context.Context, name string) string {
	if name == "" || !s.lacksPrefix(ctx, name+"-") {
		return ""
	}
	listings := 3
	if s.Thorough {
		listings = listingsMax
	}
	first, _ := utf8.DecodeRuneInString(name)
	for _, start := range []string{string(unicode.ToLower(first)), string(unicode.ToUpper(first)), ""} {
		categories, _ := listCategories(ctx, s.Store, start, anyNode, listings) // a part of them will do
		if near := Nearest(name, categories); near != "" {
			return near
		}
	}
	return ""
}

// Prefix suggests how the names of streams start.
func (s Suggester) Prefix(ctx context.Context, prefix string) string {
	if !s.lacksPrefix(ctx, prefix) {
		return ""
	}
	category, _, _ := strings.Cut(prefix, "-")
	near := s.Category(ctx, category)
	if meant := near + prefix[len(category):]; near != "" && len(Streams(ctx, s.Store, meant)) > 0 {
		return meant
	}
	return ""
}

// Stream suggests a stream. It never suggests one with other digits, which would be another entity.
func (s Suggester) Stream(ctx context.Context, name string) string {
	if name == "" || firn.IsSystem(name) {
		return ""
	}
	letters := []rune(name)
	withDash := strings.NewReplacer("_", "-", ":", "-", "/", "-").Replace(strings.ToLower(name))
	if i := strings.IndexFunc(withDash, unicode.IsDigit); i > 0 && !strings.Contains(withDash, "-") {
		withDash = withDash[:i] + "-" + withDash[i:]
	}
	for _, prefix := range slices.Compact([]string{name, withDash, s.Prefix(ctx, name), string(letters[:max(0, len(letters)-2)]), string(letters[:len(letters)/2])}) {
		if prefix == "" {
			continue
		}
		streams := slices.DeleteFunc(Streams(ctx, s.Store, prefix), func(other string) bool { return digitsOf(other) != digitsOf(name) })
		if slices.Contains(streams, name) {
			return ""
		}
		if near := Nearest(name, streams); near != "" {
			return near
		}
	}
	return ""
}

func digitsOf(name string) string {
	return strings.Join(strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsDigit(r) }), "")
}

// Type suggests a type of a category, or of any stream for "".
func (s Suggester) Type(ctx context.Context, category, name string) string {
	if exists, err := s.hasEvents(ctx, firn.Match{{Types: []string{name}}}); exists || err != nil {
		return ""
	}
	recent, more := RecentTypes(ctx, s.Store, category)
	near := Nearest(name, recent)
	if near == "" && more && s.Thorough {
		return Nearest(name, Types(ctx, s.Store, category))
	}
	return near
}

// Tag suggests a tag with the same value, and the key of a recent event.
func (s Suggester) Tag(ctx context.Context, tag string) string {
	if exists, err := s.hasEvents(ctx, firn.Match{{Tags: []string{tag}}}); exists || err != nil {
		return ""
	}
	key, _, _ := strings.Cut(tag, ":")
	var keys []string
	eachRecent(ctx, s.Store, "", func(e *firn.Event) {
		for _, stored := range e.Tags {
			storedKey, _, _ := strings.Cut(stored, ":")
			keys = append(keys, storedKey)
		}
	})
	near := Nearest(key, keys)
	if near == "" || slices.Contains(keys, key) {
		return ""
	}
	meant := near + tag[len(key):]
	if exists, _ := s.hasEvents(ctx, firn.Match{{Tags: []string{meant}}}); !exists {
		return ""
	}
	return meant
}
