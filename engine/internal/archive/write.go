package archive

import (
	"cmp"
	"io"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// Edits are what has happened to a layer's events since it was written.
type Edits struct {
	Kept     map[string]uint64        // by stream: the first revision that is not removed
	Replaced map[firn.Position][]byte // the records of erased events
}

// SweptIn returns [Edits.Kept] for a dropped layer, as far as the node has swept it.
func SweptIn(db pebbledb.Reader, layer uint32) (map[string]uint64, error) {
	kept := map[string]uint64{}
	return kept, EachRun(db, layer, func(stream string, run *keys.OutlinedRun) error {
		if run.Removed > 0 {
			kept[stream] = run.First + uint64(run.Removed)
		}
		return nil
	})
}

// Copy calls set with a layer's e, o and r keys after some edits, in order. It checks the layer on
// the way, and returns the number of removed events. Their digests and ids are not kept.
func Copy(from pebbledb.Reader, layer *keys.Layer, edits Edits, set func(key, value []byte) error) (removed uint32, err error) {
	remnants := map[string]*keys.Removed{}
	err = layers.EachRemoved(from, layer.Number, func(stream string, r *keys.Removed) error {
		r.ForgetDigests()
		r.Hashes, remnants[stream] = nil, r
		return nil
	})
	if err != nil {
		return 0, err
	}
	_, err = OutlineOf(from, layer, func(key, stored []byte, stream string, n *record.Node, client []byte) error {
		if uint64(n.Revision) < edits.Kept[stream] {
			r := cmp.Or(remnants[stream], &keys.Removed{First: uint64(n.Revision)})
			r.Events, r.Bytes = append(r.Events, keys.RemovedEvent{Position: n.Position, Time: n.Time}), r.Bytes+uint64(len(stored))
			remnants[stream] = r
			return nil
		}
		if replacement := edits.Replaced[n.Position]; replacement != nil {
			return set(key, replacement)
		}
		if _, err := record.ParseDraft(client); err != nil {
			return keys.DamagedRecord(n, stream, err)
		}
		return set(key, stored)
	})
	if err == nil {
		err = eachOfLayer(from, keys.PrefixChunk, layer.Number, set)
	}
	for _, stream := range slices.Sorted(maps.Keys(remnants)) {
		key := keys.AppendRemovedKey(nil, layer.Number, stream)
		removed += uint32(len(remnants[stream].Events))
		if err == nil {
			err = set(key, remnants[stream].Append(nil, key))
		}
	}
	return removed, err
}

// Write writes the object of a layer. The result has no Name and no Through.
func Write(to io.Writer, from pebbledb.Reader, layer *keys.Layer, edits Edits) (command.Object, error) {
	pages := &pageWriter{to: to, id: rand.Uint64()}
	table := pebbledb.NewExternalWriter(pages)
	removed, err := Copy(from, layer, edits, table.Set)
	if err := cmp.Or(err, table.Close()); err != nil {
		return command.Object{}, err
	}
	if err := pages.endPage(); err != nil {
		return command.Object{}, err
	}
	written, err := table.Written()
	if err != nil {
		return command.Object{}, err
	}
	data := written.DataBytes
	return command.Object{ID: pages.id, Bytes: pages.bytes, IndexAt: data + data/contentBytes*sumBytes, Removed: removed}, nil
}
