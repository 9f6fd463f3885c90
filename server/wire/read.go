package wire

import "github.com/firndb/firn"

// Read asks for events. The node answers with Events frames as far as the
// credit allows, then End.
//
//	[query, credit uint]
//	query = [stream str, category str, all bool, id, types array of str, from point, bound point, backwards bool,
//	         limit uint, raw bool, system bool, consistency; type prefixes array of str,
//	         stream prefixes array of str, history id, correlation str, causation str; match, mark bool;
//	         checkpoint time]
//
// With mark, the answer to Read begins with Marks; see [firn.Query].Mark.
type Read struct {
	Query  firn.Query
	Credit uint64 // bytes; see Credit
}

func (*Read) Kind() Kind { return KindRead }

func (m *Read) fields(c *codec) {
	outer := c.begin(2)
	c.query(&m.Query)
	c.uint(&m.Credit)
	c.end(outer)
}

func (c *codec) query(q *firn.Query) {
	n, marked := 12, q.Mark != nil
	switch { // version 1 ignores a part of such a set of fields
	case !q.CheckpointTime.IsZero():
		n = 20
	case q.Match != nil, marked:
		n = 19
	case len(q.TypePrefixes)+len(q.StreamPrefixes) > 0, !q.History.IsZero(), q.Correlation != "", q.Causation != "":
		n = 17
	}
	outer := c.begin(n)
	c.string(&q.Stream)
	c.string(&q.Category)
	c.bool(&q.All)
	c.id(&q.ID)
	c.strings(&q.Types, typesMax)
	c.point(&q.From)
	c.point(&q.Bound)
	c.bool(&q.Backwards)
	c.uint(&q.Limit)
	c.bool(&q.Raw)
	c.bool(&q.System)
	c.tagged(&q.Consistency)
	c.strings(&q.TypePrefixes, typesMax)
	c.strings(&q.StreamPrefixes, typesMax)
	c.id(&q.History)
	c.string(&q.Correlation)
	c.string(&q.Causation)
	c.match(&q.Match, new(namesMax))
	if c.bool(&marked); marked && c.reading {
		q.Mark = new(firn.Mark)
	}
	c.time(&q.CheckpointTime)
	c.end(outer)
}
