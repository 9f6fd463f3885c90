package wire

import "github.com/firndb/firn"

// FeatureSlowQueries says that a node lists its slow queries.
const FeatureSlowQueries = "slow-queries"

// SlowQueriesAre answers the request SlowQueries.
//
//	[node str, threshold duration, total uint, latest array of slow query]
//	slow query = [time, elapsed duration, statement str, result str, rows uint, user str, client str, watch bool]
type SlowQueriesAre struct{ Queries firn.SlowQueries }

// Kind implements [Message].
func (*SlowQueriesAre) Kind() Kind { return KindSlowQueriesAre }

// AppendBody implements [Message].
func (m *SlowQueriesAre) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *SlowQueriesAre) fields(c *codec) {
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
