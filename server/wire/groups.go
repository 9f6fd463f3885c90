package wire

import "github.com/firndb/firn"

// Groups asks for all groups, sorted by name. The node answers with GroupList
// frames as far as the credit allows, then End.
//
//	[credit uint]
type Groups struct{ Credit uint64 }

func (*Groups) Kind() Kind { return KindGroups }

func (m *Groups) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Groups) fields(c *codec) {
	later := c.begin(1)
	c.uint(&m.Credit)
	c.end(later)
}

// GroupList is a part of the answer to Groups.
//
//	[groups array of group]
type GroupList struct{ Groups []firn.Group }

func (*GroupList) Kind() Kind { return KindGroupList }

func (m *GroupList) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *GroupList) fields(c *codec) {
	later := c.begin(1)
	list(c, &m.Groups, anyNumber, c.group)
	c.end(later)
}

// WaitGroup waits until a group has passed a position, however long that takes.
// The answer is Counted, with the number of events up to there that are parked.
//
//	[group str, position uint]
type WaitGroup struct {
	Group    string
	Position firn.Position
}

func (*WaitGroup) Kind() Kind { return KindWaitGroup }

func (m *WaitGroup) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *WaitGroup) fields(c *codec) {
	later := c.begin(2)
	c.string(&m.Group)
	c.position(&m.Position)
	c.end(later)
}
