package keys

import (
	"encoding/binary"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
)

// Term is a type or a tag in the index. Keys have only its hash, because Pebble copies
// keys to places from which they cannot be erased.
type Term struct {
	Set  uint64 // 0: types and stored tags; else the id of the rules that derive the tag
	Hash uint64 // the lowest bit is 1 for a tag
}

// HashType and HashTag return the hash of a term.
func HashType(typ []byte) uint64 { return xxhash.Sum64(typ) &^ 1 }
func HashTag(tag []byte) uint64  { return xxhash.Sum64(tag) | 1 }

func (t Term) IsTag() bool { return t.Hash&1 == 1 }

// termPrefixBytes is the length of a t key without its position.
const termPrefixBytes = 1 + 8 + 8 + 1

// AppendSetKey appends a prefix and a set: the u key, or the start of the set's t keys.
func AppendSetKey(dst []byte, prefix byte, set uint64) []byte {
	return binary.BigEndian.AppendUint64(append(dst, prefix), set)
}

// AppendTermKey appends the key of a block of postings. None of them is after last, and
// all of the term's next block are.
func AppendTermKey(dst []byte, t Term, last firn.Position) []byte {
	dst = binary.BigEndian.AppendUint64(AppendSetKey(dst, PrefixTerm, t.Set), t.Hash)
	return binary.BigEndian.AppendUint64(append(dst, NameEnd), uint64(last))
}

func ParseTermKey(key []byte) (t Term, last firn.Position, ok bool) {
	if len(key) != termPrefixBytes+8 || key[0] != PrefixTerm || key[termPrefixBytes-1] != NameEnd {
		return t, 0, false
	}
	t = Term{binary.BigEndian.Uint64(key[1:]), binary.BigEndian.Uint64(key[9:])}
	return t, firn.Position(binary.BigEndian.Uint64(key[termPrefixBytes:])), true
}

// Indexed is the value of u: how far the t keys of a set are complete.
//
//	version    1; 2 if Short
//	through    uvarint
//	newest id  uvarint
type Indexed struct {
	Through  firn.Position // the end of a sealed layer, or 0
	NewestID int64         // µs; the latest time in the events' ids that are UUIDv7
	Short    bool          // false: the set is old, and may have long blocks; see IsLongBlock
}

func (x Indexed) Append(dst []byte) []byte {
	version := byte(ValueVersion)
	if x.Short {
		version = shortVersion
	}
	return binary.AppendUvarint(binary.AppendUvarint(append(dst, version), uint64(x.Through)), uint64(x.NewestID))
}

func ParseIndexed(key, value []byte) (set uint64, x Indexed, err error) {
	r, short := readEitherVersion(value)
	x = Indexed{firn.Position(r.Uvarint()), int64(r.Uvarint()), short}
	if len(key) != 1+8 || !r.Done() {
		return 0, x, DamagedValue(key, value)
	}
	return binary.BigEndian.Uint64(key[1:]), x, nil
}

// IDTime returns the time in a UUIDv7, in µs; 0 for other ids.
func IDTime(id firn.ID) int64 {
	if id[6]>>4 != 7 || id[8]>>6 != 2 {
		return 0
	}
	return int64(binary.BigEndian.Uint64(id[:])>>16) * 1000
}
