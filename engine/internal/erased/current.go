package erased

import (
	"bytes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// Load returns the positions up to head that have an x key.
func Load(db pebbledb.Reader, head firn.Position) (lookup.PositionSet, error) {
	var all []firn.Position
	err := Each(db, 1, head, func(r Replacement) error {
		all = append(all, r.Node.Position)
		return nil
	})
	return lookup.PositionSet(nil).With(all), err
}

// Pending returns the newest replacement of an event, or nil if it has no x key. The iterator
// must have no bounds.
func Pending(it pebbledb.Iterator, p firn.Position) ([]byte, error) {
	if !it.SeekLT(appendPrefix(nil, p+1)) || !bytes.HasPrefix(it.Key(), appendPrefix(nil, p)) {
		return nil, it.Error()
	}
	r, err := parseAt(it)
	return r.Record, err
}

// Current returns the record of an erased event in a layer. held is any version of it. The
// reader must be newer than the erasure.
func Current(l *lookup.Reader, layer uint32, stream string, held []byte) ([]byte, error) {
	it, err := l.Iterator()
	if err != nil {
		return nil, err
	}
	n, _, err := record.ParseNode(stream, held)
	if err != nil {
		return nil, err
	}
	if pending, err := Pending(it, n.Position); pending != nil || err != nil {
		return pending, err
	}
	if it, err = l.EventsOf(layer, stream); err != nil {
		return nil, err
	}
	key := keys.AppendEventKey(nil, layer, stream, uint64(n.Revision))
	if it.SeekPrefixGE(key) && bytes.Equal(it.Key(), key) {
		stored, err := it.ValueAndErr()
		return bytes.Clone(stored), err
	}
	if err := it.Error(); err != nil {
		return nil, err
	}
	// A scavenge has removed it since it was read, and its replacement too.
	e, err := new(record.Decoder).Event(stream, held)
	e.Blank()
	return record.Encode(&e), err
}

// IsPending reports whether an event is erased, and its layer not rewritten yet.
func IsPending(l *lookup.Reader, p firn.Position) (bool, error) {
	if !l.State.Erased.Has(p) {
		return false, nil
	}
	it, err := l.Iterator()
	if err != nil {
		return false, err
	}
	replacement, err := Pending(it, p)
	return replacement != nil, err
}
