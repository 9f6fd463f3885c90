package pebbledb

import (
	"context"
	"io"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

// CountReads returns a reader that counts each look-up, each new iterator, and each key that one of
// its iterators meets, deleted ones included. With a nil count it returns db.
func CountReads(db pebble.Reader, count *atomic.Uint64) pebble.Reader {
	if count == nil {
		return db
	}
	return &countingReader{Reader: db, count: count, countKey: func([]byte) bool {
		count.Add(1)
		return false
	}}
}

type countingReader struct {
	pebble.Reader
	count *atomic.Uint64

	// An iterator cannot be wrapped, but calls its SkipPoint for every key. This one skips none.
	countKey func(key []byte) (skip bool)
}

func (r *countingReader) Get(key []byte) ([]byte, io.Closer, error) {
	r.count.Add(1)
	return r.Reader.Get(key)
}

func (r *countingReader) NewIter(o *pebble.IterOptions) (*pebble.Iterator, error) {
	return r.NewIterWithContext(context.Background(), o)
}

func (r *countingReader) NewIterWithContext(ctx context.Context, o *pebble.IterOptions) (*pebble.Iterator, error) {
	r.count.Add(1)
	var own pebble.IterOptions
	if o != nil {
		own = *o
	}
	own.SkipPoint = r.countKey
	return r.Reader.NewIterWithContext(ctx, &own)
}

// CloneRange clones an iterator of db, with other bounds. If db counts its reads, so does the clone.
func CloneRange(db pebble.Reader, it *pebble.Iterator, lower, upper []byte) (*pebble.Iterator, error) {
	o := &pebble.IterOptions{LowerBound: lower, UpperBound: upper}
	if r, ok := db.(*countingReader); ok {
		o.SkipPoint = r.countKey
	}
	return it.Clone(pebble.CloneOptions{IterOptions: o})
}
