package ingest

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/internal/diskfs"
)

// writeTable writes a layer's events from a position on to a synced file.
func (w *Writer) writeTable(v *layers.View, from firn.Position) (path string, err error) {
	path = w.fs.PathJoin(w.dir, fmt.Sprintf("%d-%d.sst", from, v.End()-1))
	file, err := w.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return "", err
	}
	table := w.db.NewTableWriter(diskfs.SyncGradually(file), blockSizes(v))
	return path, cmp.Or(writeEvents(table, v, from), table.Close())
}

// blockSizes chooses small blocks if most samples of a layer are interleaved. A load then needs
// a few events of a block, and a page of the log only one.
func blockSizes(v *layers.View) pebbledb.BlockSizes {
	const sampleEvery = 16 * keys.ChunkEvents
	samples, interleaved := 0, 0
	for from := 0; from+keys.ChunkEvents <= len(v.Records); from += sampleEvery {
		samples++
		if v.Chunk(from, from+keys.ChunkEvents).Interleaved() {
			interleaved++
		}
	}
	if 2*interleaved > samples {
		return pebbledb.SmallBlocks
	}
	return pebbledb.LargeBlocks
}

func writeEvents(table pebbledb.TableWriter, v *layers.View, from firn.Position) error {
	var key []byte
	var records []layers.Record
	for places := range slices.Chunk(v.KeyOrder(int(from-v.First)), layers.PrefetchRecords) {
		records = records[:0]
		for _, place := range places {
			records = append(records, v.Records[place])
		}
		v.Prefetch(records)
		for _, r := range records {
			key = keys.AppendEventKey(key[:0], v.Layer, v.Streams[r.Stream], r.Revision)
			if err := table.Set(key, v.BytesOf(&r)); err != nil {
				return err
			}
		}
	}
	return nil
}
