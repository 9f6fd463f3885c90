package pebbledb

import (
	"bytes"
	"cmp"
	"context"
	"io"

	"github.com/cockroachdb/pebble/v2"
)

// Pin returns a reader of the store as it is now, for one goroutine. A snapshot of Pebble
// loses the keys of tables that an ingestion replaces. This reader keeps its tables and
// memtables until it is closed.
func Pin(db *pebble.DB) (pebble.Reader, error) {
	it, err := db.NewIter(nil)
	if err != nil {
		return nil, err
	}
	return pinned{it}, nil
}

// Through returns a reader of what an iterator without bounds sees. It is valid until that is
// closed, and must not be closed itself.
func Through(it *pebble.Iterator) pebble.Reader { return pinned{it} }

// pinned reads through clones of one iterator.
type pinned struct{ root *pebble.Iterator }

func (p pinned) Get(key []byte) ([]byte, io.Closer, error) {
	it, err := p.NewIter(nil)
	if err != nil {
		return nil, nil, err
	}
	if it.SeekPrefixGE(key) && bytes.Equal(it.Key(), key) {
		var value []byte
		if value, err = it.ValueAndErr(); err == nil {
			return value, it, nil
		}
	}
	return nil, nil, cmp.Or(err, it.Close(), pebble.ErrNotFound)
}

func (p pinned) NewIter(o *pebble.IterOptions) (*pebble.Iterator, error) {
	return p.NewIterWithContext(context.Background(), o)
}

func (p pinned) NewIterWithContext(ctx context.Context, o *pebble.IterOptions) (*pebble.Iterator, error) {
	return p.root.CloneWithContext(ctx, pebble.CloneOptions{IterOptions: o})
}

func (p pinned) Close() error { return p.root.Close() }
