package wire

import "github.com/firndb/firn"

// Change changes a stream as a whole; the answer is Changed. The id becomes
// that of the event that records the change. A retry with the same id changes
// nothing more.
//
//	[stream str, id, expectation, life]
//	life:  [1] delete | [2] tombstone | [3, before uint] truncate
//	     | [4, category str, max age uint (µs), max count uint] limits | [5, data bin] metadata
type Change struct {
	Stream string
	ID     firn.ID
	Expect firn.Expectation
	Life   firn.Life
}

func (*Change) Kind() Kind { return KindChange }

func (m *Change) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Change) fields(c *codec) {
	later := c.begin(4)
	c.string(&m.Stream)
	c.id(&m.ID)
	if m.ID.IsZero() {
		c.fail("id: a change needs one")
	}
	c.expectation(&m.Expect)
	c.life(&m.Life)
	c.end(later)
}

// Changed answers Change, CreateGroup, UpdateGroup and DeleteGroup, with the
// position of the event that records the change.
//
//	[position uint]
type Changed struct{ Position firn.Position }

func (*Changed) Kind() Kind { return KindChanged }

func (m *Changed) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Changed) fields(c *codec) {
	later := c.begin(1)
	c.position(&m.Position)
	c.end(later)
}
