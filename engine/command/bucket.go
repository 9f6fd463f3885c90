package command

import (
	"encoding/binary"

	"github.com/firndb/firn/internal/encoding/codec"
)

// SetBucketRecord replaces what the cluster remembers about its bucket. It appends no event.
//
//	term      uvarint
//	replaces  uvarint
//	data      uvarint length, bytes
type SetBucketRecord struct {
	Term     uint64 // must be that of the entry
	Replaces uint64 // the index at which the current record was set; 0: there is none
	Data     []byte // the engine does not read it; see package backup/continuous
}

func (*SetBucketRecord) kind() Kind { return KindSetBucketRecord }

func (s *SetBucketRecord) appendBody(dst []byte) []byte {
	return codec.AppendBytes(binary.AppendUvarint(binary.AppendUvarint(dst, s.Term), s.Replaces), s.Data)
}

func (s *SetBucketRecord) parseBody(r *codec.Reader) {
	s.Term, s.Replaces, s.Data = r.Uvarint(), r.Uvarint(), r.Bytes()
}
