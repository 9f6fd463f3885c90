package archive

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// State is what all replicas know of the archive.
type State struct {
	keys.Archive
	Objects []command.Object // by layer, up to the boundary; replaced or appended to, never changed
}

// Load reads the state.
func Load(db pebbledb.Reader) (s State, err error) {
	key := keys.Meta(keys.MetaArchive)
	value, err := pebbledb.Get(db, key)
	if err == nil && value != nil {
		s.Archive, err = keys.ParseArchive(key, value)
	}
	if err != nil {
		return s, err
	}
	err = pebbledb.Each(db, []byte{keys.PrefixObject}, []byte{keys.PrefixObject, keys.ObjectRetired}, func(key, value []byte) error {
		layer, o, err := keys.ParseObject(key, value)
		if err == nil && int(layer) != len(s.Objects) {
			err = keys.DamagedKey(key)
		}
		s.Objects = append(s.Objects, o)
		return err
	})
	if err == nil && len(s.Objects) != int(s.Boundary) {
		err = firn.Errorf(firn.ErrDamaged, "%d layers were archived, and %d have an object; restore this node from another replica or a backup", s.Boundary, len(s.Objects))
	}
	return s, err
}

// Retired lists the retired objects, by name.
func Retired(db pebbledb.Reader) (all []keys.Retired, err error) {
	err = pebbledb.Each(db, []byte{keys.PrefixObject, keys.ObjectRetired}, []byte{keys.PrefixObject + 1}, func(key, value []byte) error {
		r, err := keys.ParseRetired(key, value)
		all = append(all, r)
		return err
	})
	return all, err
}
