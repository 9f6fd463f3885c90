package firn

import (
	"cmp"
	"fmt"
	"slices"
)

// appendCommand is appendParts for an append with a [Command].
func (m *memory) appendCommand(c *Command, writes []Write, appendParts func() (Appended, error)) (Appended, error) {
	var first Write
	var firstID ID
	if i := slices.IndexFunc(writes, hasDrafts); i >= 0 {
		first, firstID = writes[i], writes[i].Drafts[0].ID
	}
	if err := c.Check(firstID); err != nil {
		return Appended{}, err
	}
	uses := m.commandUses(c)
	if len(writes) == 0 {
		found, err := c.Find(uses)
		if found == nil || err != nil {
			return Appended{}, err
		}
		return Appended{Position: found.Position, Repeated: true, LastUnchecked: m.unchecked[draftName{found.Stream, c.ID}]}, nil
	}
	ops := scheduleOps(writes)
	isNew := func(op *ScheduleOp) bool { return m.schedules.receipts[op.ID].op == nil }
	if err := c.Admit(uses, first.Stream, !slices.ContainsFunc(ops, isNew)); err != nil {
		return Appended{}, err
	}
	var unchecked string
	if c.Last != nil && len(uses) == 0 {
		var err error
		if unchecked, err = m.checkLast(c.Last, writes); err != nil {
			return Appended{}, err
		}
	}
	head := len(m.log)
	done, err := appendParts()
	if err != nil {
		return done, err
	}
	name := draftName{first.Stream, cmp.Or(firstID, c.ID)}
	if done.Repeated {
		done.LastUnchecked = m.unchecked[name]
	} else if c.Last != nil {
		done.LastUnchecked, m.unchecked[name] = unchecked, unchecked
		m.noteSequence(c.Last, m.log[head:])
	}
	if done.Repeated || c.ID.IsZero() {
		return done, nil
	}
	use := CommandUse{Stream: first.Stream, Position: done.Position, Marked: true, Target: c.Target, Input: c.Input}
	if first.Stream != "" {
		m.commands[done.Writes[0].FirstPosition] = use
	} else if len(ops) > 0 && !c.Target.IsZero() {
		m.eventless[c.ID] = append(m.eventless[c.ID], use)
	}
	return done, nil
}

// commandUses returns the appends that a command is compared with.
func (m *memory) commandUses(c *Command) (uses []CommandUse) {
	if c.Target.IsZero() {
		return nil
	}
	events := m.log
	if c.Stream != "" {
		events = m.streams[c.Stream]
	}
	for i := range events {
		if e := &events[i]; e.ID == c.ID {
			var use CommandUse
			if !e.Erased {
				use = m.commands[e.Position]
			}
			use.Stream, use.Position, use.Hidden = e.Stream, e.Position, m.isHidden(e)
			uses = append(uses, use)
		}
	}
	for _, use := range m.eventless[c.ID] {
		if c.Stream == "" || use.Target == c.Target {
			uses = append(uses, use)
		}
	}
	return uses
}

func (m *memory) isHidden(e *Event) bool { return e.Revision < m.status(e.Stream, m.present()).first }

func sequenceKey(c *Condition) string {
	return fmt.Sprintf("%q %q %q %#v", c.Stream, c.Category, c.Prefix, c.FailIfEventsMatch)
}

func (m *memory) noteSequence(c *Condition, written []Event) {
	for i := range written {
		if e := &written[i]; c.Covers(e.Stream) && c.FailIfEventsMatch.Matches(e) {
			m.sequences[sequenceKey(c)] = e.Position
		}
	}
}

func (m *memory) isErasedWithStream(e *Event) bool {
	return e.Erased && m.status(e.Stream, m.present()).state == Tombstoned
}

// checkLast returns an error if the last match of a condition is hidden, or may have lost its tags
// to an erasure. For unchecked, see [Appended].LastUnchecked.
func (m *memory) checkLast(c *Condition, writes []Write) (unchecked string, _ error) {
	matchesIn := map[string]bool{}
	var last *Event
	for i := range m.log {
		if e := &m.log[i]; c.Covers(e.Stream) && c.FailIfEventsMatch.Matches(e) {
			last, matchesIn[LastCategory(e.Stream)] = e, true
		}
	}
	var after Position
	if last != nil {
		if m.isHidden(last) {
			return "", LastHidden(last.Stream, last.Position)
		}
		after = last.Position
	}
	conditions := make([]*Condition, len(writes))
	for i := range writes {
		conditions[i] = writes[i].Condition
	}
	if err := CheckLastSeen(c, after, conditions); err != nil {
		return "", err
	}
	decided := m.sequences[sequenceKey(c)]
	if decided > after && m.log[decided-1].Erased {
		return "", LastMayBeRemoved(m.log[decided-1].Stream)
	}
	later := m.log[after:]
	for _, w := range writes {
		if slices.ContainsFunc(w.Drafts, func(d Draft) bool { return c.FailIfEventsMatch.Matches(new(eventOf(d))) }) {
			matchesIn[LastCategory(w.Stream)] = true
		}
	}
	isDecided := decided == after && len(m.sequences) > 0
	byTags := slices.ContainsFunc(c.FailIfEventsMatch, func(item MatchItem) bool { return len(item.Tags) > 0 })
	for i := range later {
		switch e := &later[i]; {
		case !e.Erased || !c.Covers(e.Stream):
		case !isDecided && matchesIn[LastCategory(e.Stream)] && m.isErasedWithStream(e):
			return "", LastMayBeRemoved(e.Stream)
		case byTags || m.isErasedWithStream(e):
			unchecked = cmp.Or(unchecked, e.Stream)
		}
	}
	return unchecked, nil
}
