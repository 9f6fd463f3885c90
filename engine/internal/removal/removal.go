package removal

import (
	"bytes"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// Removal builds the batch that removes events from one layer.
type Removal struct {
	db       *pebble.DB
	Batch    *pebble.Batch
	Sealed   *keys.Layer
	inWindow bool
	places   map[uint32]bool // of all removed events; true: the hash of the id is kept
	Events   []lookup.Event  // the same, for the index of tags

	// NoDigests says that no digest of a removed event stays; see ForgetDigests.
	NoDigests bool
	written   map[string]bool // streams whose r value is in the batch

	name     string
	remnants *keys.Removed // what r keeps of the current stream
	from     uint64        // the first revision that this sweep removes
	Bytes    uint64        // size of the stream's records

	hashBuf []byte
}

// rangeMin is the number of events from which a stream's keys are removed as
// one range.
const rangeMin = 8

// New returns an empty removal. Without a Batch it only counts. inWindow says that a
// repeated append must still be recognised.
func New(db *pebble.DB, sealed *keys.Layer, inWindow bool) *Removal {
	return &Removal{db: db, Sealed: sealed, inWindow: inWindow, places: map[uint32]bool{}, written: map[string]bool{}}
}

// Begin starts with a stream, whose first remaining event has a revision.
func (m *Removal) Begin(name string, first uint64) (err error) {
	m.name, m.from, m.Bytes = name, first, 0
	if m.remnants, err = layers.ReadRemoved(m.db, m.Sealed.Number, name); err != nil {
		return err
	}
	if m.remnants == nil {
		m.remnants = &keys.Removed{First: first}
		if m.inWindow {
			m.remnants.Hashes = []uint64{}
		}
	}
	if m.remnants.End() != first {
		return keys.MissingEvent(name, m.remnants.End(), "in layer %d what was removed ends before it, and the next event is of revision %d", m.Sealed.Number, first)
	}
	return nil
}

// Add adds one event to the removal.
func (m *Removal) Add(revision uint64, stored []byte) error {
	n, draft, err := record.ParseNode(m.name, stored)
	if err != nil {
		return err
	}
	if uint64(n.Revision) != revision || revision != m.remnants.End() {
		return keys.MissingEvent(m.name, m.remnants.End(), "after its neighbour in layer %d comes revision %d", m.Sealed.Number, revision)
	}
	d, err := record.ParseDraft(draft)
	if err != nil {
		return keys.DamagedRecord(&n, m.name, err)
	}
	m.remnants.Events = append(m.remnants.Events, keys.RemovedEvent{Position: n.Position, Time: n.Time, Digest: n.Digest})
	if m.remnants.Hashes != nil {
		var hash uint64
		hash, m.hashBuf = keys.HashInStream(m.hashBuf, m.name, d.ID)
		m.remnants.Hashes = append(m.remnants.Hashes, hash)
	}
	m.remnants.Bytes += uint64(len(stored))
	m.Bytes += uint64(len(stored))
	m.Events = append(m.Events, lookup.Event{Stream: m.name, Node: record.Node{Position: n.Position}, Stored: bytes.Clone(stored)})
	m.places[uint32(n.Position-m.Sealed.First)] = m.remnants.Hashes != nil
	return nil
}

// End removes the stream's keys and writes its r value.
func (m *Removal) End() error {
	end := m.remnants.End()
	if end-m.from >= rangeMin {
		if err := m.Batch.DeleteRange(keys.AppendEventKey(nil, m.Sealed.Number, m.name, m.from), keys.AppendEventKey(nil, m.Sealed.Number, m.name, end), nil); err != nil {
			return err
		}
	} else {
		for revision := m.from; revision < end; revision++ {
			if err := m.Batch.Delete(keys.AppendEventKey(nil, m.Sealed.Number, m.name, revision), nil); err != nil {
				return err
			}
		}
	}
	return m.write(m.name, m.remnants)
}

func (m *Removal) write(stream string, r *keys.Removed) error {
	if m.NoDigests {
		r.ForgetDigests()
	}
	m.written[stream] = true
	key := keys.AppendRemovedKey(nil, m.Sealed.Number, stream)
	return m.Batch.Set(key, r.Append(nil, key), nil)
}

// RemoveIDs takes the removed events out of the layer's table of ids. Hashes that are
// needed to recognise a repeated append stay in the table if r keeps them too.
func (m *Removal) RemoveIDs() error {
	return DeleteIDs(m.db, m.Batch, m.Sealed, func(e keys.IDEntry) bool {
		id, gone := m.places[e.Place()]
		return gone && !(id && e.Kind() == keys.IDInStream)
	})
}

// DeleteIDs takes some entries out of a layer's table of ids.
func DeleteIDs(db *pebble.DB, b *pebble.Batch, sealed *keys.Layer, unwanted func(keys.IDEntry) bool) error {
	it, err := pebbledb.LayerIter(db, keys.PrefixIDs, sealed.Number)
	if err != nil {
		return err
	}
	defer it.Close()
	for ok := it.First(); ok; ok = it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return err
		}
		entries, err := keys.ParseIDs(nil, it.Key(), value)
		if err != nil {
			return err
		}
		kept := slices.DeleteFunc(slices.Clone(entries), unwanted)
		if len(kept) == len(entries) {
			continue
		}
		if err := b.Set(bytes.Clone(it.Key()), keys.AppendIDs(nil, kept), nil); err != nil {
			return err
		}
	}
	return it.Error()
}
