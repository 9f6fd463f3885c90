package pebbledb

import (
	"io"
	"sync"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
)

// externalOptions are those of tables that belong to no store.
var externalOptions = sync.OnceValue(func() *pebble.Options {
	o := tableOptions()
	o.EnsureDefaults()
	return o
})

// NewExternalWriter returns a writer of a table that [NewExternalIter] reads. Such tables are kept
// for decades, so their format is fixed. They have no filter, which that iterator does not use, and
// small index blocks, since it has no cache.
func NewExternalWriter(to io.Writer) TableWriter {
	snappy := *sstable.SnappyCompression
	snappy.MinReductionPercent = 5 // Pebble's 12 would leave events with mostly random data uncompressed
	return tableWriter{sstable.NewWriter(plainTable{to}, sstable.WriterOptions{
		Comparer: comparer, TableFormat: sstable.TableFormatPebblev7, Compression: &snappy,
		BlockSize: 16 << 10, IndexBlockSize: 16 << 10, DisableValueBlocks: true,
	})}
}

type plainTable struct{ to io.Writer }

func (t plainTable) Write(p []byte) error {
	_, err := t.to.Write(p)
	return err
}

func (plainTable) Finish() error { return nil }
func (plainTable) Abort()        {}

// NewExternalIter returns an iterator over one table. o may be nil.
func NewExternalIter(table sstable.ReadableFile, o *IterOptions) (Iterator, error) {
	return wrapIterator(pebble.NewExternalIter(externalOptions(), o.forPebble(), [][]sstable.ReadableFile{{table}}))
}
