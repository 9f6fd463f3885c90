package removal

import (
	"bytes"
	"crypto/sha256"

	"github.com/cockroachdb/pebble/v2"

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
	digests, err := storedDigests(m.db, m.Sealed)
	if err != nil {
		return err
	}
	before := append([]record.Digest(nil), digests...)
	placeRemoved(before, m.Sealed, earlier)
	for place := range m.places {
		digests[place] = record.Digest{}
	}
	return replaceDigest(m.db, m.Batch, m.Sealed, DigestOf(before), DigestOf(digests), 0)
}

// ReplaceDigests writes the digest and the size that a layer has once some of its records are
// replaced. replaced has their new digests by place.
func ReplaceDigests(db *pebble.DB, b *pebble.Batch, sealed *keys.Layer, replaced map[uint32]record.Digest, growth int64) error {
	digests, err := storedDigests(db, sealed)
	if err != nil {
		return err
	}
	err = layers.EachRemoved(db, sealed.Number, func(_ string, r *keys.Removed) error {
		placeRemoved(digests, sealed, r.Events)
		return nil
	})
	if err != nil {
		return err
	}
	before := DigestOf(digests)
	for place, digest := range replaced {
		digests[place] = digest
	}
	return replaceDigest(db, b, sealed, before, DigestOf(digests), growth)
}

// placeRemoved fills in the digests that remain of removed events.
func placeRemoved(digests []record.Digest, sealed *keys.Layer, removed []keys.RemovedEvent) {
	for _, e := range removed {
		if place := uint64(e.Position - sealed.First); place < uint64(len(digests)) {
			digests[place] = e.Digest
		}
	}
}

// storedDigests returns the digests of the layer's records by place, and zeros where an
// earlier sweep has removed the record.
func storedDigests(db *pebble.DB, sealed *keys.Layer) ([]record.Digest, error) {
	it, err := pebbledb.LayerIter(db, keys.PrefixEvent, sealed.Number)
	if err != nil {
		return nil, err
	}
	defer it.Close()
	digests := make([]record.Digest, sealed.Count())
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
		if n.Position < sealed.First || n.Position > sealed.Last {
			return nil, keys.DamagedKey(it.Key())
		}
		digests[n.Position-sealed.First] = n.Digest
	}
	return digests, it.Error()
}

// replaceDigest writes the layer's new digest. The old one must match, or the new one
// would vouch for damaged events.
func replaceDigest(db *pebble.DB, b *pebble.Batch, sealed *keys.Layer, before, after [sha256.Size]byte, growth int64) error {
	return ChangeLayer(db, b, sealed.Number, func(layer *keys.Layer, digest *[sha256.Size]byte) error {
		if *digest != before {
			return firn.Errorf(firn.ErrDamaged, "the events of layer %d do not match its digest; restore this node from another replica or a backup", layer.Number)
		}
		layer.Bytes, *digest = layer.Bytes+uint64(growth), after
		return nil
	})
}

// ChangeLayer rewrites a layer's l value, unless it stays the same.
func ChangeLayer(db pebble.Reader, b *pebble.Batch, number uint32, change func(*keys.Layer, *[sha256.Size]byte) error) error {
	key := keys.AppendLayerKey(nil, keys.PrefixLayer, number)
	value, err := pebbledb.Get(db, key)
	if err != nil {
		return err
	}
	layer, digest, summary, err := keys.ParseLayer(key, value)
	if err != nil {
		return err
	}
	if err := change(&layer, &digest); err != nil {
		return err
	}
	if changed := layer.Append(nil, digest, &summary); !bytes.Equal(changed, value) {
		return b.Set(key, changed, nil)
	}
	return nil
}

// DigestOf returns the digest of a layer from those of its events.
func DigestOf(digests []record.Digest) [sha256.Size]byte {
	all := sha256.New()
	for i := range digests {
		all.Write(digests[i][:])
	}
	return [sha256.Size]byte(all.Sum(nil))
}
