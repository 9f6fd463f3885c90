package past

import "encoding/binary"

// A caller that folds one row after the other ends versions all over the tables. It can take the
// changes out of the writer, sort them by their keys, and bring them back. A key is
//
//	table  1 byte
//	id     8 bytes, big endian; for a text, its key
const (
	exportedVersion = iota
	exportedText
)

// Export is like [Writer.Flush], but passes the changes to put, with a prefix before each key. No
// version may be removed, and the horizon must stay, until all are imported.
func (w *Writer) Export(prefix byte, put func(key, value []byte) error) error {
	key := make([]byte, 0, 10)
	keyOf := func(table byte, n int64) []byte {
		return binary.BigEndian.AppendUint64(append(key, prefix, table), uint64(n))
	}
	for level, changes := range &w.levels {
		for _, e := range changes {
			if err := put(keyOf(exportedVersion, int64(e.id)), e.body); err != nil {
				return err
			}
		}
		clear(changes)
		w.levels[level] = changes[:0]
	}
	for _, t := range w.texts {
		if err := put(keyOf(exportedText, t.key), []byte(t.text)); err != nil {
			return err
		}
	}
	w.texts = nil
	return w.Flush()
}

// Import copies a change from [Writer.Export], whose key comes without the prefix.
func (w *Writer) Import(key, value []byte) {
	n := int64(binary.BigEndian.Uint64(key[1:]))
	if key[0] == exportedText {
		w.texts, w.textBytes = append(w.texts, textChange{n, string(value)}), w.textBytes+len(value)
		return
	}
	start := len(w.bodies)
	w.bodies = append(w.bodies, value...)
	w.change(entry{id(n), w.bodies[start:]})
}
