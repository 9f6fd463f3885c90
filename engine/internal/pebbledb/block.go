package pebbledb

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Open opens a file for reading. A table is a checkedTable.
func (d safeFS) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	f, err := d.FS.Open(name, opts...)
	if err != nil || !IsTable(name) {
		return f, err
	}
	return checkedTable{f, d.damaged}, nil
}

// checkedTable is a table's file that checks large blocks before Pebble does.
//
// Where a block's checksum is wrong, Pebble flips up to 327,680 bits in turn and
// computes the checksum of the whole block after each, to say which bit it was
// (sstable/block.ValidateChecksum). For an event of a megabyte, which is one block,
// that takes a minute of a core. For an ordinary block it takes a tenth of a second,
// but on every read. So those are checked too, once the store has met damage.
type checkedTable struct {
	vfs.File
	damaged *atomic.Bool // nil: only large blocks are checked
}

const (
	largeBlock = 16 << 10 // blocks are aimed at this size: larger ones hold a large event
	smallBlock = 256      // a shorter read may be of the footer, which is no block
)

func (t checkedTable) checks(bytes int) bool {
	return bytes > largeBlock || bytes > smallBlock && t.damaged != nil && t.damaged.Load()
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// ReadAt fails with [pebble.ErrCorruption] where it has checked a block whose
// checksum is wrong. Pebble reads a block with one call, up to the end of its
// trailer: a byte for the compression, and four for the checksum.
func (t checkedTable) ReadAt(p []byte, at int64) (int, error) {
	n, err := t.File.ReadAt(p, at)
	if err != nil || !t.checks(n) {
		return n, err
	}
	if sum, want := blockChecksums(p[:n]); sum != want {
		return n, fmt.Errorf("crc32c checksum mismatch in block %d/%d, %x != %x: %w", at, n-5, want, sum, pebble.ErrCorruption)
	}
	return n, nil
}

// blockChecksums returns the checksum of a block's bytes, and the one in its trailer.
func blockChecksums(stored []byte) (actual, want uint32) {
	end := len(stored) - 4
	sum := crc32.Checksum(stored[:end], castagnoli)
	return (sum>>15 | sum<<17) + 0xa282ead8, binary.LittleEndian.Uint32(stored[end:]) // as LevelDB masks it
}
