package apply

import (
	"bytes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// storedEvent is a stored event, with what is needed to recognise a repeated append.
type storedEvent struct {
	node  record.Node
	draft []byte // the client part; nil for a removed event
	id    firn.ID
	hash  uint64 // of stream and id; only for a removed event, whose id is not kept

	archived bool // only position, revision and time are known
}

// has reports whether the event has an id. hash is the hash of the event's
// stream and this id.
func (h *storedEvent) has(id firn.ID, hash uint64) bool {
	if h.draft == nil {
		return h.hash == hash
	}
	return h.id == id
}

// repetition is the result of an item that repeats the event. h may be nil.
func (h *storedEvent) repetition() command.Result {
	if h == nil {
		return command.Result{}
	}
	return command.Result{Appended: firn.Appended{Position: h.node.Position, Time: record.Time(h.node.Time), Repeated: true}}
}

// storedAtRevision returns a stream's event at an existing revision, or nil if the event
// is gone. The result does not depend on whether this node has already removed
// it.
func (a *Applier) storedAtRevision(s *streamState, revision uint64) (*storedEvent, error) {
	return a.unsweptAtRevision(s, revision, false)
}

// unsweptAtRevision is storedAtRevision, and with goneToo also returns an event that is
// gone, if this node still has it.
func (a *Applier) unsweptAtRevision(s *streamState, revision uint64, goneToo bool) (*storedEvent, error) {
	stream := s.name
	gone, err := a.gone(stream)
	if err != nil || revision < gone && !goneToo {
		return nil, err
	}
	missing := func(why string, args ...any) error {
		if revision < gone {
			return nil
		}
		if a.version >= command.Version3 && s.life != nil && revision < s.life.Truncated {
			return nil // a gap; see skipTo
		}
		return keys.MissingEvent(stream, revision, why, args...)
	}
	if stored := a.tail.Find(stream, revision); stored != nil {
		return parseStored(stream, stored)
	}
	for i := len(a.pending) - 1; i >= 0; i-- {
		if stored := a.pending[i].Find(stream, revision); stored != nil {
			return parseStored(stream, stored)
		}
	}
	for _, v := range a.unsaved {
		if stored := v.Find(stream, revision); stored != nil {
			return parseStored(stream, stored)
		}
	}
	it, err := a.iterator()
	if err != nil {
		return nil, err
	}
	at, err := lookup.FindRun(it, a.key, stream, revision)
	if err != nil {
		return nil, err
	}
	if at == lookup.NoRun {
		return nil, missing("no layer is known to hold it")
	}
	if at.Layer < a.archive.Boundary {
		return a.archivedAt(s, revision)
	}
	a.key = keys.AppendEventKey(a.key[:0], at.Layer, stream, revision)
	stored, err := pebbledb.Get(a.store.ApplyDB(), a.key)
	if err != nil {
		return nil, err
	}
	if stored == nil {
		return nil, missing("its layer %d does not hold it", at.Layer)
	}
	return parseStored(stream, stored)
}

// storedAtPosition returns the event at a position within the window, or nil if it
// belongs to another stream. For a removed event, it returns what is needed to
// recognise a repeated append.
func (a *Applier) storedAtPosition(stream string, p firn.Position) (*storedEvent, error) {
	if p >= a.tail.First {
		return storedInView(&a.tail.View, stream, p)
	}
	s, ok := layers.Find(a.sealed, p)
	if !ok {
		return nil, firn.Errorf(firn.ErrDamaged, "no layer holds position %d", p)
	}
	if v := a.inMemory(s.Number); v != nil {
		return storedInView(v, stream, p)
	}
	if c := a.lastChunk; c == nil || p < c.First || p >= c.First+firn.Position(len(c.Events)) {
		c, err := layers.ReadChunk(a.store.ApplyDB(), s, p)
		if err != nil {
			return nil, err
		}
		a.lastChunk = c
	}
	name, revision := a.lastChunk.At(p)
	if name != stream {
		return nil, nil
	}
	stored, err := pebbledb.Get(a.store.ApplyDB(), keys.AppendEventKey(nil, s.Number, name, revision))
	if err != nil {
		return nil, err
	}
	if stored != nil {
		return parseStored(stream, stored)
	}
	r, err := layers.ReadRemoved(a.store.ApplyDB(), s.Number, name)
	if err == nil && (!r.Has(revision) || r.Hashes == nil) {
		err = keys.MissingEvent(stream, revision, "its layer %d does not hold it", s.Number)
	}
	if err != nil {
		return nil, err
	}
	return &storedEvent{node: r.Node(revision), hash: r.Hashes[revision-r.First]}, nil
}

func storedInView(v *layers.View, stream string, p firn.Position) (*storedEvent, error) {
	r := &v.Records[p-v.First]
	if v.Streams[r.Stream] != stream {
		return nil, nil
	}
	return parseStored(stream, v.BytesOf(r))
}

func parseStored(stream string, stored []byte) (*storedEvent, error) {
	n, draft, err := record.ParseNode(stream, stored)
	if err != nil {
		return nil, err
	}
	d, err := record.ParseDraft(draft)
	if err != nil {
		return nil, keys.DamagedRecord(&n, stream, err)
	}
	return &storedEvent{node: n, draft: bytes.Clone(draft), id: d.ID}, nil
}

// sameContent reports whether a stored event has the content of a draft, which
// has number n in the append. Trace context is not content. An event that is gone
// or erased has no content to compare, whether or not this node has removed it, so every draft
// passes. Before VersionNoDigests its digest counted, except for a traced draft.
func (a *Applier) sameContent(s *streamState, h *storedEvent, n int) (bool, error) {
	if h.node.Position <= a.archivedThrough() {
		return a.sameArchivedContent(h.node.Position), nil
	}
	if h.node.Digest == a.drafts[n].Digest {
		return true, nil
	}
	if a.version < command.Version3 {
		return false, nil
	}
	d := a.drafts[n]
	gone, err := a.gone(s.name)
	if err != nil || uint64(h.node.Revision) < gone {
		return a.version >= command.VersionNoDigests || firn.HasTrace(d.Metadata), err
	}
	stored, err := record.ParseDraft(h.draft)
	if err != nil {
		return false, keys.DamagedRecord(&h.node, s.name, err)
	}
	erased := a.version >= command.VersionErasure && (stored.Erased || a.erased.Has(h.node.Position))
	if a.version >= command.VersionOptionalCauses {
		return erased || stored.RepeatedBy(&d.Draft), nil
	}
	return erased || stored.SameContent(&d.Draft), nil
}
