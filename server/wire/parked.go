package wire

import "github.com/firndb/firn"

// Parked asks for the parked events of a group, sorted by position. The node
// answers with ParkedList frames as far as the credit allows, then End.
//
//	[group str, credit uint]
type Parked struct {
	Group  string
	Credit uint64
}

func (*Parked) Kind() Kind { return KindParked }

func (m *Parked) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Parked) fields(c *codec) {
	later := c.begin(2)
	c.string(&m.Group)
	c.uint(&m.Credit)
	c.end(later)
}

// ParkedList is a part of the answer to Parked.
//
//	[events array of parked]
//	parked = [stream str, revision uint, position uint, id, type str, attempts uint, reason str, time,
//	          behind uint]
type ParkedList struct{ Events []firn.ParkedEvent }

func (*ParkedList) Kind() Kind { return KindParkedList }

func (m *ParkedList) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *ParkedList) fields(c *codec) {
	later := c.begin(1)
	list(c, &m.Events, anyNumber, func(e *firn.ParkedEvent) {
		later := c.begin(9)
		c.string(&e.Stream)
		c.revision(&e.Revision)
		c.position(&e.Position)
		c.id(&e.ID)
		c.string(&e.Type)
		c.uint32(&e.Attempts)
		c.string(&e.Reason)
		c.time(&e.Time)
		c.uint(&e.Behind)
		c.end(later)
	})
	c.end(later)
}

// Unpark delivers parked events again, or gives them up. The answer is Counted,
// with the number of parked events concerned.
//
//	[group str, what uint, stream str, id, all bool, position uint]
//	what = 1 replay | 2 drop
type Unpark struct {
	Group string
	Drop  bool
	Which firn.ParkedSelection
}

const (
	unparkReplay = uint8(1)
	unparkDrop   = uint8(2)
)

func (*Unpark) Kind() Kind { return KindUnpark }

func (m *Unpark) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Unpark) fields(c *codec) {
	what := unparkReplay
	if m.Drop {
		what = unparkDrop
	}
	later := c.beginWith(5, oneIf(m.Which.Position > 0))
	c.string(&m.Group)
	oneOf(c, &what, unparkReplay, unparkDrop, "action on parked events")
	c.string(&m.Which.Stream)
	c.id(&m.Which.ID)
	c.bool(&m.Which.All)
	if later > 0 {
		c.position(&m.Which.Position)
		later--
	}
	c.end(later)
	if c.reading {
		m.Drop = what == unparkDrop
	}
}
