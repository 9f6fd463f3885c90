package lookup

import (
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// InMemory returns a layer if its events must be read from memory, because Pebble may not
// have them yet. Otherwise it returns nil.
func (l *Reader) InMemory(layer uint32) *layers.View {
	if tail := l.State.Tail; tail != nil && tail.Layer == layer && tail.Indexed() {
		return tail
	}
	l.noteUnsaved()
	return layers.Among(layer, l.unsaved, l.Pending)
}

// noteUnsaved must be called before the iterator is created, which does not see the layers
// that are saved later.
func (l *Reader) noteUnsaved() {
	if !l.knowsUnsaved && l.State.Unsaved != nil {
		l.unsaved, l.knowsUnsaved = l.State.Unsaved(), true
	}
}

// record returns the record of an event, or nil if the layer does not have it.
func (l *Reader) record(db pebbledb.Reader, layer uint32, stream string, revision uint64) ([]byte, error) {
	if v := l.InMemory(layer); v != nil {
		return v.Find(stream, revision), nil
	}
	l.Buf = keys.AppendEventKey(l.Buf[:0], layer, stream, revision)
	return pebbledb.Get(db, l.Buf)
}
