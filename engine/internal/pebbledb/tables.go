package pebbledb

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/internal/scrub"
)

// Table describes a table that a store uses.
type Table struct {
	File              string // its name in the store's directory
	Level             int
	Smallest, Largest []byte // keys
	Virtual           bool   // the table is only a part of its file

	// Only with [TableQuery.CountDeletions]. Deletions includes RangeDeletions.
	Deletions, RangeDeletions uint64
}

// TableQuery is the argument of [DB.Tables]. Its zero value lists all tables, and reads no file.
type TableQuery struct {
	Overlapping    KeyRange
	CountDeletions bool
}

func (db *database) Tables(q TableQuery) ([]Table, error) {
	options := []pebble.SSTablesOption{pebble.WithKeyRangeFilter(q.Overlapping.Start, q.Overlapping.End)}
	if q.CountDeletions {
		options = append(options, pebble.WithProperties())
	}
	levels, err := db.SSTables(options...)
	if err != nil {
		return nil, err
	}
	var tables []Table
	for level, infos := range levels {
		for i := range infos {
			info := &infos[i]
			t := Table{File: fileName(info), Level: level, Smallest: info.Smallest.UserKey, Largest: info.Largest.UserKey, Virtual: info.Virtual}
			if q.CountDeletions {
				t.Deletions, t.RangeDeletions = info.Properties.NumDeletions, info.Properties.NumRangeDeletions
			}
			tables = append(tables, t)
		}
	}
	return tables, nil
}

func fileName(t *pebble.SSTableInfo) string { return t.BackingSSTNum.String() + ".sst" }

// FileNames returns the names of tables' files, in the same order.
func FileNames(tables []Table) []string {
	names := make([]string, len(tables))
	for i := range tables {
		names[i] = tables[i].File
	}
	return names
}

// IsTable reports whether a file is one of a store's tables, by its name.
func IsTable(name string) bool { return strings.HasSuffix(name, ".sst") }

// TablesByNumber returns the tables among some files. A newer file has a higher number.
func TablesByNumber(names []string) map[uint64]string {
	tables := map[uint64]string{}
	for _, name := range names {
		if number, err := strconv.ParseUint(strings.TrimSuffix(name, ".sst"), 10, 64); err == nil && IsTable(name) {
			tables[number] = name
		}
	}
	return tables
}

// ReaderOptions returns the options for reading a single table.
func ReaderOptions() sstable.ReaderOptions {
	o := tableOptions()
	o.EnsureDefaults() // else it does not know the filters, and leaves them out
	return o.MakeReaderOptions()
}

// DeletedRanges returns the ranges that a table deletes as a whole.
func DeletedRanges(fs vfs.FS, dir string, t Table) (ranges []KeyRange, err error) {
	file, err := fs.Open(fs.PathJoin(dir, t.File))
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
		ranges = append(ranges, KeyRange{Start: slices.Clone(span.Start), End: slices.Clone(span.End)})
	}
	return ranges, err
}

// CheckTable reads every block of a table, those of indexes, filters and properties
// too, and checks their checksums. It ignores other files. Damage is an
// error for which [IsCorruption] holds.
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
