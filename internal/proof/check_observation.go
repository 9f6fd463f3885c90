package proof

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

type observationKind byte

// The kinds of observations. Those of one revision sort in this order.
const (
	intact     observationKind = iota // it needs no verdict, and only shows how long its stream is
	found                             // the store has the sealed event's revision at its position
	absent                            // it has not
	unexpected                        // the store has an event that is not sealed at its position
	later                             // the store has an event after the sealed positions
)

// observation is what the first pass of a check has seen of one event.
type observation struct {
	kind observationKind

	sealed sealedEvent // with intact, found and absent; the hashes and the salt only with absent
	stored fingerprint // with the others; with found only the type and whether it is erased

	// With found.
	differs differences
	hidden  bool // only a read of the past shows it
}

func (o *observation) isSealed() bool { return o.kind <= absent }

func (o *observation) place() *place {
	if o.isSealed() {
		return &o.sealed.event
	}
	return &o.stored.place
}

func (o *observation) key() []byte {
	p := o.place()
	return streamKey(observationsTable, p.stream, uint64(p.revision), uint64(o.kind), uint64(p.position))
}

// value has no salt and no digest of an event that is in order, so a check that is killed leaves
// nothing in its temporary files that could confirm a guess of it.
func (o *observation) value() []byte {
	b := o.place().appendTo(append(make([]byte, 0, 128), byte(o.kind)))
	switch s := &o.sealed; o.kind {
	case found:
		b = binary.AppendUvarint(append(b, byte(s.kind)), uint64(s.through))
		b = codec.AppendBytes(append(b, byte(o.differs), flag(o.hidden), flag(o.stored.erased)), o.stored.typ)
	case absent:
		b = append(append(b, s.identity[:]...), flag(s.hasSalt))
		if s.hasSalt {
			b = append(append(b, s.commitment[:]...), s.salt[:]...)
		}
	case unexpected:
		b = append(append(b, o.stored.identity[:]...), o.stored.content[:]...)
	}
	return b
}

func flag(set bool) byte {
	if set {
		return 1
	}
	return 0
}

func parseObservation(value []byte) (o observation) {
	r := codec.Reader{Rest: value}
	o.kind = observationKind(r.Byte())
	*o.place() = readPlace(&r)
	switch s := &o.sealed; o.kind {
	case found:
		s.kind, s.through = entryKind(r.Byte()), firn.Position(r.Uvarint())
		o.differs, o.hidden, o.stored.erased, o.stored.typ = differences(r.Byte()), r.Byte() == 1, r.Byte() == 1, string(r.Bytes())
	case absent:
		copy(s.identity[:], r.Take(len(s.identity)))
		if s.hasSalt = r.Byte() == 1; s.hasSalt {
			copy(s.commitment[:], r.Take(len(s.commitment)))
			copy(s.salt[:], r.Take(len(s.salt)))
		}
	case unexpected:
		copy(o.stored.identity[:], r.Take(len(o.stored.identity)))
		copy(o.stored.content[:], r.Take(len(o.stored.content)))
	}
	return o
}

// observe keeps an observation for the second pass.
func (c *checker) observe(o *observation) error {
	c.observed.add(o.place().stream)
	return c.scratch.Set(o.key(), o.value())
}

// eachObservation visits those of a stream, by revision.
func (c *checker) eachObservation(stream string, visit func(*observation) error) error {
	prefix := streamKey(observationsTable, stream)
	var o observation
	return c.scratch.Each(prefix, prefix, func(_, value []byte) (bool, error) {
		if len(value) == 0 { // the stream has a record to list
			return true, nil
		}
		o = parseObservation(value)
		return true, visit(&o)
	})
}
