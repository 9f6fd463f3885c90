package command

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// RemoveSnapshots removes a stream's snapshots of one version of a fold, from a revision
// on.
//
//	actor    uvarint length, bytes
//	stream   uvarint length, bytes
//	version  16 bytes
//	from     uvarint
type RemoveSnapshots struct {
	Actor   []byte
	Stream  []byte
	Version firn.FoldVersion
	From    firn.Revision
}

func (*RemoveSnapshots) kind() Kind { return KindRemoveSnapshots }

func (s *RemoveSnapshots) appendBody(dst []byte) []byte {
	dst = codec.AppendBytes(codec.AppendBytes(dst, s.Actor), s.Stream)
	return binary.AppendUvarint(append(dst, s.Version[:]...), uint64(s.From))
}

func (s *RemoveSnapshots) parseBody(r *codec.Reader) {
	s.Actor = r.Bytes()
	s.Stream = r.Bytes()
	copy(s.Version[:], r.Take(len(s.Version)))
	s.From = firn.Revision(r.Uvarint())
}
