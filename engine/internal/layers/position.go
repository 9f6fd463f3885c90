package layers

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Find returns the sealed layer that contains a position.
func Find(sealed []keys.Layer, p firn.Position) (*keys.Layer, bool) {
	i, _ := slices.BinarySearchFunc(sealed, p, func(s keys.Layer, p firn.Position) int {
		if s.Last < p {
			return -1
		}
		return 1
	})
	if i == len(sealed) || sealed[i].First > p {
		return nil, false
	}
	return &sealed[i], true
}

// ReadChunk reads the chunk of a sealed layer that covers a position.
func ReadChunk(db pebbledb.Reader, s *keys.Layer, p firn.Position) (*keys.Chunk, error) {
	key := keys.AppendChunkKey(nil, s.Number, keys.ChunkStart(s.First, p))
	value, err := pebbledb.Get(db, key)
	if err != nil {
		return nil, err
	}
	if value == nil {
		return nil, firn.Errorf(firn.ErrDamaged, "layer %d has no list of the events around position %d; restore this node from another replica or a backup", s.Number, p)
	}
	c, err := keys.ParseChunk(key, value)
	if err == nil && !c.Covers(p) {
		err = firn.Errorf(firn.ErrDamaged, "layer %d lists %d events from position %d on, and position %d should be among them; restore this node from another replica or a backup",
			s.Number, len(c.Events), c.First, p)
	}
	return c, err
}

// IDsPartRoom is enough entries for nearly every part of a table of ids.
const IDsPartRoom = 1200

// ReadIDs appends the entries of one part of a sealed layer's table of ids.
func ReadIDs(dst []keys.IDEntry, db pebbledb.Reader, layer uint32, part uint16) ([]keys.IDEntry, error) {
	key := keys.AppendIDsKey(nil, layer, part)
	value, err := pebbledb.Get(db, key)
	if err != nil {
		return nil, err
	}
	if value == nil {
		return nil, firn.Errorf(firn.ErrDamaged, "layer %d lacks a part of its table of ids; restore this node from another replica or a backup", layer)
	}
	return keys.ParseIDs(dst, key, value)
}
