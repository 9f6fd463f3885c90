package ingest

import (
	"cmp"
	"fmt"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// writeTable writes a layer's events from a position on to a synced file.
func (w *Writer) writeTable(v *layers.View, from firn.Position) (path string, err error) {
	path = w.fs.PathJoin(w.dir, fmt.Sprintf("%d-%d.sst", from, v.End()-1))
	file, err := w.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return "", err
	}
	table := pebbledb.NewTableWriter(w.db, pebbledb.SyncGradually(file))
	var key []byte
	for _, place := range v.KeyOrder(int(from - v.First)) {
		r := &v.Records[place]
		key = keys.AppendEventKey(key[:0], v.Layer, v.Streams[r.Stream], r.Revision)
		if err = table.Set(key, v.BytesOf(r)); err != nil {
			break
		}
	}
	return path, cmp.Or(err, table.Close())
}
