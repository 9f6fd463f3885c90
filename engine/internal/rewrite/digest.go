package rewrite

import (
	"crypto/sha256"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// layerDigest is the hash over the digests of a layer's events.
type layerDigest = [sha256.Size]byte

func digestOf(digests []record.Digest) layerDigest {
	all := sha256.New()
	for i := range digests {
		all.Write(digests[i][:])
	}
	return layerDigest(all.Sum(nil))
}

// readDigest returns what the store says about a sealed layer. Unlike the published state, it
// reflects this node's changes.
func readDigest(db pebbledb.Reader, number uint32) (keys.Layer, layerDigest, keys.Summary, error) {
	key := keys.AppendLayerKey(nil, keys.PrefixLayer, number)
	value, err := pebbledb.Get(db, key)
	if err != nil {
		return keys.Layer{}, layerDigest{}, keys.Summary{}, err
	}
	return keys.ParseLayer(key, value)
}

// updateDigest writes the digest that the layer has with c.digests. The old one must match the stored
// events, or the new one would vouch for corrupt ones.
func (c *change) updateDigest() error {
	if len(c.digests) == 0 {
		return nil
	}
	_, old, _, err := readDigest(c.db, c.layer.Number)
	if err != nil {
		return err
	}
	digests, err := storedDigests(c.db, c.layer)
	if err != nil {
		return err
	}
	if digestOf(digests) != old {
		return firn.Errorf(firn.ErrDamaged, "the events of layer %d do not match its digest; restore this node from another replica or a backup", c.layer.Number)
	}
	for place, digest := range c.digests {
		digests[place] = digest
	}
	return c.setDigest(digestOf(digests), c.growth)
}

// setDigest writes the layer's digest, and adds to its size and to that of the store.
func (c *change) setDigest(digest layerDigest, growth int64) error {
	layer, old, summary, err := readDigest(c.db, c.layer.Number)
	if err != nil {
		return err
	}
	if growth != 0 {
		total, err := erased.Growth(c.db)
		if err != nil {
			return err
		}
		if err := c.set(keys.Meta(keys.MetaResized), keys.AppendNumber(nil, total+uint64(growth))); err != nil {
			return err
		}
	} else if digest == old {
		return nil
	}
	layer.Bytes += uint64(growth)
	return c.set(keys.AppendLayerKey(nil, keys.PrefixLayer, layer.Number), layer.Append(nil, digest, &summary))
}

// storedDigests returns the digests of a layer's records and remnants, by place.
func storedDigests(db pebbledb.Reader, layer *keys.Layer) ([]record.Digest, error) {
	digests, events := make([]record.Digest, layer.Count()), 0
	positions := lookup.Positions{From: layer.First, To: layer.Last}
	lower, upper := layerRange(keys.PrefixEvent, layer.Number, layer.Number)
	err := pebbledb.Each(db, lower, upper, func(key, stored []byte) error {
		events++
		if events%pebbledb.YieldEvents == 0 {
			pebbledb.Yield()
		}
		_, stream, _, _ := keys.ParseEventKey(key)
		n, _, err := record.ParseNode(stream, stored)
		if err != nil {
			return err
		}
		if !positions.Has(n.Position) {
			return keys.DamagedKey(key)
		}
		digests[n.Position-layer.First] = n.Digest
		return nil
	})
	if err != nil {
		return nil, err
	}
	return digests, layers.EachRemoved(db, layer.Number, func(stream string, r *keys.Removed) error {
		for _, e := range r.Events {
			if !positions.Has(e.Position) {
				return keys.DamagedKey(keys.AppendRemovedKey(nil, layer.Number, stream))
			}
			digests[e.Position-layer.First] = e.Digest
		}
		return nil
	})
}
