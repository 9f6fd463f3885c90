package dryrun

import (
	"context"

	"github.com/firndb/firn"
)

// sampledStreamsMax is how many streams of a prefix a comparison lists, unless it reads every event.
const sampledStreamsMax = 10_000

// firstTruncated returns a stream that lacks events which any row of a view with a key may have had;
// "" if there is none. A replay cannot find a stream that has lost all its events.
func (c *comparison) firstTruncated(ctx context.Context, view *Follower) (string, error) {
	if view.Route == nil || view.AcceptsPartial || c.Head == 0 {
		return "", nil
	}
	for _, prefix := range view.Prefixes {
		q := firn.StreamQuery{Prefix: prefix, Bound: firn.PositionPoint(c.Head)}
		if !c.All {
			q.Limit = sampledStreamsMax
		}
		for info, err := range c.store.Streams(ctx, q) {
			if err != nil || info.State == firn.Live && info.Events <= uint64(info.Revision) {
				return info.Name, err
			}
		}
	}
	return "", nil
}
