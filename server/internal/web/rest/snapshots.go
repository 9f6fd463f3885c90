package rest

import (
	"context"

	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// List the snapshots of a stream, by fold version and revision.
func listSnapshots(ctx context.Context, c *Call) (*jsonapi.SnapshotList, error) {
	stream := c.required("stream")
	if c.Err != nil {
		return nil, c.Err
	}
	// There are no pages, because a stream keeps a limited number.
	var list jsonapi.SnapshotList
	for s, err := range c.Guard.Snapshots(ctx, stream) {
		if err != nil {
			return nil, err
		}
		list.Snapshots = append(list.Snapshots, jsonapi.Snapshot{
			Fold: s.Fold, Version: s.Version.String(), Revision: s.Revision, Bytes: s.Bytes, Needed: s.Needed, Partial: s.Partial, Whole: s.Whole,
		})
	}
	return &list, nil
}
