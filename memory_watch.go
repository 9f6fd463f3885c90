package firn

import (
	"cmp"
	"errors"
)

// watch is what a memory knows about the time since a schedule was set.
type watch struct {
	from    Position        // of the setting
	matched *ConditionError // a condition has had a visible match
}

// continues reports whether a setting is a retry or a takeover of an open schedule.
func continues(op *ScheduleOp, before *ScheduleInfo) bool {
	return (before.State == SchedulePending || before.State == ScheduleFailed) && op.CausationID == before.ID.String()
}

// beginWatch is called before a setting replaces a schedule, which may be nil.
func (m *memory) beginWatch(op *ScheduleOp, before *ScheduleInfo) {
	w := &watch{from: m.head() + 1}
	if before != nil && continues(op, before) {
		*w = *m.schedules.watches[before.ID]
	}
	m.noteVisibleMatch(w, op.Writes)
	m.schedules.watches[op.ID] = w
}

// noteVisibleMatches is called when a change of limits may have brought events back.
func (m *memory) noteVisibleMatches() {
	for _, s := range m.schedules.latest {
		m.noteVisibleMatch(m.schedules.watches[s.ID], s.Writes)
	}
}

func (m *memory) noteVisibleMatch(w *watch, writes []Write) {
	if e, failed := errors.AsType[*Error](m.judgeConditions(writes)); failed && w.matched == nil {
		w.matched = e.Condition
	}
}

// whyStopped returns what has happened since a schedule was set that keeps it from firing.
func (m *memory) whyStopped(s *ScheduleInfo) error {
	w := m.schedules.watches[s.ID]
	if stream, at := m.deletedSinceSet(s.Writes, w); at > 0 {
		return DeletedSinceSet(stream, at)
	}
	if match := cmp.Or(w.matched, m.appendedMatch(w, s.Writes)); match != nil {
		return MatchedSinceSet(match.Index, match.Position)
	}
	return nil
}

// deletedSinceSet finds nothing if since is nil.
func (m *memory) deletedSinceSet(writes []Write, since *watch) (stream string, at Position) {
	for _, w := range writes {
		counts := since != nil && (hasDrafts(w) || w.Expect != Any)
		if at := m.lastLoss(w.Stream); counts && at > since.from {
			return w.Stream, at
		}
	}
	return "", 0
}

// whyDoomed says why a schedule with these writes is certain to be skipped by now, or returns "".
func (m *memory) whyDoomed(writes []Write, w *watch) string {
	if match := cmp.Or(w.matched, m.appendedMatch(w, writes)); match != nil {
		return DoomedByMatch(match.Index, match.Position)
	}
	for _, write := range writes {
		revision, exact := write.Expect.Exact()
		isPast := exact && Revision(len(m.streams[write.Stream])) > revision+1
		exists := write.Expect == None && m.judge(Check(write.Stream, None)) != nil
		if isPast || exists {
			return DoomedByRevision(write.Stream, write.Expect)
		}
	}
	if _, at := m.deletedSinceSet(writes, w); at > 0 {
		return DoomedByDelete(at)
	}
	return ""
}

// noteAllMatches is called before an erasure, after which a match may not be found again.
func (m *memory) noteAllMatches() {
	for _, s := range m.schedules.latest {
		w := m.schedules.watches[s.ID]
		w.matched = cmp.Or(w.matched, m.appendedMatch(w, s.Writes))
	}
}

// appendedMatch returns a matching event that was appended since the setting, or nil.
func (m *memory) appendedMatch(w *watch, writes []Write) *ConditionError {
	for i, c := range conditionsOf(writes) {
		for _, e := range m.log[max(w.from, c.After):] {
			if c.Covers(e.Stream) && c.FailIfEventsMatch.Matches(&e) {
				return &ConditionError{Index: i, Position: e.Position}
			}
		}
	}
	return nil
}

// lastLoss returns where a stream last lost its events by a delete or a tombstone, or 0.
func (m *memory) lastLoss(stream string) (at Position) {
	kept := Revision(0) // the first revision that no delete has hidden
	for _, c := range m.changes[stream] {
		switch c.life.(type) {
		case Delete, Tombstone:
			if c.next > kept {
				at, kept = c.position, c.next
			}
		}
	}
	return at
}
