package pebbledb

import (
	"io"
	"sync/atomic"
)

// CountReads returns a reader that counts each look-up, each new iterator, and each key that one of
// its iterators meets, deleted ones included. With a nil count it returns db.
func CountReads(db Reader, count *atomic.Uint64) Reader {
	if count == nil {
		return db
	}
	return &countingReader{Reader: db, count: count, countKey: func([]byte) bool {
		count.Add(1)
		return false
	}}
}

type countingReader struct {
	Reader
	count *atomic.Uint64

	// Pebble calls an iterator's SkipPoint for every key, even a deleted one. This one skips none.
	countKey func(key []byte) (skip bool)
}

func (r *countingReader) Get(key []byte) ([]byte, io.Closer, error) {
	r.count.Add(1)
	return r.Reader.Get(key)
}

func (r *countingReader) NewIter(o *IterOptions) (Iterator, error) {
	r.count.Add(1)
	var own IterOptions
	if o != nil {
		own = *o
	}
	own.skipPoint = r.countKey
	return r.Reader.NewIter(&own)
}

// CloneRange clones an iterator of db, with other bounds. If db counts its reads, so does the clone.
func CloneRange(db Reader, it Iterator, lower, upper []byte) (Iterator, error) {
	o := &IterOptions{LowerBound: lower, UpperBound: upper}
	if r, ok := db.(*countingReader); ok {
		o.skipPoint = r.countKey
	}
	return it.clone(o)
}
