package pebbledb

import (
	"bufio"
	"cmp"

	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// TableWriter writes one table. Keys must come in ascending order.
type TableWriter interface {
	Set(key, value []byte) error
	Close() error
	// Written describes the table, once it is closed.
	Written() (WrittenTable, error)
}

// WrittenTable describes what a [TableWriter] has written.
type WrittenTable struct {
	Empty     bool
	DataBytes int64 // of the data blocks, with which the table begins
}

type tableWriter struct{ *sstable.Writer }

func (w tableWriter) Written() (WrittenTable, error) {
	metadata, err := w.Metadata()
	if err != nil {
		return WrittenTable{}, err
	}
	return WrittenTable{Empty: !metadata.HasPointKeys, DataBytes: int64(metadata.Properties.DataSize)}, nil
}

// BlockSizes are the sizes at which a table's blocks end, in bytes. Readers need not know them.
type BlockSizes struct{ Data, Index int }

var (
	// LargeBlocks compress best. Pebble's flushes and compactions write them.
	LargeBlocks = BlockSizes{Data: largeBlock, Index: 256 << 10}

	// SmallBlocks are for tables whose readers need only a few events of each block.
	SmallBlocks = BlockSizes{Data: 4 << 10, Index: 32 << 10}
)

func (db *database) NewTableWriter(file vfs.File, sizes BlockSizes) TableWriter {
	o := tableOptions()
	o.EnsureDefaults()
	settings := o.MakeWriterOptions(len(o.Levels)-1, db.TableFormat())
	settings.DisableValueBlocks = true // for events, see options
	settings.BlockSize, settings.IndexBlockSize = sizes.Data, sizes.Index
	return tableWriter{sstable.NewWriter(bufferedTable{file, bufio.NewWriterSize(file, 256<<10)}, settings)}
}

// bufferedTable writes a table in large pieces. Pebble's own buffer is smaller than a
// block, which costs a system call for each.
type bufferedTable struct {
	file   vfs.File
	buffer *bufio.Writer
}

func (t bufferedTable) Write(p []byte) error {
	_, err := t.buffer.Write(p)
	return err
}

func (t bufferedTable) Finish() error {
	err := t.buffer.Flush()
	if err == nil {
		err = t.file.Sync()
	}
	return cmp.Or(err, t.file.Close())
}

func (t bufferedTable) Abort() { t.file.Close() }
