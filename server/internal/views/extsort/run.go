package extsort

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"slices"

	"github.com/golang/snappy"

	"github.com/firndb/firn/internal/encoding/codec"
)

// A run is a sequence of blocks:
//
//	length    4 bytes, of the records as they are stored
//	checksum  4 bytes, CRC-32 of the same
//	records   compressed with Snappy; each is a key and a value, both after their length as a uvarint
const (
	headerBytes = 8
	blockBytes  = 16 << 10 // before compression; the last record may exceed it
)

// ErrCorrupt says that the file does not have what was written to it.
var ErrCorrupt = errors.New("a temporary file for sorting is corrupt")

type runWriter struct {
	file          File
	offset        int64
	block, stored []byte
	largestBlock  int
}

func (w *runWriter) add(key, value []byte) error {
	w.block = codec.AppendBytes(codec.AppendBytes(w.block, key), value)
	if len(w.block) < blockBytes {
		return nil
	}
	return w.endBlock()
}

func (w *runWriter) endBlock() error {
	if len(w.block) == 0 {
		return nil
	}
	w.stored = resized(w.stored, headerBytes+snappy.MaxEncodedLen(len(w.block)))
	records := snappy.Encode(w.stored[headerBytes:], w.block)
	binary.LittleEndian.PutUint32(w.stored, uint32(len(records)))
	binary.LittleEndian.PutUint32(w.stored[4:], crc32.ChecksumIEEE(records))
	n, err := w.file.WriteAt(w.stored[:headerBytes+len(records)], w.offset)
	w.offset += int64(n)
	w.largestBlock, w.block = max(w.largestBlock, len(w.block)), w.block[:0]
	return err
}

// run is a cursor in a run.
type run struct {
	offset, end int64 // of the blocks that were not read yet
	block       []byte
	unread      codec.Reader
	key, value  []byte // key is nil at the end
}

// runReader moves cursors. They share its buffer.
type runReader struct {
	file   File
	stored []byte
}

func (rr *runReader) advance(r *run) error {
	if len(r.unread.Rest) == 0 && r.offset == r.end {
		r.key = nil
		return nil
	}
	if len(r.unread.Rest) == 0 {
		if err := rr.readBlock(r); err != nil {
			return err
		}
	}
	r.key, r.value = r.unread.Bytes(), r.unread.Bytes()
	return nil
}

func (rr *runReader) readBlock(r *run) (err error) {
	var header [headerBytes]byte
	if _, err := rr.file.ReadAt(header[:], r.offset); err != nil {
		return err
	}
	start, length := r.offset+headerBytes, int64(binary.LittleEndian.Uint32(header[:]))
	if length > r.end-start {
		return ErrCorrupt
	}
	rr.stored = resized(rr.stored, int(length))
	if _, err := rr.file.ReadAt(rr.stored, start); err != nil {
		return err
	}
	if crc32.ChecksumIEEE(rr.stored) != binary.LittleEndian.Uint32(header[4:]) {
		return ErrCorrupt
	}
	if r.block, err = snappy.Decode(r.block[:cap(r.block)], rr.stored); err != nil {
		return ErrCorrupt
	}
	r.offset, r.unread.Rest = start+length, r.block
	return nil
}

func resized(b []byte, length int) []byte { return slices.Grow(b[:0], length)[:length] }
