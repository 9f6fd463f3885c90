package wire

import "github.com/firndb/firn"

// Read asks for events. The node answers with Events frames as far as the
// credit allows, then End.
//
//	[query, credit uint]
//	query = [stream str, category str, all bool, id, types array of str, from point, bound point, backwards bool,
//	         limit uint, raw bool, system bool, consistency, type prefixes array of str,
//	         stream prefixes array of str, history id, correlation str, causation str, match, mark bool,
//	         checkpoint time or nil]
//
// The last eight fields of the query are left out if none of them is set. Match and mark need
// FeatureTags. With mark, the answer to Read begins with Marks; see [firn.Query].Mark.
type Read struct {
	Query  firn.Query
	Credit uint64 // bytes; see Credit
}

func (*Read) Kind() Kind { return KindRead }

func (m *Read) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Read) fields(c *codec) {
	later := c.begin(2)
	c.query(&m.Query)
	c.uint(&m.Credit)
	c.end(later)
}

func (c *codec) query(q *firn.Query) {
	optional := 0
	if len(q.TypePrefixes) > 0 || len(q.StreamPrefixes) > 0 || !q.History.IsZero() || q.Correlation != "" || q.Causation != "" {
		optional = 5
	}
	marked := q.Mark != nil
	if q.Match != nil || marked {
		optional = 7
	}
	if !q.CheckpointTime.IsZero() {
		optional = 8
	}
	later := c.beginWith(12, optional)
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
	c.consistency(&q.Consistency)
	if later >= 5 {
		c.strings(&q.TypePrefixes, typesMax)
		c.strings(&q.StreamPrefixes, typesMax)
		c.id(&q.History)
		c.string(&q.Correlation)
		c.string(&q.Causation)
		later -= 5
		if later > 0 {
			c.match(&q.Match, new(namesMax))
			later--
		}
		if later > 0 {
			if c.bool(&marked); marked && c.reading {
				q.Mark = new(firn.Mark)
			}
			later--
		}
		if later > 0 {
			c.time(&q.CheckpointTime)
			later--
		}
	}
	c.end(later)
}
