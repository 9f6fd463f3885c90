//go:build integration

package servertest_test

import (
	"maps"
	"slices"
)

// outlook says what a reader of a selection may and must be given. A subscription or a group
// looks at an event at a moment that the test does not know. So it may get what was right at any
// moment since the outlook began, and must get what was right at every moment.
type outlook struct {
	selection eventSelection
	user      string

	// By the numbers of events.
	matched, visible, readable map[int]bool // at some moment
	excused                    map[int]bool // at some moment it was not all three

	// A subscriber that has these gets hidden events too, or else ends with ErrMissed.
	hiddenAtStart map[int]bool
	acceptsMissed bool
}

// newOutlook begins an outlook. Until the model changes, it allows exactly one answer.
func newOutlook(m *storeModel, s eventSelection, user string) *outlook {
	o := &outlook{selection: s, user: user, matched: map[int]bool{}, visible: map[int]bool{}, readable: map[int]bool{}, excused: map[int]bool{}}
	o.observe(m)
	return o
}

func (o *outlook) clone() *outlook {
	c := *o
	c.matched, c.visible, c.readable, c.excused = maps.Clone(o.matched), maps.Clone(o.visible), maps.Clone(o.readable), maps.Clone(o.excused)
	return &c
}

func (o *outlook) observe(m *storeModel) {
	for _, e := range m.events {
		n := e.number
		matched, visible, readable := m.matches(o.selection, e), m.visible(e), m.users[o.user].covers(e.stream)
		isOwed := visible
		if s := m.streams[e.stream]; o.hiddenAtStart != nil {
			isOwed = !o.hiddenAtStart[n] && !s.tombstoned
			visible = isOwed && e.revision >= s.truncated
			isOwed = isOwed && (!o.acceptsMissed || e.revision >= max(s.truncated, s.scavenged))
		}
		o.matched[n] = o.matched[n] || matched
		o.visible[n] = o.visible[n] || visible
		o.readable[n] = o.readable[n] || readable
		o.excused[n] = o.excused[n] || !matched || !isOwed || !readable
	}
}

// checkAllowed fails if an event must not have been given, and returns it as the model has it.
func (x *crossing) checkAllowed(o *outlook, got givenEvent) modelEvent {
	x.t.Helper()
	i := slices.IndexFunc(x.model.events, func(e modelEvent) bool { return e.number == got.number })
	if i < 0 {
		x.fail("was given an event that the store should not have: #%d %s", got.number, got.typ)
	}
	e := x.model.events[i]
	switch {
	case !o.readable[e.number]:
		x.fail("was given an event outside its rights: %v", e)
	case !o.visible[e.number]:
		x.fail("was given a hidden event: %v", e)
	case !o.matched[e.number]:
		x.fail("was given an event that it did not select: %v", e)
	}
	return e
}

// checkNoneOwed fails if one of the events, which were not given, should have been.
func (x *crossing) checkNoneOwed(o *outlook, notGiven ...modelEvent) {
	x.t.Helper()
	for _, e := range notGiven {
		if !o.excused[e.number] {
			x.fail("was not given the event %v, whose type has the names %v", e, x.model.typesOf(e))
		}
	}
}

// checkSequence checks events that must come in the order of the log, from an index on. It
// returns the index after the last of them.
func (x *crossing) checkSequence(o *outlook, next int, got []givenEvent) int {
	x.t.Helper()
	for _, given := range got {
		e := x.checkAllowed(o, given)
		if e.index < next {
			x.fail("was given an event twice or out of order: %v", e)
		}
		x.checkNoneOwed(o, x.model.events[next:e.index]...)
		next = e.index + 1
	}
	return next
}

// checkPresent is checkAllowed for an event that was handed out in the current step.
func (x *crossing) checkPresent(o *outlook, got givenEvent) modelEvent {
	x.t.Helper()
	e := x.checkAllowed(o, got)
	if !x.model.visible(e) {
		x.fail("was given a hidden event: %v", e)
	}
	if names := x.model.typesOf(e); got.typ != names[len(names)-1] {
		x.fail("was given the event %v as a %s, but its type has the names %v", e, got.typ, names)
	}
	return e
}
