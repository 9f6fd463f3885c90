package firing

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/schedules"
)

// footprint is what some schedules write and depend on. Another schedule conflicts with them, and so
// must keep its place in the order, if
//
//   - one writes a stream that the other writes, expects, or names in a condition,
//   - one writes an event that may match a wider condition of the other, or
//   - it changes unique values of a category to which an earlier one writes (claims.go).
//
// Each part is computed when it is first compared, which most never are.
type footprint struct {
	entries []*schedules.Entry

	indexed  int                         // entries that the next fields describe
	streams  map[string]bool             // true: it is written
	unique   map[string]*schedules.Entry // the first that writes to each category with unique values
	patterns map[string]*patternSet      // by prefix
	lengths  []int                       // of those prefixes

	written map[string]*termSet // within each prefix that was asked for
}

type patternSet struct {
	unkeyed []*pattern
	byKey   map[term][]*pattern
}

// termSet has the terms of the events of a footprint's first entries.
type termSet struct {
	entries int
	terms   map[term]bool
}

func (f *footprint) add(e *schedules.Entry) { f.entries = append(f.entries, e) }

// stepsMax limits the searches of one pick that no index shortens: for conditions with thousands of
// different prefixes, or of one tag. After that it takes for a conflict what it would have to search.
const stepsMax = 1 << 20

// comparer compares footprints, under the definitions of one pick.
type comparer struct {
	definitions *lookup.Definitions
	claimers    *claimers
	steps       int
}

func (c *comparer) conflicts(f *footprint, e *schedules.Entry) bool {
	if len(f.entries) == 0 {
		return false
	}
	c.index(f)
	for _, stream := range e.Streams {
		if _, isUsed := f.streams[stream]; isUsed {
			return true
		}
	}
	for i := range e.Writes {
		if stream := checkedStream(&e.Writes[i]); stream != "" && f.streams[stream] {
			return true
		}
	}
	return c.isSeenBy(f, e) || c.sees(e, f) || c.passesClaims(f, e) && c.claimers.has(e)
}

// passesClaims reports whether an earlier schedule of the footprint may claim or free the same unique values.
func (c *comparer) passesClaims(f *footprint, e *schedules.Entry) bool {
	c.index(f)
	return len(f.unique) > 0 && slices.ContainsFunc(e.Streams, func(stream string) bool {
		first := f.unique[firn.Category(stream)]
		return first != nil && first.Before(e)
	})
}

// isSeenBy reports whether an event of the schedule matches a condition of the footprint.
func (c *comparer) isSeenBy(f *footprint, e *schedules.Entry) bool {
	for _, length := range f.lengths {
		for _, stream := range e.Streams {
			if set := f.patterns[stream[:min(length, len(stream))]]; set != nil && c.matchesAny(set, stream, e) {
				return true
			}
		}
	}
	return false
}

func (c *comparer) matchesAny(set *patternSet, stream string, e *schedules.Entry) bool {
	for _, p := range set.unkeyed {
		for _, key := range p.keys() {
			set.byKey[key] = append(set.byKey[key], p)
		}
	}
	set.unkeyed = nil
	for _, event := range eventsOf(e, c.definitions) {
		has := func(t term) bool { return slices.Contains(event.terms, t) }
		matches := func(p *pattern) bool { return !c.step(1) || p.matches(has) }
		hasMatch := func(key term) bool { return slices.ContainsFunc(set.byKey[key], matches) }
		if event.stream == stream && slices.ContainsFunc(event.terms, hasMatch) {
			return true
		}
	}
	return false
}

// sees reports whether the events of the footprint, taken together, match a condition of the schedule.
func (c *comparer) sees(e *schedules.Entry, f *footprint) bool {
	return slices.ContainsFunc(traitsOf(e, c.definitions).patterns, func(p pattern) bool {
		set := f.written[p.prefix]
		if set == nil {
			set = &termSet{terms: map[term]bool{}}
			f.written[p.prefix] = set
		}
		if !c.step(len(f.entries) - set.entries) {
			return true
		}
		for _, other := range f.entries[set.entries:] {
			c.addTerms(set, other, p.prefix)
		}
		set.entries = len(f.entries)
		return p.matches(func(t term) bool { return set.terms[t] })
	})
}

func (c *comparer) addTerms(set *termSet, e *schedules.Entry, prefix string) {
	if !writesWithin(e, prefix) {
		return
	}
	for _, event := range eventsOf(e, c.definitions) {
		for _, t := range event.terms {
			set.terms[t] = true
		}
	}
}

// step reports whether n more steps are allowed.
func (c *comparer) step(n int) bool {
	if n > 0 && c.steps > stepsMax {
		return false
	}
	c.steps += n
	return true
}

func (c *comparer) index(f *footprint) {
	if f.streams == nil {
		f.streams = make(map[string]bool, len(f.entries))
		f.unique, f.patterns, f.written = map[string]*schedules.Entry{}, map[string]*patternSet{}, map[string]*termSet{}
	}
	for _, e := range f.entries[f.indexed:] {
		f.indexStreams(e, c.definitions.Protections())
		if len(e.Writes) > len(e.Streams) { // so it may have a condition
			f.indexPatterns(traitsOf(e, c.definitions).patterns)
		}
	}
	f.indexed = len(f.entries)
}

func (f *footprint) indexStreams(e *schedules.Entry, protections lookup.Protections) {
	for _, stream := range e.Streams {
		f.streams[stream] = true
		if category := firn.Category(stream); protections[category].Unique {
			if first := f.unique[category]; first == nil || e.Before(first) {
				f.unique[category] = e
			}
		}
	}
	for i := range e.Writes {
		if stream := checkedStream(&e.Writes[i]); stream != "" && !f.streams[stream] {
			f.streams[stream] = false
		}
	}
}

func (f *footprint) indexPatterns(patterns []pattern) {
	for i := range patterns {
		p := &patterns[i]
		set := f.patterns[p.prefix]
		if set == nil {
			set = &patternSet{byKey: map[term][]*pattern{}}
			f.patterns[p.prefix] = set
			if !slices.Contains(f.lengths, len(p.prefix)) {
				f.lengths = append(f.lengths, len(p.prefix))
			}
		}
		set.unkeyed = append(set.unkeyed, p)
	}
}
