package pebbledb

import "github.com/cockroachdb/pebble/v2"

// Batch is a list of writes that are committed atomically. It copies its arguments. Methods without
// a comment are those of [pebble.Batch].
type Batch interface {
	Set(key, value []byte) error
	Delete(key []byte) error
	DeleteRange(start, end []byte) error

	Empty() bool
	Count() uint32
	Len() int
	Repr() []byte
	// Each visits the writes in order. The key of a range deletion is its start.
	Each(visit func(op Op, key []byte)) error

	Commit() error
	Reset()
	Close() error
}

// Op is the kind of a write in a [Batch].
type Op uint8

// The kinds of writes.
const (
	OpSet         = Op(pebble.InternalKeyKindSet)
	OpDelete      = Op(pebble.InternalKeyKindDelete)
	OpDeleteRange = Op(pebble.InternalKeyKindRangeDelete)
)

type batch struct{ *pebble.Batch }

func (b batch) Set(key, value []byte) error { return b.Batch.Set(key, value, nil) }

func (b batch) Delete(key []byte) error { return b.Batch.Delete(key, nil) }

func (b batch) DeleteRange(start, end []byte) error { return b.Batch.DeleteRange(start, end, nil) }

func (b batch) Commit() error { return b.Batch.Commit(pebble.NoSync) }

func (b batch) Each(visit func(op Op, key []byte)) error {
	writes := b.Reader()
	for {
		kind, key, _, ok, err := writes.Next()
		if !ok {
			return err
		}
		visit(Op(kind), key)
	}
}
