package command

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// ChangeAll makes several changes to one stream: all or none. Unlike in a Change,
// the stream need not exist, and a truncation may reach past its end. It then hides
// the events that are still to come below that revision.
//
//	actor      uvarint length, bytes
//	stream     uvarint length, bytes
//	unchanged  an expectation, as in Append
//	steps      uvarint count, then each:
//	           id        16 bytes
//	           life      as in Change
//	           metadata  uvarint length, bytes
type ChangeAll struct {
	Actor     []byte
	Stream    []byte
	Unchanged firn.Expectation // of the system stream that records the changes
	Steps     []Step
}

// Step is one change. The event that records it gets the id and the metadata.
type Step struct {
	ID       firn.ID
	Life     firn.Life
	Metadata []byte
}

// StepsMax is the most steps that are made together.
const StepsMax = 8

func (*ChangeAll) kind() Kind { return KindChangeAll }

func (c *ChangeAll) appendBody(dst []byte) []byte {
	dst = codec.AppendBytes(dst, c.Actor)
	dst = codec.AppendBytes(dst, c.Stream)
	dst = appendExpectation(dst, c.Unchanged)
	return appendSteps(dst, c.Steps)
}

func (c *ChangeAll) parseBody(r *codec.Reader) {
	c.Actor = r.Bytes()
	c.Stream = r.Bytes()
	c.Unchanged = readExpectation(r)
	c.Steps = readSteps(r)
}

func appendSteps(dst []byte, steps []Step) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(steps)))
	for _, s := range steps {
		dst = append(dst, s.ID[:]...)
		dst = appendLife(dst, s.Life)
		dst = codec.AppendBytes(dst, s.Metadata)
	}
	return dst
}

func readSteps(r *codec.Reader) (steps []Step) {
	for n := r.Count(); n > 0 && r.Failed == ""; n-- {
		var s Step
		copy(s.ID[:], r.Take(len(s.ID)))
		s.Life = readLife(r)
		s.Metadata = r.Bytes()
		steps = append(steps, s)
	}
	return steps
}
