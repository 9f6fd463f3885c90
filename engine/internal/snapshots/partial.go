package snapshots

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// A [List] does not say which snapshots are partial. Only their values do.

// readPartial returns the revisions of those that are, among some snapshots sorted by revision.
func readPartial(db pebbledb.Reader, stream string, version firn.FoldVersion, kept []Kept) (map[uint64]bool, error) {
	partial := make(map[uint64]bool, len(kept))
	if len(kept) == 0 {
		return partial, nil
	}
	lower, upper := AppendKey(nil, stream, version, kept[0].Revision), AppendKey(nil, stream, version, kept[len(kept)-1].Revision+1)
	err := pebbledb.Each(db, lower, upper, func(key, value []byte) error {
		partial[binary.BigEndian.Uint64(key[len(key)-8:])] = isMarkedPartial(value)
		return nil
	})
	return partial, err
}

// snapshotID identifies a snapshot.
type snapshotID struct {
	stream   string
	version  firn.FoldVersion
	revision uint64
}

// split divides some snapshots into whole and partial ones, as the current batch has left them.
func (w *Writer) split(stream string, version firn.FoldVersion, kept []Kept) (whole, partial []Kept, _ error) {
	stored, err := readPartial(w.DB, stream, version, kept)
	if err != nil {
		return nil, nil, err
	}
	for _, k := range kept {
		isPartial, inBatch := w.savedPartial[snapshotID{stream, version, k.Revision}]
		if !inBatch {
			isPartial = stored[k.Revision]
		}
		if isPartial {
			partial = append(partial, k)
		} else {
			whole = append(whole, k)
		}
	}
	return whole, partial, nil
}
