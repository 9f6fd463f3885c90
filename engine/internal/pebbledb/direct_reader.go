package pebbledb

import (
	"bytes"
	"slices"
	"sort"
	"sync"

	"github.com/cockroachdb/pebble/v2/sstable/block"
	"github.com/cockroachdb/pebble/v2/sstable/colblk"
)

// spanBytes is about the most that a DirectReader reads from a file at once.
const spanBytes = 64 << 10

// DirectReader reads events from the tables of a [Direct] into buffers that it reuses. It verifies
// the checksum of each block. It has no errors: it finds less, and the caller asks Pebble, which
// tells removal from corruption and reports that. It is used by one goroutine, and must be closed.
type DirectReader interface {
	// Use chooses a layer, which must be sealed and saved, and reports whether it can be read.
	Use(layer uint32) bool

	// Each visits the keys from first to last, both included, until visit returns false. It may end
	// early, but skips nothing. The arguments of visit are valid until it returns.
	Each(first, last []byte, visit func(key, value []byte) bool)

	// Before returns the last key before a limit, with its value, or nil. Both are valid until the
	// next call.
	Before(limit []byte) (key, value []byte)

	// Close releases the reader's table and its buffers.
	Close()
}

type directReader struct {
	direct *directTables
	table  *directTable // of layer; nil: there is none
	layer  uint32

	index   colblk.IndexIter
	span    []block.Handle // adjacent data blocks
	stored  []byte         // their bytes in the file
	decoded block.Handle   // the block in plain; zero: none
	plain   []byte
	decoder colblk.DataBlockDecoder
	rows    colblk.DataBlockIter
}

var directReaders = sync.Pool{New: func() any { return new(directReader) }}

func (d *directTables) NewReader() DirectReader {
	r := directReaders.Get().(*directReader)
	r.direct = d
	return r
}

func (r *directReader) Use(layer uint32) bool {
	if r.table == nil || r.layer != layer {
		r.table.release()
		r.table, r.layer, r.decoded = r.direct.acquire(layer), layer, block.Handle{}
	}
	return r.table != nil
}

func (r *directReader) Close() {
	_ = r.index.Close() // cannot fail
	r.table.release()
	r.direct, r.table = nil, nil
	if cap(r.stored)+cap(r.plain) <= 4*spanBytes {
		directReaders.Put(r)
	}
}

func (r *directReader) Each(first, last []byte, visit func(key, value []byte) bool) {
	for i := r.indexOf(first); i < len(r.table.indexes); i++ {
		if r.table.loadIndex(&r.index, r.table.indexes[i]) != nil {
			return
		}
		for r.index.SeekGE(first); r.index.Valid(); {
			reached := r.nextSpan(last)
			if !r.eachInSpan(first, last, visit) || reached {
				return
			}
		}
	}
}

func (r *directReader) Before(limit []byte) (key, value []byte) {
	if r.table.loadIndex(&r.index, r.table.indexes[r.indexOf(limit)]) != nil {
		return nil, nil
	}
	for ok := r.index.SeekGE(limit) || r.index.Last(); ok; ok = r.index.Prev() {
		r.span = append(r.span[:0], r.handle())
		if !r.readSpan() || !r.decode(r.span[0]) {
			break
		}
		if row := r.rows.SeekLT(limit, 0); row != nil {
			return row.K.UserKey, row.InPlaceValue()
		}
	}
	return nil, nil
}

// indexOf returns the number of the index block that covers a key.
func (r *directReader) indexOf(key []byte) int {
	bounds := r.table.bounds
	return sort.Search(len(bounds), func(i int) bool { return bounds[i] >= string(key) })
}

func (r *directReader) handle() block.Handle {
	h, _ := r.index.BlockHandleWithProperties() // cannot fail in a columnar index
	return h.Handle
}

func blockEnd(h block.Handle) uint64 { return h.Offset + h.Length + block.TrailerLen }

// nextSpan takes at least one block from the index, and reports whether they reach a key.
func (r *directReader) nextSpan(last []byte) (reached bool) {
	r.span = r.span[:0]
	for {
		h := r.handle()
		r.span = append(r.span, h)
		reached = bytes.Compare(r.index.Separator(), last) >= 0
		if !r.index.Next() || reached || blockEnd(h)-r.span[0].Offset >= spanBytes {
			return reached
		}
	}
}

// eachInSpan is Each for the blocks of the span. It reports whether more is wanted.
func (r *directReader) eachInSpan(first, last []byte, visit func(key, value []byte) bool) bool {
	if !r.readSpan() {
		return false
	}
	for _, h := range r.span {
		if !r.decode(h) {
			return false
		}
		for row := r.rows.SeekGE(first, 0); row != nil; row = r.rows.Next() {
			if bytes.Compare(row.K.UserKey, last) > 0 || !visit(row.K.UserKey, row.InPlaceValue()) {
				return false
			}
		}
	}
	return true
}

func (r *directReader) readSpan() bool {
	if len(r.span) == 1 && r.span[0] == r.decoded {
		return true
	}
	start := r.span[0].Offset
	size := int(blockEnd(r.span[len(r.span)-1]) - start)
	r.stored = slices.Grow(r.stored[:0], size)[:size]
	_, err := r.table.file.ReadAt(r.stored, int64(start))
	return err == nil
}

// decode points rows to a block of the span.
func (r *directReader) decode(h block.Handle) (ok bool) {
	if h == r.decoded {
		return true
	}
	r.decoded = block.Handle{}
	stored := r.stored[h.Offset-r.span[0].Offset:][:h.Length+block.TrailerLen]
	if actual, want := blockChecksums(stored); actual != want {
		return false
	}
	defer func() { _ = recover() }() // Pebble's decoders panic at a malformed block
	body, compression := stored[:h.Length], block.CompressionIndicator(stored[h.Length])
	size, err := block.DecompressedLen(compression, body)
	if err != nil {
		return false
	}
	r.plain = slices.Grow(r.plain[:0], size)[:size]
	if block.DecompressInto(compression, body, r.plain) != nil {
		return false
	}
	r.decoder.Init(r.table.schema, r.plain)
	r.rows.InitOnce(r.table.schema, comparer, nil)
	if r.rows.Init(&r.decoder, block.NoTransforms) != nil {
		return false
	}
	r.decoded = h
	return true
}
