package lookup

import (
	"bytes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
)

// The methods of this file try to read events past Pebble's block cache; see [pebbledb.Direct].
// Only what they find counts. Whatever they do not find is read through Pebble.

// directRecordBytes is the mean size of records up to which parts of a layer are read directly. A
// load reads its last event twice, so a large one is worth caching.
const directRecordBytes = 4 << 10

// useTable reports whether l.direct can read a layer.
func (l *Reader) useTable(layer uint32) bool {
	if l.Direct == nil || int(layer) >= len(l.State.Sealed) {
		return false
	}
	if l.InMemory(layer) != nil || l.IsCold(layer) {
		return false
	}
	if l.direct == nil {
		l.direct = l.Direct.NewReader()
	}
	return l.direct.Use(layer)
}

// useTableForPart is useTable for a few events at a key. These do not pay for opening the table
// of an old layer. And the cache is faster if it can hold all events, or if these are read often.
func (l *Reader) useTableForPart(layer uint32, key []byte) bool {
	age := len(l.State.Sealed) - int(layer)
	if l.Direct == nil || age < 1 || age > l.Direct.Layers() {
		return false
	}
	s := &l.State.Sealed[layer]
	fitsCache := int64(l.State.Progress.Totals.Bytes)-int64(l.State.Tail.Bytes) <= l.Direct.CacheBytes()
	if fitsCache || s.Bytes > directRecordBytes*uint64(s.Count()) {
		return false
	}
	return !l.Direct.Repeats(key) && l.useTable(layer)
}

// TryRange visits the keys and records of a stream in a layer from one revision to another, until
// visit returns false. It may end early. visit must not use the reader, or keep its arguments.
func (l *Reader) TryRange(layer uint32, stream string, first, last uint64, visit func(key, stored []byte) bool) {
	l.Buf = keys.AppendEventKey(l.Buf[:0], layer, stream, first)
	if !l.useTableForPart(layer, l.Buf) {
		return
	}
	n := len(l.Buf)
	l.Buf = keys.AppendEventKey(l.Buf, layer, stream, last)
	l.direct.Each(l.Buf[:n], l.Buf[n:], visit)
}

// ScatteredEvent is SeekEvent for an event whose neighbours in the table are not needed.
func (l *Reader) ScatteredEvent(layer uint32, stream string, revision uint64, p firn.Position) (Event, error) {
	var found []byte
	l.TryRange(layer, stream, revision, revision, func(_, stored []byte) bool {
		found = bytes.Clone(stored)
		return false
	})
	if found == nil {
		return l.SeekEvent(layer, stream, revision, p)
	}
	return locate(stream, found, p)
}

// lastOfRun is LastFrom for the reader's own iterator.
func (l *Reader) lastOfRun(stream string, at Run, last uint64) (revision uint64, stored []byte, err error) {
	l.Buf = append(keys.AppendEventKey(l.Buf[:0], at.Layer, stream, last), 0)
	if l.useTableForPart(at.Layer, l.Buf) {
		key, stored := l.direct.Before(l.Buf)
		if layer, name, revision, ok := keys.ParseEventKey(key); ok && layer == at.Layer && string(name) == stream {
			return revision, stored, nil
		}
	}
	return LastFrom(l.it, l.Buf, at.Layer, stream, at.First, last)
}

// readSealed reads all of a sealed layer.
func (l *Reader) readSealed(s *keys.Layer) (*layers.View, error) {
	if l.useTable(s.Number) {
		if v, err := layers.ReadDirect(l.direct, l.DB, s); err == nil {
			return v, nil
		}
	}
	return layers.ReadSealed(l.DB, s)
}
