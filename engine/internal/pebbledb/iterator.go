package pebbledb

import "github.com/cockroachdb/pebble/v2"

// Iterator has the methods of [pebble.Iterator] that Firn uses. Keys and values are valid until it
// moves.
type Iterator interface {
	First() bool
	Last() bool
	SeekGE(key []byte) bool
	SeekPrefixGE(key []byte) bool
	SeekLT(key []byte) bool
	Next() bool
	NextPrefix() bool
	Prev() bool

	Valid() bool
	Key() []byte
	Value() []byte
	ValueAndErr() ([]byte, error)
	// ValueLen returns the length of the value without fetching it.
	ValueLen() int

	Error() error
	Close() error

	// clone returns an iterator over the same state of the store. With nil it keeps the options.
	clone(o *IterOptions) (Iterator, error)
}

// IterOptions limit an iterator to the keys from LowerBound to before UpperBound. Each may be nil.
type IterOptions struct {
	LowerBound, UpperBound []byte
	UseL6Filters           bool // SeekPrefixGE asks the bloom filters of the lowest level too

	skipPoint func(key []byte) bool // see countingReader
}

func (o *IterOptions) forPebble() *pebble.IterOptions {
	if o == nil {
		return nil
	}
	return &pebble.IterOptions{LowerBound: o.LowerBound, UpperBound: o.UpperBound, UseL6Filters: o.UseL6Filters, SkipPoint: o.skipPoint}
}

// iterator is a single pointer, so that it becomes an interface without an allocation.
type iterator struct{ *pebble.Iterator }

func wrapIterator(it *pebble.Iterator, err error) (Iterator, error) {
	if err != nil {
		return nil, err
	}
	return iterator{it}, nil
}

func (it iterator) ValueLen() int {
	value := it.LazyValue()
	return value.Len()
}

func (it iterator) clone(o *IterOptions) (Iterator, error) {
	return wrapIterator(it.Clone(pebble.CloneOptions{IterOptions: o.forPebble()}))
}
