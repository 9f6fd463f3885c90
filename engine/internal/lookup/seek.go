package lookup

import (
	"bytes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
)

// SeekEvent is like Event, and faster for many events of a layer: the reader's iterator
// keeps the layer's table open, and steps from one revision to the next.
func (l *Reader) SeekEvent(layer uint32, stream string, revision uint64, p firn.Position) (Event, error) {
	it, err := l.EventsOf(layer, stream)
	if err != nil {
		return Event{}, err
	}
	l.Buf = keys.AppendEventKey(l.Buf[:0], layer, stream, revision-1)
	follows := it.Valid() && bytes.Equal(it.Key(), l.Buf)
	l.Buf = keys.AppendEventKey(l.Buf[:0], layer, stream, revision)
	if found := follows && it.Next() || it.SeekPrefixGE(l.Buf); !found || !bytes.Equal(it.Key(), l.Buf) {
		if err := it.Error(); err != nil {
			return Event{}, err
		}
		return l.Event(layer, stream, revision, p) // it tells removal from damage
	}
	stored, err := it.ValueAndErr()
	if err != nil {
		return Event{}, err
	}
	return locate(stream, bytes.Clone(stored), p)
}
