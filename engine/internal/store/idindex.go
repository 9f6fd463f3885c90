package store

import (
	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// IDIndexDir is the directory of the index of ids, in the engine's.
const IDIndexDir = "ids"

// idTables is the source of the index of ids.
type idTables struct{ store *Local }

func (t idTables) Layers() uint32 { return t.store.State().Progress.Layer }

func (t idTables) Parts(layer uint32) int { return int(t.store.State().Sealed[layer].Parts) }

func (t idTables) Generation() uint64 { return t.store.SweptThrough.Load() }

func (t idTables) AppendHashes(dst []uint64, layer uint32, part int) ([]uint64, error) {
	if err := t.store.Enter(); err != nil {
		return nil, err
	}
	defer t.store.Leave()
	var buf [layers.IDsPartRoom]keys.IDEntry
	entries, err := layers.ReadIDs(buf[:0], t.store.DB, layer, uint16(part))
	for _, entry := range entries {
		if entry.Kind() != keys.IDInStream { // only the window looks for these
			dst = append(dst, entry.Hash)
		}
	}
	return dst, err
}

// Digest hashes the l values, which have the digests of the layers' events.
func (t idTables) Digest(first, end uint32) (uint64, error) {
	if err := t.store.Enter(); err != nil {
		return 0, err
	}
	defer t.store.Leave()
	sum := xxhash.New()
	for layer := first; layer < end; layer++ {
		value, err := pebbledb.Get(t.store.DB, keys.AppendLayerKey(nil, keys.PrefixLayer, layer))
		if err != nil {
			return 0, err
		}
		_, _ = sum.Write(value) // a hash never fails
	}
	return sum.Sum64(), nil
}
