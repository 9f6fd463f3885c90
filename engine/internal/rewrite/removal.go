package rewrite

import (
	"bytes"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// removal is the edit that removes events from a local layer. They are always the oldest of their
// stream, and leave remnants: their positions, times and types.
type removal struct {
	*change
	streams []removedRun
	keepsID map[uint32]bool // by the places of all removed events: the remnants have the hash of the id
	hashBuf []byte
}

// removedRun is what a removal takes from one stream.
type removedRun struct {
	stream   string
	from     uint64        // the first revision that is removed now
	remnants *keys.Removed // with those of earlier sweeps
}

// rangeMin is the number of events from which a stream's keys are deleted as one range.
const rangeMin = 8

// add removes one event. Events must come in the order of their keys.
func (m *removal) add(stream string, revision uint64, stored []byte) error {
	remnants, err := m.remnantsOf(stream, revision)
	if err != nil {
		return err
	}
	n, draft, err := record.ParseNode(stream, stored)
	if err != nil {
		return err
	}
	if uint64(n.Revision) != revision || revision != remnants.End() {
		return keys.MissingEvent(stream, remnants.End(), "after its neighbour in layer %d comes revision %d", m.layer.Number, revision)
	}
	d, err := record.ParseDraft(draft)
	if err != nil {
		return keys.DamagedRecord(&n, stream, err)
	}
	removed := keys.RemovedEvent{Position: n.Position, Time: n.Time, Digest: n.Digest}
	if m.reader.State.Version >= command.VersionHolds {
		removed.Type = string(d.Type)
	}
	remnants.Events = append(remnants.Events, removed)
	remnants.Bytes += uint64(len(stored))
	if remnants.Hashes != nil {
		var hash uint64
		hash, m.hashBuf = keys.HashInStream(m.hashBuf, stream, d.ID)
		remnants.Hashes = append(remnants.Hashes, hash)
	}
	m.keepsID[m.place(n.Position)] = remnants.Hashes != nil
	m.before = append(m.before, lookup.Event{Stream: stream, Node: record.Node{Position: n.Position}, Stored: bytes.Clone(stored)})
	return nil
}

// remnantsOf returns the remnants to which a stream's next event is added.
func (m *removal) remnantsOf(stream string, revision uint64) (*keys.Removed, error) {
	if n := len(m.streams); n > 0 && m.streams[n-1].stream == stream {
		return m.streams[n-1].remnants, nil
	}
	remnants, err := layers.ReadRemoved(m.db, m.layer.Number, stream)
	if err != nil {
		return nil, err
	}
	if remnants == nil {
		remnants = &keys.Removed{First: revision}
		if s := m.reader.State; s.Settings.InWindow(m.layer, s.Progress.Head) {
			remnants.Hashes = []uint64{}
		}
	}
	m.streams = append(m.streams, removedRun{stream, revision, remnants})
	return remnants, nil
}

// finish writes the removal into the batch.
func (m *removal) finish() error {
	if m.reader.State.Version >= command.VersionNoDigests {
		if err := m.forgetDigests(); err != nil {
			return err
		}
	}
	for _, run := range m.streams {
		if err := m.deleteEvents(run.stream, run.from, run.remnants.End()); err != nil {
			return err
		}
		key := keys.AppendRemovedKey(nil, m.layer.Number, run.stream)
		if err := m.set(key, run.remnants.Append(nil, key)); err != nil {
			return err
		}
	}
	if len(m.keepsID) == 0 {
		return nil
	}
	return m.deleteIDs(func(e keys.IDEntry) bool {
		keepsID, removed := m.keepsID[e.Place()]
		findsRepetition := keepsID && e.Kind() == keys.IDInStream
		return removed && !findsRepetition
	})
}

// forgetDigests gives all removed events the digest zero, also those of earlier sweeps. Whoever has
// the digest of a short event can guess the event, and the layer's digest would confirm a guess too.
func (m *removal) forgetDigests() error {
	listed := make(map[string]bool, len(m.streams))
	for _, run := range m.streams {
		listed[run.stream] = true
	}
	err := layers.EachRemoved(m.db, m.layer.Number, func(stream string, r *keys.Removed) error {
		if r.HasDigests() && !listed[stream] {
			m.streams = append(m.streams, removedRun{stream, r.End(), r})
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, run := range m.streams {
		run.remnants.ForgetDigests()
		for _, e := range run.remnants.Events {
			m.digests[m.place(e.Position)] = record.Digest{}
		}
	}
	return nil
}

func (m *removal) deleteEvents(stream string, from, end uint64) error {
	key := func(revision uint64) []byte { return keys.AppendEventKey(nil, m.layer.Number, stream, revision) }
	if end-from >= rangeMin {
		return m.batch.DeleteRange(key(from), key(end))
	}
	for revision := from; revision < end; revision++ {
		if err := m.batch.Delete(key(revision)); err != nil {
			return err
		}
	}
	return nil
}
