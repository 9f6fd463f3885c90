package apply

import (
	"cmp"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/planted"
)

// repetition recognises an append that was made before. If all its drafts are
// stored, with the same content and one after the other, the result is that of
// the first append. If only some are stored, or an id belongs to an event with
// other content, it is an error. Expectations are not checked: they held the
// first time, and may no longer hold now.
//
// An append with a condition often expects nothing of its streams, so its first attempt may
// be anywhere. Its first draft is looked for in the whole store, and the others if it is found
// or may have been scavenged.
func (a *Applier) repetition(micros int64, item *command.Append) (firn.Appended, bool, error) {
	n := 0
	a.searchesAll = a.conditions != nil
	for i := range item.Writes {
		for j := range item.Writes[i].Records {
			h, err := a.findOriginal(item, i, n, j)
			if err != nil {
				return firn.Appended{}, false, err
			}
			if h != nil {
				return a.repeated(micros, item)
			}
			if a.searchesAll && n+1 < len(a.drafts) {
				gone, err := a.gone(a.writes[i].name)
				if err != nil {
					return firn.Appended{}, false, err
				}
				a.searchesAll = gone > 0
			}
			n++
		}
	}
	return firn.Appended{}, false, nil
}

// repeated evaluates an append of which at least one event is stored.
func (a *Applier) repeated(micros int64, item *command.Append) (done firn.Appended, repeated bool, err error) {
	n, found, inOrder := 0, 0, true
	var deletedSince error
	a.uncompared = nil
	next := map[string]firn.Revision{} // the revision after the earlier writes to a stream
	partial, reused := &firn.Error{Kind: firn.ErrPartialRepeat}, &firn.Error{Kind: firn.ErrIDReused}
	for i := range item.Writes {
		stream := a.writes[i].name
		var w firn.Written
		for j := range item.Writes[i].Records {
			h, err := a.findOriginal(item, i, n, j)
			id := a.drafts[n].ID
			n++
			if err != nil {
				return firn.Appended{}, false, err
			}
			if h == nil {
				continue
			}
			if found == 0 {
				done.Time, partial.Stream = record.Time(h.node.Time), stream
			}
			found++
			partial.IDs = append(partial.IDs, id)
			same := item.Writes[i].Lenient
			if !same {
				if same, err = a.sameContent(a.writes[i], h, n-1); err != nil {
					return firn.Appended{}, false, err
				}
			}
			if !same {
				reused.Stream = cmp.Or(reused.Stream, stream)
				reused.IDs = append(reused.IDs, id)
				reused.Positions = append(reused.Positions, h.node.Position)
			}
			if len(w.IDs) == 0 {
				w = firn.Written{Stream: stream, FirstRevision: h.node.Revision, FirstPosition: h.node.Position}
				// If a later event of the write is hidden, so is the first one.
				hidden, err := a.hidden(a.writes[i], a.expectation(item, i), h, id, micros)
				if err != nil && !errors.Is(err, firn.ErrDeletedSince) {
					return firn.Appended{}, false, err
				}
				done.Hidden = done.Hidden || hidden
				if !item.Writes[i].Lenient {
					deletedSince = cmp.Or(deletedSince, err)
				}
			}
			w.LastRevision, w.LastPosition = h.node.Revision, h.node.Position
			w.IDs = append(w.IDs, id)
			inOrder = inOrder && h.node.Revision == w.FirstRevision+firn.Revision(j)
		}
		if len(w.IDs) > 0 {
			want, again := next[stream]
			inOrder = inOrder && (!again || w.FirstRevision == want)
			next[stream] = w.LastRevision + 1
			done.Writes = append(done.Writes, w)
			done.Position = max(done.Position, w.LastPosition)
		}
	}
	switch {
	case len(a.uncompared) > 0:
		stale := command.Stale()
		stale.Positions = a.uncompared
		return firn.Appended{}, false, stale
	case len(reused.IDs) > 0:
		reused.Message = firn.Errorf(reused.Kind, "stream %q already has the id %s at position %d with different content; use a new id for a new event",
			reused.Stream, reused.IDs[0], reused.Positions[0]).Message
		return firn.Appended{}, false, reused
	case found < n:
		partial.Message = firn.Errorf(partial.Kind, "%d of the append's %d events are already stored (the first is %s); retry the original append unchanged, or omit those events",
			found, n, partial.IDs[0]).Message
		return firn.Appended{}, false, partial
	case !inOrder:
		partial.Message = firn.Errorf(partial.Kind, "the append's %d events are all stored (the first is %s), but not consecutively in this order; retry the original append unchanged",
			n, partial.IDs[0]).Message
		return firn.Appended{}, false, partial
	case deletedSince != nil:
		return firn.Appended{}, false, deletedSince
	}
	done.Repeated = true
	return done, true, nil
}

// findOriginal finds the stored event that a draft repeats. The draft has number n
// in the append and number j in write i. It looks for its id within the window, and
// then where the first attempt can be however old it is.
func (a *Applier) findOriginal(item *command.Append, i, n, j int) (*storedEvent, error) {
	w, s, id := &item.Writes[i], a.writes[i], a.drafts[n].ID
	if planted.Is(planted.DedupOnlyOnConflict) && s.meets(w.Expect) == nil && w.Expect != firn.Any { // what is expected holds, so it is taken for new
		return nil, nil
	}
	h, err := a.inWindow(a.hashes[n], s.name, id)
	if h == nil && err == nil && a.searchesAll {
		return a.beforeWindow(s, id)
	}
	if h != nil || err != nil {
		return h, err
	}
	own := writeRun(w, n-j)
	if a.runs != nil && a.runs[i] != own {
		if h, err := a.findInRun(s, a.runs[i], j, id); h != nil || err != nil {
			return h, err
		}
	}
	return a.findInRun(s, own, j, id)
}

// findInRun looks for draft j of a write in the places where the first attempt of its run can be:
//
//   - right after the revision that it expects;
//   - at the end of the stream, unless it expects an earlier revision. A
//     caller who lost the answer may have read the current revision and sent
//     the append again with it;
//   - where the stream begins, if it expects a new one.
func (a *Applier) findInRun(s *streamState, r run, j int, id firn.ID) (*storedEvent, error) {
	expected, exact := r.expect.Exact()
	revision, place := uint64(expected), uint64(r.before+j)
	if s.next == 0 || exact && revision >= s.next || !exact && a.version < command.Version3 {
		return nil, nil
	}
	if exact && revision < s.next-1 {
		return a.storedWithID(s, revision+1+place, id)
	}
	if (s.lastID == a.hashes[r.last] || s.lastID == unknownID) && uint64(r.count) <= s.next+place {
		if h, err := a.storedWithID(s, s.next-1, a.drafts[r.last].ID); err != nil {
			return nil, err
		} else if h != nil {
			return a.storedWithID(s, s.next+place-uint64(r.count), id)
		}
	}
	if r.expect != firn.None {
		return nil, nil
	}
	if h, err := a.storedWithID(s, place, id); h != nil || err != nil || s.life == nil {
		return h, err
	}
	return a.storedWithID(s, s.life.Deleted+place, id)
}

// storedWithID returns a stream's event at a revision if it has an id, else nil.
func (a *Applier) storedWithID(s *streamState, revision uint64, id firn.ID) (*storedEvent, error) {
	if revision >= s.next {
		return nil, nil
	}
	h, err := a.storedAtRevision(s, revision)
	if err != nil || h == nil {
		return nil, err
	}
	if has, err := a.hasID(h, id); !has || err != nil {
		return nil, err
	}
	return h, nil
}

// inWindow finds the event with an id in a stream, among the last positions.
// The window in memory may hold more positions than the settings say. Those are
// skipped, so that the result does not depend on when this node was started.
func (a *Applier) inWindow(hash uint64, stream string, id firn.ID) (h *storedEvent, err error) {
	a.window.Find(hash, func(p firn.Position) bool {
		if uint64(p)+a.settings.Window <= uint64(a.progress.Head) {
			return true
		}
		var found *storedEvent
		if found, err = a.storedAtPosition(stream, p); err != nil {
			return false
		}
		if found != nil && found.has(id, hash) && (h == nil || p < h.node.Position) { // a Copy may store an id twice
			h = found
		}
		return true
	})
	return h, err
}

// repeatedChange recognises a change that was made before. The data of a delete
// or tombstone depends on the stream's state at that time, so for these only
// the type is compared.
func (a *Applier) repeatedChange(system *streamState, item *command.Change, typ string, data []byte) (done firn.Appended, repeated bool, err error) {
	var hash uint64
	hash, a.hashBuf = keys.HashInStream(a.hashBuf, system.name, item.ID)
	h, err := a.inWindow(hash, system.name, item.ID)
	if h == nil || err != nil {
		return done, false, err
	}
	d, err := record.ParseDraft(h.draft)
	if err != nil {
		return done, false, keys.DamagedRecord(&h.node, system.name, err)
	}
	same := string(d.Type) == typ
	switch typ {
	case firn.TypeDeleted, firn.TypeTombstoned:
	case firn.TypeLimits: // less may have been gone then than now
		_, gone, _, _ := keys.ParseLifeEvent(typ, d.Data)
		_, data = keys.LifeEvent(item.Life, 0, gone)
		fallthrough
	default:
		same = same && string(d.Data) == string(data)
	}
	if !same {
		return done, false, reusedID(system.name, h)
	}
	return firn.Appended{Position: h.node.Position, Time: record.Time(h.node.Time), Repeated: true}, true, nil
}

func reusedID(system string, h *storedEvent) error {
	e := firn.Errorf(firn.ErrIDReused, "stream %q already has the id %s at position %d with different content; use a new id for a new change", system, h.id, h.node.Position)
	e.Stream, e.IDs, e.Positions = system, []firn.ID{h.id}, []firn.Position{h.node.Position}
	return e
}
