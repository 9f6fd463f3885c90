package pebbledb

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/internal/scrub"
)

// Tables returns the tables in use, of all levels.
func Tables(db *pebble.DB) ([]pebble.SSTableInfo, error) {
	levels, err := db.SSTables()
	return slices.Concat(levels...), err
}

// FileNames returns the names of tables' files, in the same order.
func FileNames(tables []pebble.SSTableInfo) []string {
	names := make([]string, len(tables))
	for i := range tables {
		names[i] = fmt.Sprintf("%s.sst", tables[i].BackingSSTNum)
	}
	return names
}

// BlockSizes are the sizes at which a table's blocks end, in bytes. Readers need not know them.
type BlockSizes struct{ Data, Index int }

var (
	// LargeBlocks compress best. Pebble's flushes and compactions write them.
	LargeBlocks = BlockSizes{Data: largeBlock, Index: 256 << 10}

	// SmallBlocks are for tables whose readers need only a few events of each block.
	SmallBlocks = BlockSizes{Data: 4 << 10, Index: 32 << 10}
)

// NewTableWriter returns a writer of a table of events that db can ingest.
func NewTableWriter(db *pebble.DB, file vfs.File, sizes BlockSizes) *sstable.Writer {
	o := tableOptions()
	o.EnsureDefaults()
	settings := o.MakeWriterOptions(len(o.Levels)-1, db.TableFormat())
	settings.DisableValueBlocks = true // for events, see options
	settings.BlockSize, settings.IndexBlockSize = sizes.Data, sizes.Index
	return sstable.NewWriter(bufferedTable{file, bufio.NewWriterSize(file, 256<<10)}, settings)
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

// IsTable reports whether a file is one of a store's tables, by its name.
func IsTable(name string) bool { return strings.HasSuffix(name, ".sst") }

// ReaderOptions returns the options for reading a single table.
func ReaderOptions() sstable.ReaderOptions {
	o := tableOptions()
	o.EnsureDefaults() // else it does not know the filters, and leaves them out
	return o.MakeReaderOptions()
}

// DeletedRanges returns the ranges that a table deletes as a whole.
func DeletedRanges(fs vfs.FS, dir string, t pebble.SSTableInfo) (ranges []pebble.KeyRange, err error) {
	file, err := fs.Open(fs.PathJoin(dir, FileNames([]pebble.SSTableInfo{t})[0]))
	if err != nil {
		return nil, err
	}
	readable, err := sstable.NewSimpleReadable(checkedTable{File: file})
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	r, err := sstable.NewReader(context.Background(), readable, ReaderOptions())
	if err != nil {
		return nil, errors.Join(err, readable.Close())
	}
	defer r.Close()
	it, err := r.NewRawRangeDelIter(context.Background(), sstable.NoFragmentTransforms, sstable.NoReadEnv)
	if err != nil || it == nil {
		return nil, err
	}
	defer it.Close()
	span, err := it.First()
	for ; span != nil && err == nil; span, err = it.Next() {
		ranges = append(ranges, pebble.KeyRange{Start: slices.Clone(span.Start), End: slices.Clone(span.End)})
	}
	return ranges, err
}

// CheckTable reads every block of a table, those of indexes, filters and properties
// too, and checks their checksums. It ignores other files. Damage is an
// error for which [pebble.IsCorruptionError] holds.
func CheckTable(fs vfs.FS, dir, name string, pace scrub.Pace) (err error) {
	if !IsTable(name) {
		return nil
	}
	defer func() {
		// Pebble trusts a block with a correct checksum, and panics if it is malformed.
		if p := recover(); p != nil {
			err = fmt.Errorf("%v: %w", p, pebble.ErrCorruption)
		}
	}()
	file, err := fs.Open(fs.PathJoin(dir, name))
	if err != nil {
		return err
	}
	if pace != nil {
		file = scrub.FromDisk(file, pace)
	}
	readable, err := sstable.NewSimpleReadable(checkedTable{File: yieldingFile{file}})
	if err != nil {
		return errors.Join(err, file.Close())
	}
	r, err := sstable.NewReader(context.Background(), readable, ReaderOptions())
	if err != nil {
		return errors.Join(err, readable.Close())
	}
	if err := r.ValidateBlockChecksums(); err != nil {
		return errors.Join(err, r.Close())
	}
	return r.Close()
}
