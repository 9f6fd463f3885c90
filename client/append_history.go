package client

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// AppendHistory is like AppendAt, but records each write under its own time: writes[i] under
// times[i]. The times must not go back. All writes are stored or none, but readers see those with
// the same time as an append of their own. The result has the first event's time.
func (c *Client) AppendHistory(ctx context.Context, times []time.Time, writes ...firn.Write) (firn.Appended, error) {
	body := wire.NewBuffer(estimate(writes))
	defer body.Free()
	return c.append(ctx, wire.KindAppendHistory, body, wire.BeginAppendHistory(body.B, times, len(writes)), writes)
}
