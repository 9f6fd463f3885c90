package pebbledb

import (
	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// DerivedPrefixBytes is the length of the prefixes in the bloom filters of [OpenDerived].
const DerivedPrefixBytes = 25

const derivedMemTableBytes = 8 << 20

var derivedComparer = func() *pebble.Comparer {
	c := *pebble.DefaultComparer
	c.Name = "firn.derived.v1"
	c.Split = func(key []byte) int { return min(len(key), DerivedPrefixBytes) }
	return &c
}()

// OpenDerived opens a small store beside the node's own, whose keys are mostly hashes. The caller
// runs it in [Failure.Guard].
func OpenDerived(fs vfs.FS, dir string, cacheBytes int64, f *Failure) (DB, error) {
	o := options(fs, dir, 0, f)
	o.Comparer, o.Experimental.SpanPolicyFunc, o.MaxOpenFiles = derivedComparer, nil, openFilesMin
	o.MemTableSize, o.MemTableStopWritesThreshold = derivedMemTableBytes, memTables
	o.CacheSize = cacheBytes + memTables*derivedMemTableBytes
	o.CompactionConcurrencyRange = nil
	for i := range o.Levels {
		o.Levels[i] = pebble.LevelOptions{
			FilterPolicy: yieldingFilter{bloom.FilterPolicy(10)},
			Compression:  func() *sstable.CompressionProfile { return sstable.NoCompression },
		}
	}
	db, err := open(dir, o, f, Hooks{})
	if err != nil {
		return nil, err
	}
	return &database{DB: db}, nil
}
