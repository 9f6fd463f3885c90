package store

import (
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// checkFormat checks the version of the key space, or writes it into a new
// store.
func (s *Local) checkFormat() error {
	key := keys.Meta(keys.MetaFormat)
	value, err := pebbledb.Get(s.DB, key)
	if err != nil {
		return err
	}
	if value != nil {
		version, err := keys.ParseNumber(key, value)
		if err == nil && version != keys.FormatVersion {
			err = firn.Errorf(firn.ErrUnsupported, "the store has format %d; this release reads format %d, so start it with the release that wrote it", version, keys.FormatVersion)
		}
		return err
	}
	it, err := s.DB.NewIter(nil)
	if err != nil {
		return err
	}
	empty := !it.First()
	if err := errors.Join(it.Error(), it.Close()); err != nil {
		return err
	}
	if !empty {
		return firn.Errorf(firn.ErrDamaged, "the store has no format version; restore this node from another replica or a backup")
	}
	err = s.DB.Set(key, keys.AppendNumber(nil, keys.FormatVersion))
	if errors.Is(err, pebbledb.ErrReadOnly) { // a store that is opened for verification must already exist
		return firn.Errorf(firn.ErrDamaged, "the store is empty and has no format version; restore this node from another replica or a backup")
	}
	if err != nil {
		return err
	}
	return s.DB.Flush()
}

// checkVersion refuses a store that a later release has moved to its cluster version.
func (s *Local) checkVersion() error {
	version, err := s.metaNumber(keys.MetaVersion)
	if err != nil {
		return err
	}
	if version > s.Knows {
		return firn.Errorf(firn.ErrUnsupported, "the store is at cluster version %d, this release supports %d; start it with the release that the other nodes run, or a later one", version, s.Knows)
	}
	return nil
}
