package check

import (
	"errors"
	"slices"

	"github.com/firndb/firn"
)

// The promises of conditions that [Ledger.Check] knows.
const (
	Condition = "condition" // where an append took effect, no visible event matched its conditions
	Culprit   = "culprit"   // a refusal names the first condition that failed, and the first event that matched it
)

// matcher answers queries by types and tags from a well-formed log.
type matcher struct {
	log     []firn.Event
	streams map[string]*timeline
	tagged  map[string][]firn.Position
	typed   map[string][]firn.Position
}

func newMatcher(log []firn.Event) *matcher {
	m := &matcher{log, timelines(log), map[string][]firn.Position{}, map[string][]firn.Position{}}
	for i := range log {
		e := &log[i]
		m.typed[e.Type] = append(m.typed[e.Type], e.Position)
		for _, tag := range e.Tags {
			m.tagged[tag] = append(m.tagged[tag], e.Position)
		}
	}
	return m
}

// find returns the positions after `after` of the events that match and are visible at head.
func (m *matcher) find(match firn.Match, after, head firn.Position) (found []firn.Position) {
	for _, item := range match {
		found = append(found, m.candidates(item, after, head)...)
	}
	found = slices.DeleteFunc(found, func(p firn.Position) bool {
		e := &m.log[p-1]
		if p <= after || p > head || firn.IsSystem(e.Stream) || !match.Matches(e) {
			return true
		}
		s := m.streams[e.Stream].at(head)
		return s.tombstoned || e.Revision < s.before
	})
	slices.Sort(found)
	return slices.Compact(found)
}

// candidates returns at least the positions that find returns for one item.
func (m *matcher) candidates(item firn.MatchItem, after, head firn.Position) (all []firn.Position) {
	if len(item.Tags) > 0 {
		return m.tagged[item.Tags[0]]
	}
	for _, typ := range item.Types {
		all = append(all, m.typed[typ]...)
	}
	for p := after + 1; item.All && p <= head; p++ {
		all = append(all, p)
	}
	return all
}

// judge returns how the conditions among the writes fail in a store that ends at head, or nil.
func (m *matcher) judge(writes []firn.Write, head firn.Position) *firn.ConditionError {
	index := 0
	for _, w := range writes {
		if w.Condition == nil {
			continue
		}
		if found := m.find(w.Condition.FailIfEventsMatch, w.Condition.After, head); len(found) > 0 {
			e := &m.log[found[0]-1]
			return &firn.ConditionError{Index: index, Head: head, Position: e.Position, Stream: e.Stream, Revision: e.Revision, Type: e.Type, ID: e.ID}
		}
		index++
	}
	return nil
}

// checkConditions judges an append's conditions again, at its place in the log. That includes
// appends whose clients never got an answer.
func (n *entry) checkConditions(m *matcher, held map[firn.ID]firn.Position, faults *faults) {
	if got, refused := errors.AsType[*firn.ConditionError](n.err); refused {
		if int(got.Head) > len(m.log) {
			faults.add(Culprit, "an append was refused at position %d, which the log does not have", got.Head)
		} else if want := m.judge(n.writes, got.Head); want == nil || *want != *got {
			faults.add(Culprit, "the append%s was refused at position %d with %q; by the log it is %v", writesText(n.writes), got.Head, got, want)
		}
	} else if head, accepted := n.judgedAt(held); accepted && int(head) <= len(m.log) {
		if failed := m.judge(n.writes, head); failed != nil {
			faults.add(Condition, "the append%s was accepted after position %d, although %v", writesText(n.writes), head, failed)
		}
	}
}

// judgedAt returns the head of the store just before the append took effect, if it did.
func (n *entry) judgedAt(held map[firn.ID]firn.Position) (head firn.Position, accepted bool) {
	for _, w := range n.writes {
		if len(w.Drafts) > 0 {
			first, stored := held[w.Drafts[0].ID]
			return first - 1, stored
		}
	}
	return n.told.Position, n.outcome == Done
}

// matched judges a read by types and tags: it must show the log exactly as of its mark, or a
// condition after the mark would miss an event.
func (o *order) matched(op *Op, check string, r *Read, floor firn.Position) firn.Position {
	at := r.Query.Mark.At
	if int(at) > len(o.log) || at > 0 && !o.log[at-1].AppendEnd() {
		o.f.add(Prefix, "%s: no append ends at its mark", op)
		return 0
	}
	if at < floor {
		o.f.add(check, "%s, but position %d was to be seen", op, floor)
	}
	want := o.find(r.Query.Match, 0, at)
	if r.Query.Backwards {
		slices.Reverse(want)
	}
	if r.Query.Limit > 0 {
		want = want[:min(len(want), int(r.Query.Limit))]
	}
	if !slices.EqualFunc(r.Shown, want, func(e firn.Event, p firn.Position) bool { return e.Position == p }) {
		o.f.add(Prefix, "%s: at its mark the positions %v match", op, want)
	}
	return at
}
