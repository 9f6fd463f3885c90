package command

import (
	"encoding/binary"

	"github.com/firndb/firn/internal/encoding/codec"
)

// SetIdentity is the first item of a history. It sets the identity of the store,
// which every handshake, image and backup contains. The node that creates the
// cluster proposes it once. After a restore, or a recovery without the
// majority, it is proposed again with a new history.
//
//	cluster  16 bytes
//	history  16 bytes
type SetIdentity struct {
	Cluster [16]byte
	History [16]byte
}

func (*SetIdentity) kind() Kind { return KindSetIdentity }

func (s *SetIdentity) appendBody(dst []byte) []byte {
	return append(append(dst, s.Cluster[:]...), s.History[:]...)
}

func (s *SetIdentity) parseBody(r *codec.Reader) {
	copy(s.Cluster[:], r.Take(len(s.Cluster)))
	copy(s.History[:], r.Take(len(s.History)))
}

// Version raises the cluster version, once every member supports it. The
// version never goes back.
//
//	version  uvarint
type Version struct{ To uint64 }

func (*Version) kind() Kind { return KindVersion }

func (v *Version) appendBody(dst []byte) []byte { return binary.AppendUvarint(dst, v.To) }

func (v *Version) parseBody(r *codec.Reader) { v.To = r.Uvarint() }
