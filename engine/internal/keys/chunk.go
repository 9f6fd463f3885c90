package keys

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// ChunkEvents is the number of positions in one o value. The last one of a
// layer may have fewer.
const ChunkEvents = 1024

// An o value lists the events at consecutive positions, so that a short read
// finds them without decoding the layer:
//
//	version  1
//	names    uvarint count, then each: uvarint length, bytes; in the order in which they come
//	events   uvarint count, then each: uvarint place in names, uvarint revision
type Chunk struct {
	First  firn.Position
	Names  []string
	Events []ChunkEvent
}

type ChunkEvent struct {
	Name     uint32 // place in names
	Revision uint64
}

func (c *Chunk) Append(dst []byte) []byte {
	dst = binary.AppendUvarint(append(dst, ValueVersion), uint64(len(c.Names)))
	for _, name := range c.Names {
		dst = codec.AppendBytes(dst, name)
	}
	dst = binary.AppendUvarint(dst, uint64(len(c.Events)))
	for _, e := range c.Events {
		dst = binary.AppendUvarint(dst, uint64(e.Name))
		dst = binary.AppendUvarint(dst, e.Revision)
	}
	return dst
}

func ParseChunk(key, value []byte) (*Chunk, error) {
	r := ReadValue(value)
	c := &Chunk{Names: make([]string, r.Count())}
	text := string(value) // one allocation for all names
	for i := range c.Names {
		size := len(r.Bytes())
		if end := len(value) - len(r.Rest); r.Failed == "" {
			c.Names[i] = text[end-size : end]
		}
	}
	c.Events = make([]ChunkEvent, r.Count())
	for i := range c.Events {
		c.Events[i] = ChunkEvent{Name: r.Uvarint32(), Revision: r.Uvarint()}
		if int(c.Events[i].Name) >= len(c.Names) {
			r.Fail("places")
		}
	}
	if len(key) != 1+4+8 || !r.Done() || len(c.Events) == 0 || len(c.Events) > ChunkEvents {
		return nil, DamagedValue(key, value)
	}
	c.First = firn.Position(binary.BigEndian.Uint64(key[5:]))
	return c, nil
}

// ChunkStart returns the first position of the chunk that contains p, in a
// layer that begins at first.
func ChunkStart(first, p firn.Position) firn.Position {
	return p - (p-first)%ChunkEvents
}

func (c *Chunk) Covers(p firn.Position) bool {
	return p >= c.First && p < c.First+firn.Position(len(c.Events))
}

// At returns the stream and the revision of the event at a position, which the
// chunk must cover.
func (c *Chunk) At(p firn.Position) (stream string, revision uint64) {
	e := c.Events[p-c.First]
	return c.Names[e.Name], e.Revision
}

// Share returns the share of the events whose streams are wanted.
func (c *Chunk) Share(wanted func(stream string) bool) float64 {
	n := 0
	for _, e := range c.Events {
		if wanted(c.Names[e.Name]) {
			n++
		}
	}
	return float64(n) / float64(len(c.Events))
}

// Interleaved reports whether the chunk's streams have fewer than two events each, on average.
func (c *Chunk) Interleaved() bool { return 2*len(c.Names) > len(c.Events) }
