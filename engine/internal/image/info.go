package image

import (
	"encoding/binary"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Info describes the content of an image.
type Info struct {
	Index, Term uint64 // of the last entry that the image contains
	Head        firn.Position
	Chain       uint64 // the hash chain after that entry
	Cluster     [16]byte
	History     [16]byte
	Extra       []byte // data of the sender, at most 1 MiB; this package does not interpret it
}

// imageExtraMax limits the size of Extra.
const imageExtraMax = 1 << 20

// The info is at the beginning of an image, and in the marker of a received
// one:
//
//	magic            7 bytes, "FIRNIMG"
//	version          1 byte, 1
//	length           uvarint, of what follows without the checksum
//	index, term      uvarint each
//	head             uvarint
//	chain            8 bytes
//	cluster, history 16 bytes each
//	extra            uvarint length, bytes
//	checksum         8 bytes, xxhash64 of all of the above
const (
	imageMagic   = "FIRNIMG"
	imageVersion = 1
)

func (i *Info) append(dst []byte) []byte {
	start := len(dst)
	var body []byte
	for _, n := range []uint64{i.Index, i.Term, uint64(i.Head)} {
		body = binary.AppendUvarint(body, n)
	}
	body = binary.BigEndian.AppendUint64(body, i.Chain)
	body = append(append(body, i.Cluster[:]...), i.History[:]...)
	body = codec.AppendBytes(body, i.Extra)
	dst = append(append(dst, imageMagic...), imageVersion)
	dst = codec.AppendBytes(dst, body)
	return binary.BigEndian.AppendUint64(dst, xxhash.Sum64(dst[start:]))
}

// imageInfoMax is the size of the longest info with its header and checksum.
const imageInfoMax = 128 + imageExtraMax

// parseInfo parses an info without its checksum. The checksum covers
// header, which is everything up to and including the length, and body.
func parseInfo(header, body []byte, sum uint64) (i Info, err error) {
	hash := xxhash.New()
	hash.Write(header)
	hash.Write(body)
	if actual := hash.Sum64(); actual != sum {
		return i, firn.Errorf(firn.ErrDamaged, "the full copy's header has checksum %016x, but the computed one is %016x; send it again", sum, actual)
	}
	r := codec.Reader{Rest: body}
	i.Index, i.Term, i.Head, i.Chain = r.Uvarint(), r.Uvarint(), firn.Position(r.Uvarint()), r.Uint64()
	copy(i.Cluster[:], r.Take(len(i.Cluster)))
	copy(i.History[:], r.Take(len(i.History)))
	i.Extra = append([]byte(nil), r.Bytes()...)
	if !r.Done() || len(i.Extra) > imageExtraMax {
		return Info{}, firn.Errorf(firn.ErrDamaged, "the full copy's header of %d bytes is malformed; send it again", len(body))
	}
	return i, nil
}
