package engine

import (
	"bytes"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
)

// scope selects the streams of a scan.
type scope struct {
	stream   string   // "": any
	category string   // "": any
	prefixes []string // of names; none: any
	system   bool     // include system streams
	changes  bool     // include the system streams that record changes of life of the selected streams
}

// scopeOf returns the scope of a query of several streams.
func scopeOf(q *firn.Query) scope {
	return scope{category: q.Category, prefixes: q.StreamPrefixes, system: q.System}
}

// overlaps reports whether a stream of a category may be in scope.
func (s *scope) overlaps(category string) bool {
	heads, all := s.heads(), category+"-"
	return heads == nil || slices.ContainsFunc(heads, func(head string) bool {
		return strings.HasPrefix(head, all) || strings.HasPrefix(all, head)
	})
}

// wants reports whether the stream's events are wanted.
func (s *scope) wants(stream string) bool {
	if s.stream == stream || !firn.IsSystem(stream) {
		return s.selects(stream)
	}
	return s.system && s.selects(stream) || s.changes && s.follows(stream)
}

// selects reports whether the name matches stream, category and prefixes.
func (s *scope) selects(stream string) bool {
	return (s.stream == "" || stream == s.stream) && (s.category == "" || firn.Category(stream) == s.category) &&
		(len(s.prefixes) == 0 || slices.ContainsFunc(s.prefixes, func(p string) bool { return strings.HasPrefix(stream, p) }))
}

// follows reports whether the stream records changes of life of selected
// streams. One stream records the limits of all categories.
func (s *scope) follows(stream string) bool {
	of, ok := strings.CutPrefix(stream, firn.LifeStream(""))
	return stream == firn.CategoriesStream && s.stream == "" || ok && s.selects(of) && (!firn.IsSystem(of) || s.system || s.stream == of)
}

// isChange reports whether a wanted stream is wanted only because it records
// changes of life.
func (s *scope) isChange(stream string) bool {
	return s.changes && firn.IsSystem(stream) && s.stream != stream && !(s.system && s.selects(stream))
}

// heads returns the prefixes of the names of all streams in scope, sorted. None
// of them begins with another. The result is nil if any name may be in scope.
func (s *scope) heads() []string {
	if s.category == "" && len(s.prefixes) == 0 {
		return nil
	}
	heads := slices.Clone(s.prefixes)
	if s.category != "" {
		all := s.category + "-"
		heads = []string{}
		for _, p := range s.prefixes {
			if strings.HasPrefix(p, all) {
				heads = append(heads, p)
			} else if strings.HasPrefix(all, p) {
				heads = append(heads, all)
			}
		}
		if len(s.prefixes) == 0 {
			heads = append(heads, all)
		}
	}
	if s.changes {
		for _, head := range slices.Clone(heads) {
			heads = append(heads, firn.LifeStream(head))
		}
		heads = append(heads, firn.CategoriesStream+"\x00")
	}
	slices.Sort(heads)
	kept := heads[:0]
	for _, head := range heads {
		if len(kept) == 0 || !strings.HasPrefix(head, kept[len(kept)-1]) {
			kept = append(kept, head)
		}
	}
	return kept
}

// typeFilter selects events by type. If both fields are empty, it selects all.
type typeFilter struct{ names, prefixes []string }

func (f *typeFilter) all() bool { return len(f.names) == 0 && len(f.prefixes) == 0 }

func (f *typeFilter) wants(typ []byte) bool {
	return f.all() || slices.ContainsFunc(f.names, func(name string) bool { return string(typ) == name }) ||
		slices.ContainsFunc(f.prefixes, func(p string) bool { return bytes.HasPrefix(typ, []byte(p)) })
}

// lifeTypes are the types of the events that record changes of life.
var lifeTypes = []string{firn.TypeDeleted, firn.TypeTombstoned, firn.TypeTruncated, firn.TypeLimits, firn.TypeMetadata, firn.TypeErased}

// mayHold reports whether a layer with this summary may contain events that
// match the scope and the types.
func mayHold(sum *keys.Summary, s *scope, f *typeFilter) bool {
	if mayHoldChanges(sum, s) {
		return true
	}
	if !f.all() && !sum.Types.HasAny(f.names...) && !slices.ContainsFunc(f.prefixes, sum.Types.HasPrefix) {
		return false
	}
	if s.category != "" && !sum.Categories.Has(s.category) {
		return false
	}
	return len(s.prefixes) == 0 || slices.ContainsFunc(s.prefixes, func(p string) bool {
		// Names without a category are not in the summary.
		category := firn.Category(p)
		return category == "" || sum.Categories.Has(category)
	})
}

// mayHoldChanges is mayHold for the scope's changes of life.
func mayHoldChanges(sum *keys.Summary, s *scope) bool {
	if !s.changes || !sum.Types.HasAny(lifeTypes...) {
		return false
	}
	return s.category == "" || sum.Types.Has(firn.TypeLimits) || sum.Categories.Has(firn.LifeStream(s.category))
}

func typesOf(q *firn.Query) typeFilter { return typeFilter{q.Types, q.TypePrefixes} }
