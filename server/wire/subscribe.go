package wire

import "github.com/firndb/firn"

// Subscribe asks for the events from a point on, including future ones. The
// node answers with Events and Marks frames, in order, as far as the credit
// allows, until the call is cancelled or ends with an Error.
//
//	[query, credit uint, erasures bool]
type Subscribe struct {
	Query  firn.Query // see Read
	Credit uint64     // bytes; see Credit

	Erasures bool // the client knows firn.ErasureMark; otherwise it gets a checkpoint
}

func (*Subscribe) Kind() Kind { return KindSubscribe }

func (m *Subscribe) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Subscribe) fields(c *codec) {
	later := c.beginWith(2, oneIf(m.Erasures))
	c.query(&m.Query)
	c.uint(&m.Credit)
	if later > 0 {
		c.bool(&m.Erasures)
		later--
	}
	c.end(later)
}
