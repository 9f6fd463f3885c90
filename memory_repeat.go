package firn

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
)

// repetition recognises a retry of an earlier append, so that a caller who lost
// the answer can safely send it again. An event is identified by its stream and
// its id. If all drafts are stored, with the same content and one directly
// after the other, the answer is that of the first append. If only some are, or
// an id is stored with other content, it is an error. Conditions are not
// checked: they held for the first append and need not hold later.
func (m *memory) repetition(writes []Write) (done Appended, repeated bool, err error) {
	drafts, found := 0, 0
	inOrder := true
	wholeLog := len(conditionsOf(writes)) > 0 // unless the first draft is new
	next := map[string]Revision{}             // the revision after a stream's earlier writes
	var deletedSince *Error
	partial, reused := &Error{Kind: ErrPartialRepeat}, &Error{Kind: ErrIDReused}
	for _, w := range writes {
		var events []Event
		for i := range w.Drafts {
			drafts++
			e, ok := m.earlier(w, i, wholeLog)
			if !ok {
				wholeLog = wholeLog && found > 0
				continue
			}
			found++
			partial.IDs = append(partial.IDs, e.ID)
			if !sameContent(e, w.Drafts[i]) {
				reused.Stream = cmp.Or(reused.Stream, w.Stream)
				reused.IDs = append(reused.IDs, e.ID)
				reused.Positions = append(reused.Positions, e.Position)
			}
			s := m.status(w.Stream, bound{position: m.head(), time: m.nextTime()})
			done.Hidden = done.Hidden || e.Revision < s.first
			if since := m.deletedSince(&e); since > 0 && w.Expect == None && deletedSince == nil {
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
		reused.Message = fmt.Sprintf("stream %q holds the id %s at position %d with other content; a new event needs a new id",
			reused.Stream, reused.IDs[0], reused.Positions[0])
		return Appended{}, false, reused
	case found < drafts:
		partial.Message = fmt.Sprintf("%d of the append's %d events are already stored (the first is %s); repeat an append whole, or leave them out",
			found, drafts, partial.IDs[0])
		return Appended{}, false, partial
	case !inOrder:
		partial.Message = fmt.Sprintf("the append's %d events are all stored (the first is %s), but not one behind the other in this order; repeat an append as it was",
			drafts, partial.IDs[0])
		return Appended{}, false, partial
	case deletedSince != nil:
		return Appended{}, false, deletedSince
	}
	done.Repeated = true
	return done, true, nil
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
		e.CorrelationID == d.CorrelationID && e.CausationID == d.CausationID && e.Occurred.Equal(d.Occurred) &&
		slices.Equal(e.Tags, d.Tags) && bytes.Equal(e.Data, d.Data) && SameMetadata(e.Metadata, d.Metadata)
}
