package wire

import (
	"time"

	"github.com/firndb/firn"
)

// Copy stores a part of another store's log atomically, with its revisions and times.
// The answer is Changed. A retry is recognised if the last part is an event.
//
//	[parts array of [stream str, time, revision uint, record bin, steps array of [id, life, metadata bin]]]
type Copy struct{ Parts []CopyPart }

// CopyPart is an event, or changes of a stream, or neither: then it only moves the
// stream on to Revision.
type CopyPart struct {
	Stream   string
	Time     time.Time     // zero: the leader's
	Revision firn.Revision // of the stream's next event; ignored with Steps
	Record   []byte        // the client part
	Steps    []CopyStep
}

// CopyStep is one change. The event that records it gets the id and the metadata.
type CopyStep struct {
	ID       firn.ID
	Life     firn.Life
	Metadata []byte
}

const copyStepsMax = 8

func (*Copy) Kind() Kind { return KindCopy }

func (m *Copy) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Copy) fields(c *codec) {
	later := c.begin(1)
	list(c, &m.Parts, writesMax, func(p *CopyPart) {
		later := c.begin(5)
		c.string(&p.Stream)
		c.time(&p.Time)
		c.revision(&p.Revision)
		c.bin(&p.Record)
		list(c, &p.Steps, copyStepsMax, func(s *CopyStep) {
			later := c.begin(3)
			c.id(&s.ID)
			c.life(&s.Life)
			c.bin(&s.Metadata)
			c.end(later)
		})
		c.end(later)
	})
	c.end(later)
}
