package firing

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/record"
)

// footprint is what some schedules write and depend on. Another schedule conflicts with them, and so
// must keep its place in the order, if
//
//   - one writes a stream that the other writes, expects, or names in a condition,
//   - one writes an event that matches a wider condition of the other, or
//   - both write to a category with unique values, because only the check will tell their values.
//
// It is computed when it is first compared, which most never are.
type footprint struct {
	entries []*schedules.Entry

	indexed    int             // entries that the next fields describe
	streams    map[string]bool // true: it is written
	unique     map[string]bool // categories
	conditions []condition
}

// condition is one that is not narrowed to a stream.
type condition struct {
	*firn.Condition
	query *match.Query
}

func (f *footprint) add(e *schedules.Entry) { f.entries = append(f.entries, e) }

// comparisonsMax is how often one pick compares a schedule's events with a condition. After that it takes
// for a conflict what it would have to compare, so its time does not grow with the square of the backlog.
const comparisonsMax = 100_000

// judge compares footprints, under the definitions of one pick.
type judge struct {
	definitions *lookup.Definitions
	comparisons int
}

func (j *judge) conflicts(f *footprint, e *schedules.Entry) bool {
	if len(f.entries) == 0 {
		return false
	}
	j.index(f)
	for _, stream := range e.Streams {
		if _, isUsed := f.streams[stream]; isUsed || len(f.unique) > 0 && f.unique[firn.Category(stream)] {
			return true
		}
	}
	for i := range e.Writes {
		if stream := checkedStream(&e.Writes[i]); stream != "" && f.streams[stream] {
			return true
		}
	}
	return j.conflictsByCondition(f, e)
}

func (j *judge) conflictsByCondition(f *footprint, e *schedules.Entry) bool {
	own := j.appendConditions(nil, e)
	needed := len(f.conditions) + len(own)*len(f.entries)
	if needed == 0 {
		return false
	}
	if j.comparisons > comparisonsMax {
		return true
	}
	j.comparisons += needed
	if matchesAny(f.conditions, e) {
		return true
	}
	return len(own) > 0 && slices.ContainsFunc(f.entries, func(other *schedules.Entry) bool { return matchesAny(own, other) })
}

func (j *judge) index(f *footprint) {
	if f.streams == nil {
		f.streams, f.unique = make(map[string]bool, len(f.entries)), map[string]bool{}
	}
	protections := j.definitions.Protections()
	for _, e := range f.entries[f.indexed:] {
		for _, stream := range e.Streams {
			if f.streams[stream] = true; len(protections) > 0 && protections[firn.Category(stream)].Unique {
				f.unique[firn.Category(stream)] = true
			}
		}
		for i := range e.Writes {
			if stream := checkedStream(&e.Writes[i]); stream != "" && !f.streams[stream] {
				f.streams[stream] = false
			}
		}
		f.conditions = j.appendConditions(f.conditions, e)
	}
	f.indexed = len(f.entries)
}

// checkedStream returns the one stream that a write without events depends on, or "".
func checkedStream(w *command.Write) string {
	switch {
	case w.Condition != nil:
		return w.Condition.Stream
	case len(w.Records) == 0:
		return string(w.Stream)
	}
	return ""
}

func (j *judge) appendConditions(all []condition, e *schedules.Entry) []condition {
	for i := range e.Writes {
		if c := e.Writes[i].Condition; c != nil && c.Stream == "" {
			all = append(all, condition{c, j.definitions.Rules().CompileAhead(c.FailIfEventsMatch)})
		}
	}
	return all
}

// matchesAny reports whether an event of a schedule matches one of the conditions.
func matchesAny(conditions []condition, e *schedules.Entry) bool {
	for i := range e.Writes {
		stream := string(e.Writes[i].Stream)
		for _, encoded := range e.Writes[i].Records {
			draft, err := record.ParseDraft(encoded)
			matches := func(c condition) bool { return c.Covers(stream) && c.query.Matches(stream, &draft) }
			if err != nil || slices.ContainsFunc(conditions, matches) {
				return true
			}
		}
	}
	return false
}
