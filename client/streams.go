package client

import (
	"context"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// Stream describes a stream as of a point; see [firn.Store].
func (c *Client) Stream(ctx context.Context, name string, at firn.Point) (firn.StreamInfo, error) {
	m, err := ask[wire.StreamInfo](ctx, c, &request{}, &wire.Stream{Name: name, At: at})
	return m.Info, err
}

// Streams yields the streams that the query selects; see [firn.Store]. If the
// connection is lost, it continues after the last name that it yielded.
func (c *Client) Streams(ctx context.Context, q firn.StreamQuery) iter.Seq2[firn.StreamInfo, error] {
	q = q.Clone()
	if err := q.Check(); err != nil {
		return failed[firn.StreamInfo](err)
	}
	m := wire.Streams{Query: q, Credit: c.o.credit(wire.KindStreams)}
	return list[*wire.StreamList, firn.StreamInfo]{
		request:  request{local: local(q.Consistency)},
		question: &m,
		items:    func(l *wire.StreamList) []firn.StreamInfo { return l.Infos },
		rest: func(last firn.StreamInfo, n uint64) wire.Message {
			rest := m
			rest.Query.After = last.Name
			if q.Limit > 0 {
				if n >= q.Limit {
					return nil
				}
				rest.Query.Limit -= n
			}
			return &rest
		},
	}.each(ctx, c)
}
