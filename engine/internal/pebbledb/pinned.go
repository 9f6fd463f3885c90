package pebbledb

import (
	"bytes"
	"cmp"
	"io"
)

// Pin returns a reader of the store as it is now, for one goroutine. A snapshot of Pebble
// loses the keys of tables that an ingestion replaces. This reader keeps its tables and
// memtables until it is closed.
func Pin(db DB) (Reader, error) {
	it, err := db.NewIter(nil)
	if err != nil {
		return nil, err
	}
	return pinned{it}, nil
}

// Through returns a reader of what an iterator without bounds sees. It is valid until that is
// closed, and must not be closed itself.
func Through(it Iterator) Reader { return pinned{it} }

// pinned reads through clones of one iterator.
type pinned struct{ root Iterator }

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
	return nil, nil, cmp.Or(err, it.Close(), ErrNotFound)
}

func (p pinned) NewIter(o *IterOptions) (Iterator, error) { return p.root.clone(o) }

func (p pinned) Close() error { return p.root.Close() }
