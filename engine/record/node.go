package record

import (
	"crypto/sha256"
	"encoding/binary"
	"hash/crc32"
	"math"
	"unsafe"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// The node part of a record:
//
//	version · flags   1 byte: version 1 in the high half, flags in the low
//	position          uvarint
//	revision          uvarint
//	time              uvarint, µs since 1970
//	index, count      uvarint each            flag 0x1; without it 0 of 1
//	actor             uvarint length, bytes   flag 0x2
//	digest            16 bytes: the first half of SHA-256 of the client part
//	checksum          4 bytes, little endian, CRC32C of the stream's name and
//	                  all of the above
//
// The checksum covers the stream's name, which is only in the key, so a record
// under the wrong stream's key is detected. The digest recognises a repeated
// append, and is part of the layer's digest.
const (
	nodeVersion = 1 << 4

	flagPlaced = 0x1 // index and count are present
	flagActor  = 0x2

	nodeFlagsKnown = 0x3
)

// Digest is the first half of the SHA-256 of a record's client part.
type Digest [16]byte

// DigestOf returns the digest of a client part.
func DigestOf(draft []byte) Digest {
	sum := sha256.Sum256(draft)
	return Digest(sum[:16])
}

// Node is the parsed node part.
type Node struct {
	Position firn.Position
	Revision firn.Revision
	Time     int64  // µs since 1970
	Index    uint32 // place within its append, from 0
	Count    uint32 // number of events in its append, at least 1
	Actor    []byte
	Digest   Digest
}

// AppendNode appends the node part of a record of the stream.
func AppendNode(dst []byte, stream string, n *Node) []byte {
	start := len(dst)
	head := byte(nodeVersion)
	if n.Count > 1 {
		head |= flagPlaced
	}
	if len(n.Actor) > 0 {
		head |= flagActor
	}
	dst = append(dst, head)
	dst = binary.AppendUvarint(dst, uint64(n.Position))
	dst = binary.AppendUvarint(dst, uint64(n.Revision))
	dst = binary.AppendUvarint(dst, uint64(n.Time))
	if n.Count > 1 {
		dst = binary.AppendUvarint(dst, uint64(n.Index))
		dst = binary.AppendUvarint(dst, uint64(n.Count))
	}
	if len(n.Actor) > 0 {
		dst = codec.AppendBytes(dst, n.Actor)
	}
	dst = append(dst, n.Digest[:]...)
	return binary.LittleEndian.AppendUint32(dst, nodeChecksum(stream, dst[start:]))
}

func nodeChecksum[T string | []byte](stream T, node []byte) uint32 {
	var name []byte
	switch s := any(stream).(type) {
	case string:
		name = unsafe.Slice(unsafe.StringData(s), len(s)) // only read; a conversion would allocate for each event
	case []byte:
		name = s
	}
	return crc32.Update(crc32.Checksum(name, castagnoli), castagnoli, node)
}

// ParseNode parses the node part at the start of a record of the stream. It
// returns it with the client part, which follows it and is not parsed. It
// verifies the checksum of the node part, but not that of the client part. The
// error is ErrDamaged, or ErrUnsupported for a version or flag of a later
// release.
func ParseNode[T string | []byte](stream T, b []byte) (n Node, draft []byte, err error) {
	if len(b) == 0 || b[0]&0xf0 != nodeVersion || b[0]&0x0f&^nodeFlagsKnown != 0 {
		if len(b) == 0 {
			return n, nil, firn.Errorf(firn.ErrDamaged, "an empty record in stream %.64q", string(stream))
		}
		return n, nil, firn.Errorf(firn.ErrUnsupported, "a record in stream %.64q begins with 0x%02x, which this release does not support", string(stream), b[0])
	}
	r := codec.Reader{Rest: b[1:]}
	n.Position = firn.Position(r.Uvarint())
	n.Revision = firn.Revision(r.Uvarint())
	n.Time = int64(r.Uvarint())
	n.Count = 1
	if b[0]&flagPlaced != 0 {
		index, count := r.Uvarint(), r.Uvarint()
		if count < 2 || index >= count || count > math.MaxUint32 {
			r.Fail("place")
		}
		n.Index, n.Count = uint32(index), uint32(count)
	}
	if b[0]&flagActor != 0 {
		n.Actor = readPresent(&r, "actor")
	}
	if len(r.Rest) < len(n.Digest)+checksumBytes {
		r.Fail("digest")
	}
	if r.Failed != "" {
		return Node{}, nil, firn.Errorf(firn.ErrDamaged, "a record of %d bytes in stream %.64q is malformed at its %s", len(b), string(stream), r.Failed)
	}
	copy(n.Digest[:], r.Rest)
	covered := len(b) - len(r.Rest) + len(n.Digest)
	sum := binary.LittleEndian.Uint32(b[covered:])
	if actual := nodeChecksum(stream, b[:covered]); actual != sum {
		return Node{}, nil, firn.Errorf(firn.ErrDamaged, "a record in stream %.64q (position %d by its own word) has checksum %08x, its bytes give %08x",
			string(stream), n.Position, sum, actual)
	}
	return n, b[covered+checksumBytes:], nil
}

// skipNode returns the client part of a record; nil if the node part is malformed.
func skipNode(stored []byte) []byte {
	r := codec.Reader{Rest: stored}
	flags, numbers := r.Byte(), 3
	if flags&flagPlaced != 0 {
		numbers += 2
	}
	for range numbers {
		r.Uvarint()
	}
	if flags&flagActor != 0 {
		r.Bytes()
	}
	r.Take(len(Digest{}) + checksumBytes)
	return r.Rest
}
