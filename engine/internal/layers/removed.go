package layers

import (
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// ReadRemoved returns what is still known of a stream's events that were
// removed from a layer, or nil if none were removed.
func ReadRemoved(db pebbledb.Reader, layer uint32, stream string) (*keys.Removed, error) {
	key := keys.AppendRemovedKey(nil, layer, stream)
	value, err := pebbledb.Get(db, key)
	if err != nil || value == nil {
		return nil, err
	}
	return keys.ParseRemoved(key, value)
}

// EachRemoved visits what is still known of all events that were removed from a
// layer.
func EachRemoved(db pebbledb.Reader, layer uint32, visit func(stream string, r *keys.Removed) error) error {
	it, err := pebbledb.LayerIter(db, keys.PrefixRemoved, layer)
	if err != nil {
		return err
	}
	defer it.Close()
	for ok := it.First(); ok; ok = it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return err
		}
		_, stream, ok := keys.ParseRemovedKey(it.Key())
		if !ok {
			return keys.DamagedKey(it.Key())
		}
		r, err := keys.ParseRemoved(it.Key(), value)
		if err == nil {
			err = visit(string(stream), r)
		}
		if err != nil {
			return err
		}
	}
	return it.Error()
}
