package rest

import (
	"cmp"
	"context"
	"slices"

	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/usage"
)

// Get the users who have caused the most load on a node in the last 5 minutes. This works without a leader.
//
// Requires the `metrics` permission. The users' names also require `operate`.
//
//   - node: The id of the node whose load to return. The default is the node that receives the request
func getUsage(ctx context.Context, c *Call) (*jsonapi.Usage, error) {
	report, err := c.Guard.Usage(ctx)
	if err != nil {
		return nil, err
	}
	users := []jsonapi.UserLoad{}
	for i, slot := range report.Slots {
		if !slot.Since.IsZero() {
			users = append(users, jsonapi.UserLoad{Slot: i + 1, User: slot.User, Since: slot.Since.UTC(), Load: jsonapi.Load(slot.Recent)})
		}
	}
	slices.SortStableFunc(users, func(a, b jsonapi.UserLoad) int {
		return cmp.Compare(usage.Counts(b.Load).Weight(), usage.Counts(a.Load).Weight())
	})
	return &jsonapi.Usage{Node: c.Guard.Identity().Node, SpanSeconds: usage.Span.Seconds(), Users: users, Others: jsonapi.Load(report.Others.Recent)}, nil
}
