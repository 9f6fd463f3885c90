package command

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Copy stores a part of another store's log: all of it or nothing. Events keep their
// revisions, and their ids need not be unique. It is a repetition if its last part is
// an event that is stored.
//
//	actor  uvarint length, bytes
//	parts  uvarint count, then each:
//	       stream    uvarint length, bytes
//	       time      uvarint, µs since 1970
//	       revision  uvarint
//	       record    uvarint length, client part
//	       steps     as in ChangeAll
type Copy struct {
	Actor []byte
	Parts []Part
}

// Part is an event, or changes of a stream, or neither: then it only moves the
// stream on to Revision.
type Part struct {
	Stream []byte

	// Micros is raised to the time of the store's last event, and lowered to the
	// leader's. 0 means the leader's.
	Micros int64

	// Revision is that of the stream's next event; it is ignored with Steps. If the
	// stream has not come so far, the other store has removed events, so the stream is
	// truncated here. If the stream is further, that is a conflict.
	Revision firn.Revision

	Record []byte
	Steps  []Step
}

// OriginStream describes the stores that were copied. Only a Copy writes to it.
const OriginStream = "$origin"

// GapNote is the metadata of the event that records a truncation for Part.Revision.
const GapNote = `{"gap":true}`

func (*Copy) kind() Kind { return KindCopy }

func (c *Copy) appendBody(dst []byte) []byte {
	dst = codec.AppendBytes(dst, c.Actor)
	dst = binary.AppendUvarint(dst, uint64(len(c.Parts)))
	for i := range c.Parts {
		p := &c.Parts[i]
		dst = codec.AppendBytes(dst, p.Stream)
		dst = binary.AppendUvarint(dst, uint64(p.Micros))
		dst = binary.AppendUvarint(dst, uint64(p.Revision))
		dst = codec.AppendBytes(dst, p.Record)
		dst = appendSteps(dst, p.Steps)
	}
	return dst
}

func (c *Copy) parseBody(r *codec.Reader) {
	c.Actor = r.Bytes()
	for n := r.Count(); n > 0 && r.Failed == ""; n-- {
		c.Parts = append(c.Parts, Part{
			Stream: r.Bytes(), Micros: int64(r.Uvarint()), Revision: firn.Revision(r.Uvarint()),
			Record: r.Bytes(), Steps: readSteps(r),
		})
	}
}
