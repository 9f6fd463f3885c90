package rest

import (
	"context"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dependents"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/upcaster"
)

// upcasterChange describes a change that is not made yet.
func (c *Call) upcasterChange(ctx context.Context, name string, source []byte) (*dependents.UpcasterChange, error) {
	inForce, err := c.Guard.Definitions(ctx, firn.UpcasterDefinition, firn.Point{}, firn.Consistency{})
	if err != nil {
		return nil, err
	}
	change := &dependents.UpcasterChange{InForce: inForce, Next: []firn.Definition{{Name: name, Source: source}}}
	status, err := c.Guard.Status(ctx)
	for _, n := range status.Nodes {
		if !n.Up {
			change.NodesDown = append(change.NodesDown, n.ID)
		}
	}
	return change, err
}

// affectedBy returns what depends on a change; nil if nothing does. The change may be made
// already, so an error becomes a note, and the search leaves time to answer.
func (c *Call) affectedBy(ctx context.Context, change *dependents.UpcasterChange) *jsonapi.Affected {
	if end, limited := ctx.Deadline(); limited {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(end)/2)
		defer cancel()
	}
	d, err := change.Dependents(ctx, c.Guard)
	notes := d.Notes()
	if err != nil {
		notes = append(notes, fmt.Sprintf("could not find all schedules and groups that this affects: %v", err))
	}
	if notes == nil {
		return nil
	}
	return &jsonapi.Affected{
		TagKeys: d.TagKeys, Types: d.Types, Groups: d.Groups, NodesDown: d.NodesDown, Notes: notes,
		Schedules: d.Schedules.Keys, ScheduleCount: d.Schedules.Count, SchedulesUnchecked: d.Schedules.Unchecked,
		Untagged: mapped(d.Untagged, func(f *upcaster.UntaggedForm) jsonapi.UntaggedForm { return jsonapi.UntaggedForm(*f) }),
	}
}
