package keys

import (
	"cmp"
	"encoding/binary"
	"iter"
	"math/bits"
	"slices"
	"sort"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// IDKind is the kind of id that an entry in a layer's table of ids is the hash
// of. The numbers are written to disk.
type IDKind uint8

const (
	IDInStream    IDKind = 0 // stream, 0x00, id: what identifies an event
	IDAlone       IDKind = 1
	IDCorrelation IDKind = 2
	IDCausation   IDKind = 3
)

// IDEntry says at which place of its layer an event with an id is.
type IDEntry struct {
	Hash uint64 // of the id
	at   uint32 // place<<2 | kind
}

func NewIDEntry(kind IDKind, hash uint64, place uint32) IDEntry {
	return IDEntry{Hash: hash, at: place<<2 | uint32(kind)}
}

func (e IDEntry) Kind() IDKind { return IDKind(e.at & 3) }

func (e IDEntry) Place() uint32 { return e.at >> 2 }

// HashInStream returns the hash that the window and entries of kind IDInStream
// use. It also returns buf for reuse.
func HashInStream[T codec.Text](buf []byte, stream T, id firn.ID) (uint64, []byte) {
	buf = append(append(append(buf[:0], stream...), NameEnd), id[:]...)
	return xxhash.Sum64(buf), buf
}

// HashID returns the hash for the other kinds of ids. It includes the kind, so
// an id that is also used as a correlation id has two different hashes.
func HashID(kind IDKind, id []byte) uint64 {
	var buf [1 + firn.TraceBytesMax]byte
	buf[0] = byte(kind)
	return xxhash.Sum64(append(buf[:1], id...))
}

// idsPartEntries is the approximate number of entries in a part of a table.
const idsPartEntries = 1024

// IDParts returns the number of parts for a table of n entries, a power of
// two. A layer's table takes megabytes, and looking up one id should not read
// all of it. So each part is a value of its own, with the hashes that have the
// same highest bits.
func IDParts(n int) uint16 {
	parts := max(1, (n+idsPartEntries-1)/idsPartEntries)
	return uint16(min(1<<bits.Len(uint(parts-1)), 1<<15))
}

// IDPart returns the part of a table that has a hash.
func IDPart(hash uint64, parts uint16) uint16 {
	return uint16(hash >> 32 * uint64(parts) >> 32)
}

// PartitionIDs returns a table's parts, sorted by hash, then by place and kind.
func PartitionIDs(entries []IDEntry, parts uint16) [][]IDEntry {
	result, sorted := make([][]IDEntry, parts), SortIDs(entries)
	for part := range parts {
		result[part], sorted = cutPart(sorted, part, parts)
	}
	return result
}

// cutPart divides sorted entries into those up to a part, and the rest.
func cutPart(sorted []IDEntry, part, parts uint16) (first, rest []IDEntry) {
	n := sort.Search(len(sorted), func(i int) bool { return IDPart(sorted[i].Hash, parts) > part })
	return sorted[:n:n], sorted[n:]
}

// MergeIDs returns the parts of the table that has the entries of two sorted lists. Each is
// valid until the next step.
func MergeIDs(a, b []IDEntry, parts uint16) iter.Seq2[uint16, []IDEntry] {
	return func(yield func(uint16, []IDEntry) bool) {
		var merged, many, few []IDEntry
		for part := range parts {
			many, a = cutPart(a, part, parts)
			few, b = cutPart(b, part, parts)
			merged = merged[:0]
			for _, e := range few {
				n := 0
				for n < len(many) && many[n].compare(e) < 0 {
					n++
				}
				merged, many = append(append(merged, many[:n]...), e), many[n:]
			}
			if merged = append(merged, many...); !yield(part, merged) {
				return
			}
		}
	}
}

// SortIDs returns a sorted copy of entries. It first distributes them by their highest bits
// into buckets of about four, which leaves little to sort.
func SortIDs(entries []IDEntry) []IDEntry {
	buckets := uint64(len(entries)/4 + 1)
	bucket := func(e IDEntry) uint64 { return e.Hash >> 32 * buckets >> 32 }
	next := make([]uint32, buckets+1) // where the next entry of a bucket goes
	for _, e := range entries {
		next[bucket(e)+1]++
	}
	for i := range buckets {
		next[i+1] += next[i]
	}
	sorted := make([]IDEntry, len(entries))
	for _, e := range entries {
		at := &next[bucket(e)]
		sorted[*at] = e
		*at++
	}
	from := uint32(0)
	for _, end := range next[:buckets] {
		if end-from > 1 {
			slices.SortFunc(sorted[from:end], IDEntry.compare)
		}
		from = end
	}
	return sorted
}

func (e IDEntry) compare(other IDEntry) int {
	if e.Hash != other.Hash {
		return cmp.Compare(e.Hash, other.Hash)
	}
	return cmp.Compare(e.at, other.at)
}

// A c value contains the entries of one part, sorted by hash, then by place and
// kind:
//
//	version  1
//	entries  uvarint count, then each: uvarint hash less the hash before it
//	         (the first: less 0), uvarint place<<2|kind
func AppendIDs(dst []byte, entries []IDEntry) []byte {
	dst = binary.AppendUvarint(append(dst, ValueVersion), uint64(len(entries)))
	last := uint64(0)
	for _, e := range entries {
		dst = binary.AppendUvarint(dst, e.Hash-last)
		dst = binary.AppendUvarint(dst, uint64(e.at))
		last = e.Hash
	}
	return dst
}

func ParseIDs(dst []IDEntry, key, value []byte) ([]IDEntry, error) {
	r := ReadValue(value)
	last := uint64(0)
	for n := r.Count(); n > 0 && r.Failed == ""; n-- {
		step := r.Uvarint()
		if step > ^uint64(0)-last {
			r.Fail("hashes")
		}
		last += step
		dst = append(dst, IDEntry{last, r.Uvarint32()})
	}
	if !r.Done() {
		return dst, DamagedValue(key, value)
	}
	return dst, nil
}
