package wire

import (
	"time"

	"github.com/firndb/firn"
)

// Scavenge removes hidden events for good, also from reads of the past. A dry
// run only reports what the node would remove. The answer is Scavenged.
//
//	[id, dry bool]
type Scavenge struct {
	ID  firn.ID // of the event that records it; ignored for a dry run
	Dry bool
}

func (*Scavenge) Kind() Kind { return KindScavenge }

func (m *Scavenge) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Scavenge) fields(c *codec) {
	later := c.begin(2)
	c.id(&m.ID)
	c.bool(&m.Dry)
	c.end(later)
}

// Scavenged answers Scavenge with what this node has removed, or would remove.
//
//	[position uint, time, layers uint, events uint, bytes uint]
type Scavenged struct {
	Position firn.Position // of the event that records it; 0 for a dry run
	Time     time.Time
	Layers   uint64 // number of layers that were searched
	Events   uint64
	Bytes    uint64 // size of the events' records
}

func (*Scavenged) Kind() Kind { return KindScavenged }

func (m *Scavenged) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Scavenged) fields(c *codec) {
	later := c.begin(5)
	c.scavenged(m)
	c.end(later)
}

// scavenged is five fields, which Purged begins with as well.
func (c *codec) scavenged(s *Scavenged) {
	c.position(&s.Position)
	c.time(&s.Time)
	c.uint(&s.Layers)
	c.uint(&s.Events)
	c.uint(&s.Bytes)
}
