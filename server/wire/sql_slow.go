package wire

import "github.com/firndb/firn"

// FeatureSlowQueries says that a node lists its slow queries.
const FeatureSlowQueries = "slow-queries"

// SlowQueryList answers the request SlowQueries.
//
//	[node str, threshold duration, total uint,
//	 latest: array of [time, elapsed duration, statement str, result str, rows uint, user str, client str, watch bool]]
type SlowQueryList struct{ Queries firn.SlowQueries }

// Kind implements [Message].
func (*SlowQueryList) Kind() Kind { return KindSlowQueryList }

// AppendBody implements [Message].
func (m *SlowQueryList) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *SlowQueryList) fields(c *codec) {
	later := c.begin(4)
	c.string(&m.Queries.Node)
	c.duration(&m.Queries.Threshold)
	c.uint(&m.Queries.Total)
	list(c, &m.Queries.Latest, anyNumber, func(q *firn.SlowQuery) {
		later := c.begin(8)
		c.time(&q.Time)
		c.duration(&q.Elapsed)
		c.string(&q.Statement)
		c.string(&q.Result)
		c.uint(&q.Rows)
		c.string(&q.User)
		c.string(&q.Client)
		c.bool(&q.Watch)
		c.end(later)
	})
	c.end(later)
}
