package client

import (
	"bytes"
	"cmp"
	"context"
	"iter"

	"github.com/firndb/firn/server/wire"
)

// Snapshots yields the stored snapshots of a stream, or for "" of every stream that the
// user may read, sorted by stream, version and revision.
func (c *Client) Snapshots(ctx context.Context, stream string) iter.Seq2[wire.SnapshotInfo, error] {
	return list[*wire.SnapshotList, wire.SnapshotInfo]{
		question: &wire.Snapshots{Stream: stream, Credit: c.o.credit(wire.KindSnapshots)},
		items:    func(l *wire.SnapshotList) []wire.SnapshotInfo { return l.Snapshots },
		compare: func(a, b wire.SnapshotInfo) int {
			return cmp.Or(cmp.Compare(a.Stream, b.Stream), bytes.Compare(a.Version[:], b.Version[:]), cmp.Compare(a.Revision, b.Revision))
		},
	}.each(ctx, c)
}

// RemoveSnapshots removes snapshots of a stream, and returns how many.
func (c *Client) RemoveSnapshots(ctx context.Context, which wire.RemoveSnapshots) (uint64, error) {
	return c.counted(ctx, &which)
}
