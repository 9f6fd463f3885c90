package firn

import (
	"context"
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
	writes = complete(ctx, writes)
	if err := checkWrites(writes); err != nil {
		return Appended{}, err
	}
	if err := m.lock(ctx, Consistency{}); err != nil {
		return Appended{}, err
	}
	defer m.mu.Unlock()

	ops := scheduleOps(writes)
	if len(ops) == 0 {
		return m.appendLocked(at, writes)
	}
	if !at.IsZero() {
		return Appended{}, Errorf(ErrInvalid, "an append with a time of its own cannot change schedules; send them in another append")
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
		if c := writes[i].Condition; c != nil {
			writes[i].Condition = new(*c)
			writes[i].Condition.FailIfEventsMatch = nil
			for _, item := range c.FailIfEventsMatch {
				item.Types, item.Tags = slices.Clone(item.Types), slices.Clone(item.Tags)
				writes[i].Condition.FailIfEventsMatch = append(writes[i].Condition.FailIfEventsMatch, item)
			}
		}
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
