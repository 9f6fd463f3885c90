package pebbledb

import (
	"encoding/binary"
	"math"
	"runtime"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/internal/keys"
)

// format is fixed, so that a new release of Pebble does not change the
// files by itself. It is above FormatWALSyncChunks, because below that a
// flipped bit in a log stays unnoticed.
const format = pebble.FormatValueSeparation

// Up to memTables tables of MemTableBytes hold what is applied but not flushed.
// Pebble counts this memory as part of its cache, so options adds it to
// the cache's size. Otherwise there would be no room for blocks.
const (
	MemTableBytes = 32 << 20
	memTables     = 3
)

// UnflushedBytesMax is the memory for what is not flushed.
const UnflushedBytesMax = memTables * MemTableBytes

// options returns the options for opening Pebble in dir. Pebble's own log
// is off, because the Raft log holds every entry that is not flushed yet.
func options(fs vfs.FS, dir string, cacheBytes int64, f *Failure) *pebble.Options {
	o := &pebble.Options{
		FS:                          &safeFS{FS: fs, dir: dir, fail: f.onDiskError, damaged: &f.damaged, failed: f.done}, // a pointer, because Pebble compares file systems
		Comparer:                    comparer,
		FormatMajorVersion:          format,
		DisableWAL:                  true,
		CacheSize:                   cacheBytes + UnflushedBytesMax,
		MemTableSize:                MemTableBytes,
		MemTableStopWritesThreshold: 1 << 20, // never: see rule 6 of package ingest
		L0CompactionThreshold:       8,       // Pebble counts depth twice: four tables deep
		L0StopWritesThreshold:       32,
		LBaseMaxBytes:               256 << 20,
		MaxOpenFiles:                1000,
		BytesPerSync:                1 << 20,
		Logger:                      logger{f},
		CompactionConcurrencyRange:  func() (int, int) { return 1, max(1, runtime.GOMAXPROCS(0)/2) },
	}
	// Because of Split, Pebble takes a stream's events in a layer for versions of
	// one key, and would put all except the first into separate value blocks.
	// Events are read together, so they stay next to their keys.
	o.Experimental.SpanPolicyFunc = func(from []byte) (pebble.SpanPolicy, []byte, error) {
		return pebble.SpanPolicy{DisableValueSeparationBySuffix: true}, tableEnd(from), nil
	}
	for i := range o.Levels {
		// Pebble would double it up to 1 GiB. A change to a table makes a backup copy all
		// of it, and a node that stops waits for its compaction.
		o.TargetFileSizes[i] = min(int64(16<<20)<<i, 64<<20)
		o.Levels[i].FilterPolicy = yieldingFilter{bloom.FilterPolicy(10)}
		o.Levels[i].BlockSize = LargeBlocks.Data
		o.Levels[i].IndexBlockSize = LargeBlocks.Index
		o.Levels[i].Compression = func() *sstable.CompressionProfile { return sstable.FastestCompression }
	}
	return o
}

// tableEnd returns where a table that begins with the key from must end. It
// gives the events of each layer tables of their own. The small states around
// them change and need compactions. Sealed events do not change, but in the
// same tables they would be rewritten again and again.
func tableEnd(from []byte) []byte {
	switch {
	case len(from) == 0 || from[0] < keys.PrefixEvent:
		return []byte{keys.PrefixEvent}
	case from[0] > keys.PrefixEvent:
		return nil
	}
	var layer [4]byte
	copy(layer[:], from[1:])
	if number := binary.BigEndian.Uint32(layer[:]); number < math.MaxUint32 {
		return keys.AppendLayerKey(nil, keys.PrefixEvent, number+1)
	}
	return []byte{keys.PrefixEvent + 1}
}

// splitByPrefix also ends tables with their prefix, while wanted says so. Pebble rewrites all
// that is between a table's first and last key, so one with few keys of two prefixes is costly.
func splitByPrefix(usual pebble.SpanPolicyFunc, wanted func() bool) pebble.SpanPolicyFunc {
	return func(from []byte) (pebble.SpanPolicy, []byte, error) {
		policy, end, err := usual(from)
		switch {
		case len(from) == 0 || from[0] == keys.PrefixEvent || from[0] == math.MaxUint8 || !wanted():
		case keys.PrefixLife <= from[0] && from[0] <= keys.PrefixIndexed: // the manifest is not to get a t key, with its hash
			end = []byte{keys.PrefixIndexed + 1}
		default:
			end = []byte{from[0] + 1}
		}
		return policy, end, err
	}
}

// tableOptions returns the options for reading or writing a single table.
func tableOptions() *pebble.Options { return options(vfs.Default, "", 0, silentFailure()) }

// comparer orders keys as bytes. Its name and its Split function can never
// change, because existing stores depend on them. Pebble builds its bloom
// filters from the prefixes that Split returns. So one lookup in a filter shows
// that a stream was never written, is not in a layer, or has no state of life.
var comparer = func() *pebble.Comparer {
	c := *pebble.DefaultComparer
	c.Name = "firn.v1"
	c.Split = keys.Split
	c.ImmediateSuccessor = keys.ImmediateSuccessor
	return &c
}()
