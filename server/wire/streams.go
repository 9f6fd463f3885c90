package wire

import "github.com/firndb/firn"

// Streams asks for a list of streams. The node answers with StreamList frames
// as far as the credit allows, then End.
//
//	[prefix str, category str, after str, limit uint, bound point, system bool, consistency, credit uint,
//	 bytes bool, match]
type Streams struct {
	Query  firn.StreamQuery
	Credit uint64 // bytes; see Credit
}

func (*Streams) Kind() Kind { return KindStreams }

func (m *Streams) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Streams) fields(c *codec) {
	q := &m.Query
	later := c.beginWith(8, max(oneIf(q.Bytes), 2*oneIf(q.Match != nil)))
	c.string(&q.Prefix)
	c.string(&q.Category)
	c.string(&q.After)
	c.uint(&q.Limit)
	c.point(&q.Bound)
	c.bool(&q.System)
	c.consistency(&q.Consistency)
	c.uint(&m.Credit)
	if later > 0 {
		c.bool(&q.Bytes)
		later--
	}
	if later > 0 {
		orNil(c, &q.Match, func(m *firn.Match) { c.match(m, new(namesMax)) })
		later--
	}
	c.end(later)
}

// StreamList is a part of the answer to Streams.
//
//	[streams array of info]
type StreamList struct{ Infos []firn.StreamInfo }

func (*StreamList) Kind() Kind { return KindStreamList }

func (m *StreamList) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *StreamList) fields(c *codec) {
	later := c.begin(1)
	list(c, &m.Infos, anyNumber, c.streamInfo)
	c.end(later)
}
