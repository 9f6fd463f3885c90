package removal

import (
	"crypto/sha256"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// ForgetDigests completes a batch with NoDigests, after its last stream. Whoever has the
// digest of a short event can guess the event, and the layer's digest would confirm a
// guess too. So it drops the digests that earlier sweeps have left, and computes the
// layer's digest again, with zeros for all removed events.
func (m *Removal) ForgetDigests() error {
	if !m.NoDigests {
		return nil
	}
	var earlier []keys.RemovedEvent
	err := layers.EachRemoved(m.db, m.Sealed.Number, func(stream string, r *keys.Removed) error {
		earlier = append(earlier, r.Events...)
		if m.written[stream] || !r.HasDigests() {
			return nil
		}
		return m.write(stream, r)
	})
	if err != nil || m.Batch.Empty() {
		return err
	}
	digests, err := m.storedDigests()
	if err != nil {
		return err
	}
	before := append([]record.Digest(nil), digests...)
	for _, e := range earlier {
		if place := uint64(e.Position - m.Sealed.First); place < uint64(len(before)) {
			before[place] = e.Digest
		}
	}
	for place := range m.places {
		digests[place] = record.Digest{}
	}
	return m.replaceDigest(digestOf(before), digestOf(digests))
}

// storedDigests returns the digests of the layer's records by place, and zeros where an
// earlier sweep has removed the record.
func (m *Removal) storedDigests() ([]record.Digest, error) {
	it, err := pebbledb.LayerIter(m.db, keys.PrefixEvent, m.Sealed.Number)
	if err != nil {
		return nil, err
	}
	defer it.Close()
	digests := make([]record.Digest, m.Sealed.Count())
	for ok, events := it.First(), 1; ok; ok, events = it.Next(), events+1 {
		if events%pebbledb.YieldEvents == 0 {
			pebbledb.Yield()
		}
		value, err := it.ValueAndErr()
		if err != nil {
			return nil, err
		}
		_, stream, _, _ := keys.ParseEventKey(it.Key())
		n, _, err := record.ParseNode(stream, value)
		if err != nil {
			return nil, err
		}
		if n.Position < m.Sealed.First || n.Position > m.Sealed.Last {
			return nil, keys.DamagedKey(it.Key())
		}
		digests[n.Position-m.Sealed.First] = n.Digest
	}
	return digests, it.Error()
}

// replaceDigest writes the layer's new digest. The old one must match, or the new one
// would vouch for damaged events.
func (m *Removal) replaceDigest(before, after [sha256.Size]byte) error {
	key := keys.AppendLayerKey(nil, keys.PrefixLayer, m.Sealed.Number)
	value, err := pebbledb.Get(m.db, key)
	if err != nil {
		return err
	}
	layer, stated, summary, err := keys.ParseLayer(key, value)
	if err != nil {
		return err
	}
	if stated != before {
		return firn.Errorf(firn.ErrDamaged, "the events of layer %d do not match its digest; restore this node from another replica or a backup", layer.Number)
	}
	return m.Batch.Set(key, layer.Append(nil, after, &summary), nil)
}

func digestOf(digests []record.Digest) [sha256.Size]byte {
	all := sha256.New()
	for i := range digests {
		all.Write(digests[i][:])
	}
	return [sha256.Size]byte(all.Sum(nil))
}
