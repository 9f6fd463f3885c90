package command

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Snapshot stores a fold's state of one stream at one revision.
//
//	actor     uvarint length, bytes
//	stream    uvarint length, bytes
//	fold      uvarint length, bytes
//	version   16 bytes
//	revision  uvarint
//	partial   1 byte: 1 where the stream's beginning was hidden, else 0
//	state     uvarint length, bytes
//	read at   uvarint, only if above 0; since VersionErasure
type Snapshot struct {
	Actor    []byte
	Stream   []byte
	Fold     []byte
	Version  firn.FoldVersion
	Revision firn.Revision
	Partial  bool
	State    []byte
	ReadAt   firn.Position // see [firn.Snapshot]
}

func (*Snapshot) kind() Kind { return KindSnapshot }

func (s *Snapshot) appendBody(dst []byte) []byte {
	dst = codec.AppendBytes(dst, s.Actor)
	dst = codec.AppendBytes(dst, s.Stream)
	dst = codec.AppendBytes(dst, s.Fold)
	dst = append(dst, s.Version[:]...)
	dst = binary.AppendUvarint(dst, uint64(s.Revision))
	partial := byte(0)
	if s.Partial {
		partial = 1
	}
	dst = codec.AppendBytes(append(dst, partial), s.State)
	if s.ReadAt == 0 {
		return dst
	}
	return binary.AppendUvarint(dst, uint64(s.ReadAt))
}

func (s *Snapshot) parseBody(r *codec.Reader) {
	s.Actor = r.Bytes()
	s.Stream = r.Bytes()
	s.Fold = r.Bytes()
	copy(s.Version[:], r.Take(len(s.Version)))
	s.Revision = firn.Revision(r.Uvarint())
	partial := r.Byte()
	if partial > 1 {
		r.Fail("partial")
	}
	s.Partial = partial == 1
	if s.State = r.Bytes(); len(r.Rest) > 0 {
		if s.ReadAt = firn.Position(r.Uvarint()); s.ReadAt == 0 {
			r.Fail("read at")
		}
	}
}
