package raftlog

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// The log consists of files, its segments, which are numbered without a gap.
// The format of a segment:
//
//	0     "firn-log" | version u8 = 1 | number u64 | mark u64 | crc u32
//	4096  frame | frame | …                                    (frame.go)
//
// All numbers are big-endian. The CRC is CRC32C of everything before it. The
// preamble has a block of its own, which is never written again.
//
// Files are reused, because writing to existing blocks costs half as much as
// writing to new ones. So after its last frame, a segment may contain data of
// an earlier use. That data never counts as a frame of this segment, because
// each frame contains the mark, which is new for each use. The mark is random,
// not a counter, so that nobody can append an event that looks like a frame.
//
// A file gets its name only when its preamble is durable. If it is created when
// a log is opened, its first frame must be durable too. So no crash can leave a
// segment with an invalid preamble; such a segment is damaged.
const (
	segmentMagic   = "firn-log"
	segmentVersion = 1
	preambleBytes  = len(segmentMagic) + 1 + 8 + 8 + 4

	blockBytes = 4096
	firstFrame = blockBytes
)

// Names of files in the log's directory, besides "tail".
const (
	segmentSuffix = ".segment" // 0000000001.segment
	freeSuffix    = ".free"    // a released segment that can be reused; only its name matters
	newName       = "new"      // a file that will become a segment
)

func segmentName(number uint64) string { return fmt.Sprintf("%010d%s", number, segmentSuffix) }
func freeName(number uint64) string    { return fmt.Sprintf("%010d%s", number, freeSuffix) }

// segmentNumber returns the number in a segment's name.
func segmentNumber(name string) (number uint64, ok bool) {
	digits, ok := strings.CutSuffix(name, segmentSuffix)
	number, err := strconv.ParseUint(digits, 10, 64)
	return number, ok && err == nil && name == segmentName(number)
}

// segment is one file of the log.
type segment struct {
	// Set at creation, then only read.
	number uint64
	mark   uint64
	file   vfs.File
	info   vfs.FileInfo // of file; see gone.go
	size   int64        // size of the file at its creation: up to here there are existing blocks

	// Guarded by Log.mu.
	end     int64 // offset after its last frame
	run     run   // its entries that are still in the log
	readers int   // number of current reads of the file
	gone    bool  // it no longer belongs to the log
}

func newMark() uint64 {
	var b [8]byte
	_, _ = rand.Read(b[:]) // never fails
	return binary.BigEndian.Uint64(b[:])
}

func preamble(number, mark uint64) []byte {
	b := append(make([]byte, 0, preambleBytes), segmentMagic...)
	b = append(b, segmentVersion)
	b = binary.BigEndian.AppendUint64(b, number)
	b = binary.BigEndian.AppendUint64(b, mark)
	return binary.BigEndian.AppendUint32(b, checksum(nil, b))
}

// parsePreamble checks a preamble and returns the mark. An errVersion means
// that a later release wrote the segment.
func parsePreamble(b []byte, number uint64) (mark uint64, err error) {
	if len(b) < preambleBytes {
		return 0, errShort
	}
	body := b[:preambleBytes-4]
	if checksum(nil, body) != binary.BigEndian.Uint32(b[preambleBytes-4:]) {
		return 0, errCRC
	}
	rest := body[len(segmentMagic):]
	switch {
	case string(body[:len(segmentMagic)]) != segmentMagic:
		return 0, fmt.Errorf("it begins with %q", body[:len(segmentMagic)])
	case rest[0] != segmentVersion:
		return 0, errVersion(rest[0])
	case binary.BigEndian.Uint64(rest[1:]) != number:
		return 0, fmt.Errorf("it says that it is number %d", binary.BigEndian.Uint64(rest[1:]))
	}
	return binary.BigEndian.Uint64(rest[9:]), nil
}

type errVersion uint8

func (v errVersion) Error() string {
	return fmt.Sprintf("its version is %d, known is %d", uint8(v), segmentVersion)
}
