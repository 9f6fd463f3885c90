package command

import (
	"encoding/binary"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Change changes a stream's life.
//
//	actor        uvarint length, bytes
//	id           16 bytes, of the event that will record the change
//	stream       uvarint length, bytes
//	expectation  as in Append
//	life         1 byte:
//	             1 delete
//	             2 tombstone
//	             3 truncate: before, uvarint
//	             4 limits: category uvarint length, bytes; max age in µs,
//	               uvarint; max count, uvarint
//	             5 metadata: uvarint length, bytes
type Change struct {
	Actor  []byte
	ID     firn.ID
	Stream []byte
	Expect firn.Expectation
	Life   firn.Life
}

const (
	lifeDelete    = 1
	lifeTombstone = 2
	lifeTruncate  = 3
	lifeLimits    = 4
	lifeMetadata  = 5
)

func (*Change) kind() Kind { return KindChange }

func (c *Change) appendBody(dst []byte) []byte {
	dst = codec.AppendBytes(dst, c.Actor)
	dst = append(dst, c.ID[:]...)
	dst = codec.AppendBytes(dst, c.Stream)
	dst = appendExpectation(dst, c.Expect)
	return appendLife(dst, c.Life)
}

func (c *Change) parseBody(r *codec.Reader) {
	c.Actor = r.Bytes()
	copy(c.ID[:], r.Take(len(c.ID)))
	c.Stream = r.Bytes()
	c.Expect = readExpectation(r)
	c.Life = readLife(r)
}

// appendLife appends a change of life in the format described at [Change].
func appendLife(dst []byte, life firn.Life) []byte {
	switch l := life.(type) {
	case firn.Delete:
		return append(dst, lifeDelete)
	case firn.Tombstone:
		return append(dst, lifeTombstone)
	case firn.Truncate:
		return binary.AppendUvarint(append(dst, lifeTruncate), uint64(l.Before))
	case firn.Limits:
		dst = codec.AppendBytes(append(dst, lifeLimits), []byte(l.Category))
		dst = binary.AppendUvarint(dst, uint64(l.MaxAge.Microseconds()))
		return binary.AppendUvarint(dst, l.MaxCount)
	case firn.Metadata:
		return codec.AppendBytes(append(dst, lifeMetadata), l.Data)
	}
	panic("command: a change of life outside firn.Life's list")
}

func readLife(r *codec.Reader) firn.Life {
	switch r.Byte() {
	case lifeDelete:
		return firn.Delete{}
	case lifeTombstone:
		return firn.Tombstone{}
	case lifeTruncate:
		return firn.Truncate{Before: firn.Revision(r.Uvarint())}
	case lifeLimits:
		category, age, count := string(r.Bytes()), r.Uvarint(), r.Uvarint()
		if age > microsMax {
			r.Fail("max age")
		}
		return firn.Limits{Category: category, MaxAge: time.Duration(age) * time.Microsecond, MaxCount: count}
	case lifeMetadata:
		return firn.Metadata{Data: r.Bytes()}
	}
	r.Fail("lifecycle change")
	return nil
}

// microsMax is the longest time.Duration, in µs.
const microsMax = uint64((1<<63 - 1) / time.Microsecond)
