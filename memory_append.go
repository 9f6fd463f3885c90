package firn

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"
)

// Append checks in this order: is the call valid, is it a retry, is a stream
// tombstoned, does an expectation fail, does a condition fail. It reports the first
// write that fails, and then writes nothing.
func (m *memory) Append(ctx context.Context, writes ...Write) (Appended, error) {
	return m.append(ctx, time.Time{}, writes)
}

// AppendAt is like Append, for events with a given time; see [Dated].
func (m *memory) AppendAt(ctx context.Context, at time.Time, writes ...Write) (Appended, error) {
	if err := CheckAppendTime(at); err != nil {
		return Appended{}, err
	}
	return m.append(ctx, at.UTC().Truncate(time.Microsecond), writes)
}

// append appends with the time at; zero: the clock's time.
func (m *memory) append(ctx context.Context, at time.Time, writes []Write) (Appended, error) {
	command, writes := SplitCommand(writes)
	writes = complete(ctx, writes)
	isLookup := command != nil && len(writes) == 0
	if err := checkWrites(writes); err != nil && !isLookup {
		return Appended{}, err
	}
	if err := m.lock(ctx, Consistency{}); err != nil {
		return Appended{}, err
	}
	defer m.mu.Unlock()

	if command != nil {
		return m.appendCommand(command, writes, func() (Appended, error) { return m.appendParts(at, writes) })
	}
	return m.appendParts(at, writes)
}

func (m *memory) appendParts(at time.Time, writes []Write) (Appended, error) {
	ops := scheduleOps(writes)
	if len(ops) == 0 {
		return m.appendLocked(at, writes)
	}
	if !at.IsZero() {
		return Appended{}, Errorf(ErrInvalid, "an append with an explicit time cannot change schedules; change them in a separate append")
	}
	return m.appendWithSchedules(writes, ops)
}

func (m *memory) appendLocked(at time.Time, writes []Write) (Appended, error) {
	done, repeated, err := m.repetition(writes)
	if repeated || err != nil {
		return done, err
	}
	if err := m.judgeAll(writes); err != nil {
		return Appended{}, err
	}
	return m.write(at, writes)
}

// judgeAll returns an error if a write cannot be accepted, or a condition fails.
func (m *memory) judgeAll(writes []Write) error {
	for _, w := range writes {
		if w.Stream == "" {
			continue
		}
		if err := m.judge(w); err != nil {
			return err
		}
	}
	return m.judgeConditions(writes)
}

// judge returns an error if a write cannot be accepted.
func (m *memory) judge(w Write) error {
	s := m.status(w.Stream, m.present())
	if s.state == Tombstoned {
		if w.Expect == None && len(w.Drafts) == 0 {
			return nil // a tombstoned stream does not exist, as the condition demands
		}
		return s.refusal(w.Stream)
	}
	if err := s.meets(w.Stream, w.Expect); err != nil || len(w.Drafts) == 0 {
		return err
	}
	return m.checkBlanks(w, s.next > 0)
}

// checkBlanks refuses a stream, and types, correlation and causation ids, that begin or
// end with a blank, unless they are there already.
func (m *memory) checkBlanks(w Write, exists bool) error {
	if err := CheckBlanks("stream", w.Stream); err != nil && !exists {
		return err
	}
	for _, d := range w.Drafts {
		for _, name := range []struct {
			what, text string
			of         func(Event) string
		}{
			{"type", d.Type, func(e Event) string { return e.Type }},
			{"correlation id", d.CorrelationID, func(e Event) string { return e.CorrelationID }},
			{"causation id", d.CausationID, func(e Event) string { return e.CausationID }},
		} {
			isStored := func(e Event) bool { return name.of(e) == name.text }
			if err := CheckBlanks(name.what, name.text); err != nil && !slices.ContainsFunc(m.log, isStored) {
				return err
			}
		}
	}
	return nil
}

// write appends all drafts. All events of one append have the same time.
func (m *memory) write(at time.Time, writes []Write) (Appended, error) {
	var count, index uint32
	for _, w := range writes {
		count += uint32(len(w.Drafts))
	}
	if count == 0 {
		return Appended{Position: m.head()}, nil
	}
	now := m.nextTime()
	if !at.IsZero() {
		if err := AppendTimeConflict(at, m.timeAt(m.head()), now); err != nil {
			return Appended{}, err
		}
		now = at
	}
	done := Appended{Time: now}
	for _, w := range writes {
		if len(w.Drafts) == 0 {
			continue
		}
		var events []Event
		for _, d := range w.Drafts {
			e := eventOf(d)
			e.Stream, e.Time, e.Index, e.Count = w.Stream, now, index, count
			events = append(events, m.accept(e))
			index++
		}
		done.Writes = append(done.Writes, writtenOf(events))
	}
	done.Position = m.head()
	return done, nil
}

// writtenOf describes the events of one write. There is at least one.
func writtenOf(events []Event) Written {
	first, last := events[0], events[len(events)-1]
	w := Written{
		Stream:        first.Stream,
		FirstRevision: first.Revision, LastRevision: last.Revision,
		FirstPosition: first.Position, LastPosition: last.Position,
	}
	for _, e := range events {
		w.IDs = append(w.IDs, e.ID)
	}
	return w
}

// eventOf returns the event that the log stores for a completed draft.
func eventOf(d Draft) Event {
	return Event{
		ID: d.ID, Type: d.Type, Schema: d.Schema, ContentType: d.ContentType,
		Data: d.Data, Metadata: d.Metadata, Tags: d.Tags,
		CorrelationID: d.CorrelationID, CausationID: d.CausationID, Occurred: d.Occurred,
	}
}

// complete returns a copy of the writes that shares no memory with the caller,
// with the defaults of the drafts filled in.
func complete(ctx context.Context, given []Write) []Write {
	writes := slices.Clone(given)
	for i := range writes {
		if op := writes[i].Schedule; op != nil {
			op = op.Completed(ctx, given)
			op.Writes, writes[i].Schedule = complete(ctx, op.Writes), op
		}
		writes[i].Condition = writes[i].Condition.Clone()
		drafts := slices.Clone(writes[i].Drafts)
		for j := range drafts {
			d := &drafts[j]
			d.Complete(ctx)
			if d.ContentType == "" {
				d.ContentType = JSON
			}
			if !d.Occurred.IsZero() {
				d.Occurred = d.Occurred.UTC().Truncate(time.Microsecond)
			}
			d.Data, d.Metadata = slices.Clone(d.Data), slices.Clone(d.Metadata)
			d.Tags = append([]string(nil), d.Tags...)
		}
		writes[i].Drafts = drafts
	}
	return writes
}

// repetition recognises a retry of an earlier append, so that a caller who lost
// the answer can safely send it again. An event is identified by its stream and
// its id. If all drafts are stored, with the same content and one directly
// after the other, the answer is that of the first append. If only some are, or
// an id is stored with other content, it is an error. An erased event has no content
// to compare. Conditions are not checked: they held for the first append and need
// not hold later.
func (m *memory) repetition(writes []Write) (done Appended, repeated bool, err error) {
	drafts, found := 0, 0
	inOrder := true
	wholeLog := len(conditionsOf(writes)) > 0 // unless the first draft is new
	next := map[string]Revision{}             // the revision after a stream's earlier writes
	var deletedSince *Error
	partial, reused := &Error{Kind: ErrPartialRepeat}, &Error{Kind: ErrIDReused}
	streams, seen := map[string]Write{}, map[string]int{} // all drafts of a stream, and how many have come
	for _, w := range byStream(writes) {
		streams[w.Stream] = w
	}
	for _, w := range writes {
		var events []Event
		whole := streams[w.Stream]
		for i := range w.Drafts {
			drafts++
			e, ok := m.earlier(whole, seen[w.Stream], wholeLog)
			seen[w.Stream]++
			if !ok && (len(w.Drafts) < len(whole.Drafts) || w.Expect != whole.Expect) {
				e, ok = m.earlier(w, i, wholeLog)
			}
			if !ok {
				wholeLog = wholeLog && found > 0
				continue
			}
			found++
			partial.IDs = append(partial.IDs, e.ID)
			if !e.Erased && !sameContent(e, w.Drafts[i]) {
				reused.Stream = cmp.Or(reused.Stream, w.Stream)
				reused.IDs = append(reused.IDs, e.ID)
				reused.Positions = append(reused.Positions, e.Position)
			}
			s := m.status(w.Stream, bound{position: m.head(), time: m.nextTime()})
			done.Hidden = done.Hidden || e.Revision < s.first
			if since := m.deletedSince(&e); since > 0 && whole.Expect == None && deletedSince == nil {
				deletedSince = DeletedSince(w.Stream, e.ID, e.Position, since)
			}
			events = append(events, e)
			inOrder = inOrder && e.Revision == events[0].Revision+Revision(i)
		}
		if len(events) == 0 {
			continue
		}
		behind, again := next[w.Stream]
		inOrder = inOrder && (!again || events[0].Revision == behind)
		next[w.Stream] = events[len(events)-1].Revision + 1
		if done.Writes == nil {
			done.Time, partial.Stream = events[0].Time, w.Stream
		}
		done.Writes = append(done.Writes, writtenOf(events))
		done.Position = max(done.Position, events[len(events)-1].Position)
	}
	switch {
	case found == 0:
		return Appended{}, false, nil
	case len(reused.IDs) > 0:
		reused.Message = fmt.Sprintf("stream %q already has the id %s at position %d with different content; use a new id for a new event",
			reused.Stream, reused.IDs[0], reused.Positions[0])
		return Appended{}, false, reused
	case found < drafts:
		partial.Message = fmt.Sprintf("%d of the append's %d events are already stored (the first is %s); retry the original append unchanged, or omit those events",
			found, drafts, partial.IDs[0])
		return Appended{}, false, partial
	case !inOrder:
		partial.Message = fmt.Sprintf("the append's %d events are all stored (the first is %s), but not consecutively in this order; retry the original append unchanged",
			drafts, partial.IDs[0])
		return Appended{}, false, partial
	case deletedSince != nil:
		return Appended{}, false, deletedSince
	}
	done.Repeated = true
	return done, true, nil
}

// byStream returns the writes that concern no stream in their order, and then one write for each
// stream, by name.
func byStream(writes []Write) (joined []Write) {
	writes = slices.Clone(writes)
	slices.SortStableFunc(writes, func(a, b Write) int { return cmp.Compare(a.Stream, b.Stream) })
	for i, w := range writes {
		if i == 0 || w.Stream == "" || w.Stream != writes[i-1].Stream {
			joined = append(joined, Write{Stream: w.Stream, Condition: w.Condition, Schedule: w.Schedule})
		}
		whole := &joined[len(joined)-1]
		whole.Expect, whole.Drafts = cmp.Or(whole.Expect, w.Expect), append(whole.Drafts, w.Drafts...)
	}
	return joined
}

// deletedSince returns the position at which the event's stream was tombstoned,
// or else deleted the last time after the event; 0: it was not.
func (m *memory) deletedSince(e *Event) (since Position) {
	for _, c := range m.changes[e.Stream] {
		switch c.life.(type) {
		case Tombstone:
			return c.position
		case Delete:
			if c.position > e.Position {
				since = c.position
			}
		}
	}
	return since
}

// earlier finds the stored event that draft i of the write repeats. It searches
// the newest positions of the log for the id. Then it looks, however old that
// is, in the places where a retry can have its first attempt: directly after an
// exact revision that is expected; at the end of the stream, unless an earlier
// revision is expected; and where the stream begins, if a new one is expected. A
// caller who lost the answer may have asked for the current revision and sent
// the same drafts again with it.
func (m *memory) earlier(w Write, i int, wholeLog bool) (Event, bool) {
	events, id := m.streams[w.Stream], w.Drafts[i].ID
	for j := len(events) - 1; j >= 0 && uint64(events[j].Position)+m.window > uint64(m.head()); j-- {
		if events[j].ID == id {
			return events[j], true
		}
	}
	at := func(n int, id ID) (Event, bool) {
		if n < 0 || n >= len(events) || events[n].ID != id {
			return Event{}, false
		}
		return events[n], true
	}
	if wholeLog { // the oldest, if a late retry has stored the id again
		return at(slices.IndexFunc(events, func(e Event) bool { return e.ID == id }), id)
	}
	n, exact := w.Expect.Exact()
	last := len(events) - 1
	if last < 0 || exact && int(n) > last {
		return Event{}, false
	}
	if exact && int(n) < last {
		return at(int(n)+1+i, id)
	}
	if events[last].ID == w.Drafts[len(w.Drafts)-1].ID && len(w.Drafts) <= len(events)+i {
		return at(len(events)-len(w.Drafts)+i, id)
	}
	if w.Expect != None {
		return Event{}, false
	}
	if e, ok := at(i, id); ok {
		return e, true
	}
	began := Revision(0)
	for _, c := range m.changes[w.Stream] {
		if _, ok := c.life.(Delete); ok {
			began = c.next
		}
	}
	return at(int(began)+i, id)
}

// sameContent reports whether the stored event has the content of the draft.
func sameContent(e Event, d Draft) bool {
	return e.ID == d.ID && e.Type == d.Type && e.Schema == d.Schema && e.ContentType == d.ContentType &&
		SameCauses(&d, &e) && e.Occurred.Equal(d.Occurred) &&
		slices.Equal(e.Tags, d.Tags) && bytes.Equal(e.Data, d.Data) && SameMetadata(e.Metadata, d.Metadata)
}

// conditionsOf returns the conditions among the parts of an append.
func conditionsOf(writes []Write) (conditions []*Condition) {
	for _, w := range writes {
		if w.Condition != nil {
			conditions = append(conditions, w.Condition)
		}
	}
	return conditions
}

// judgeConditions returns an error for the first condition that does not fit this
// store, or else for the first that fails.
func (m *memory) judgeConditions(writes []Write) error {
	conditions := conditionsOf(writes)
	for _, c := range conditions {
		if err := c.CheckAfter(m.head(), m.history); err != nil {
			return err
		}
	}
	for i, c := range conditions {
		now := bound{position: m.head(), time: m.nextTime()}
		for _, e := range m.log[c.After:] {
			if c.Covers(e.Stream) && c.FailIfEventsMatch.Matches(&e) && e.Revision >= m.status(e.Stream, now).first {
				failed := ConditionError{Index: i, Head: m.head(), Position: e.Position, Stream: e.Stream, Revision: e.Revision, Type: e.Type, ID: e.ID}
				return failed.Err()
			}
		}
	}
	return nil
}
