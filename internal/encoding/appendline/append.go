package appendline

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
)

// Append gathers lines into an append. [Append.InOrder] returns what is to be stored.
type Append struct {
	Command *firn.Command // that the body of a request names; nil: none

	// Writes has one write for each stream, [firn.Condition] and [firn.ScheduleOp], in the order
	// in which the lines first name them. Ids are derived and reported in this order, so that they
	// are the same in every release.
	Writes []firn.Write

	order     []int           // for each event, the place of its stream in Writes
	place     map[string]int  // of a stream in Writes
	expected  []bool          // for each write: a line has given its expectation
	unlessHas map[string]bool // the streams and types that have a condition already
}

// Add adds a line, unless an earlier one expects something else of its stream.
func (a *Append) Add(l *Line) error {
	if l.Scheduled && (!l.Draft.ID.IsZero() || l.Draft.CausationID != "") {
		return errors.New(`a scheduled event has an "id" or a "causation_id"; both come from the id of the schedule, so leave them out`)
	}
	if l.Write.Condition != nil || l.Write.Schedule != nil {
		a.Writes, a.expected = append(a.Writes, l.Write), append(a.expected, false)
		return nil
	}
	i, ok := a.place[l.Write.Stream]
	if !ok {
		if a.place == nil {
			a.place = map[string]int{}
		}
		i = len(a.Writes)
		a.place[l.Write.Stream] = i
		a.Writes, a.expected = append(a.Writes, l.Write), append(a.expected, false)
	}
	w := &a.Writes[i]
	if l.ExpectGiven {
		if a.expected[i] && w.Expect != l.Write.Expect {
			return fmt.Errorf("the lines for stream %.512q expect both %s and %s; they form one atomic append, so set the expected revision once", w.Stream, w.Expect, l.Write.Expect)
		}
		w.Expect, a.expected[i] = l.Write.Expect, true
	}
	if !l.Check {
		w.Drafts, a.order = append(w.Drafts, l.Draft), append(a.order, i)
	}
	a.addUnlessHas(l.Write.Stream, l.UnlessHas)
	return nil
}

// addUnlessHas adds a condition once, however many lines of a stream repeat it.
func (a *Append) addUnlessHas(stream string, types []string) {
	if len(types) == 0 {
		return
	}
	key := fmt.Sprintf("%q %q", stream, types)
	if a.unlessHas[key] {
		return
	}
	if a.unlessHas == nil {
		a.unlessHas = map[string]bool{}
	}
	a.unlessHas[key] = true
	a.Writes, a.expected = append(a.Writes, firn.UnlessHas(stream, types...)), append(a.expected, false)
}

// IDs returns the ids of the events, write by write, and then those of the operations on schedules.
func IDs(writes []firn.Write) []firn.ID {
	var events, operations []firn.ID
	for _, w := range writes {
		for i := range w.Drafts {
			events = append(events, w.Drafts[i].ID)
		}
		if w.Schedule != nil {
			operations = append(operations, w.Schedule.ID)
		}
	}
	return append(events, operations...)
}

// DeriveScheduleIDs gives operations on schedules the ids that a store would derive from the
// first event. So a caller who repeats the ids of the events repeats the whole append. Without
// an event it does nothing.
func DeriveScheduleIDs(writes []firn.Write) {
	first := slices.IndexFunc(writes, func(w firn.Write) bool { return len(w.Drafts) > 0 })
	for _, w := range writes {
		if w.Schedule != nil && first >= 0 {
			w.Schedule.ID = w.Schedule.Completed(context.Background(), writes[first:]).ID
		}
	}
}
