package pebbledb

import (
	"cmp"
	"errors"
	"io"

	"github.com/cockroachdb/pebble/v2"

	"github.com/firndb/firn/engine/internal/keys"
)

// Reader reads the keys of a store, or of one state of it.
type Reader interface {
	// Get returns a value that is valid until closer is closed, or [ErrNotFound].
	Get(key []byte) (value []byte, closer io.Closer, err error)
	// NewIter returns an iterator that has no position yet. o may be nil.
	NewIter(o *IterOptions) (Iterator, error)
	Close() error
}

// ErrNotFound is the error of [Reader.Get] for a key that does not exist.
var ErrNotFound = pebble.ErrNotFound

// Get returns a copy of a value, or nil if the key does not exist.
func Get(db Reader, key []byte) ([]byte, error) {
	value, closer, err := db.Get(key)
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer closer.Close()
	return append(make([]byte, 0, len(value)), value...), nil
}

// PrefixIter returns an iterator over the keys of a prefix. It has bounds, because
// otherwise the step after the last key would read the first key of the next
// prefix, which may be damaged.
func PrefixIter(db Reader, prefix byte) (Iterator, error) {
	return db.NewIter(&IterOptions{LowerBound: []byte{prefix}, UpperBound: []byte{prefix + 1}})
}

// LayerIter returns an iterator over a layer's keys with a prefix.
func LayerIter(db Reader, prefix byte, layer uint32) (Iterator, error) {
	return db.NewIter(&IterOptions{LowerBound: keys.AppendLayerKey(nil, prefix, layer), UpperBound: keys.AppendLayerKey(nil, prefix, layer+1)})
}

// Each visits the keys from lower to before upper.
func Each(db Reader, lower, upper []byte, visit func(key, value []byte) error) error {
	it, err := db.NewIter(&IterOptions{LowerBound: lower, UpperBound: upper})
	if err != nil {
		return err
	}
	for ok, n := it.First(), 1; ok && err == nil; ok, n = it.Next(), n+1 {
		if n%YieldEvents == 0 {
			Yield()
		}
		var value []byte
		if value, err = it.ValueAndErr(); err == nil {
			err = visit(it.Key(), value)
		}
	}
	return cmp.Or(err, it.Close())
}
