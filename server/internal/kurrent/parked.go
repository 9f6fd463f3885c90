package kurrent

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// The stream $persistentsubscription-STREAM::GROUP-parked is a view of the events that
// the subscription's group has parked.
const parkedPrefix, parkedSuffix = "$persistentsubscription-", "-parked"

// Events are not parked in the order of their positions, so a subscriber could not resume.
var errParkedFollowed = unsupported("a stream of parked events cannot be subscribed to; read it, or watch the number of parked events in the subscription's info")

func isParked(name string) bool {
	return strings.HasPrefix(name, parkedPrefix) && strings.HasSuffix(name, parkedSuffix) && strings.Contains(name, "::")
}

// parkedOwner returns the subscription that a parked stream belongs to. The name cannot
// be split, because both of its parts may contain "::".
func (d *Door) parkedOwner(ctx context.Context, name string) (definition, error) {
	groups, err := d.guard.Groups(ctx)
	if err != nil {
		return definition{}, err
	}
	for i := range groups {
		if def, ok := definitionOf(&groups[i]); ok && name == parkedPrefix+def.Stream+"::"+def.Group+parkedSuffix {
			return def, nil
		}
	}
	return definition{}, firn.Errorf(firn.ErrNotFound, "the stream %.200q belongs to no persistent subscription that the caller may see", name)
}

func (r *reader) readParked(ctx context.Context) error {
	def, err := r.door.parkedOwner(ctx, r.name)
	if err != nil {
		return err
	}
	r.consumes = true
	var newest []firn.ParkedEvent // of a read backwards
	count, empty := *r.options.Count, true
	for parked, err := range r.door.guard.Parked(ctx, def.groupName()) {
		if err != nil {
			return err
		}
		empty = false
		switch revision := r.positions.Shown(parked.Position); {
		case count == 0:
			return nil
		case r.backwards() && revision <= r.from:
			if newest = append(newest, parked); uint64(len(newest)) > count {
				newest = newest[1:]
			}
		case !r.backwards() && revision >= r.from:
			if err := r.sendParked(ctx, &def, &parked); err != nil {
				return err
			}
			count--
		}
	}
	if empty {
		return firn.ErrNotFound
	}
	for _, parked := range slices.Backward(newest) {
		if err := r.sendParked(ctx, &def, &parked); err != nil {
			return err
		}
	}
	return nil
}

func (r *reader) sendParked(ctx context.Context, def *definition, parked *firn.ParkedEvent) error {
	shown := r.positions.Shown(parked.Position)
	number := uint64(parked.Revision)
	if firn.IsSystem(def.Stream) && def.Stream != allName {
		number = shown
	}
	var metadata jsonline.Object
	metadata.String("added", parked.Time.UTC().Format(time.RFC3339Nano))
	metadata.String("reason", parked.Reason)
	metadata.Uint("subscriptionEventNumber", number)
	link := &firn.Event{
		Stream: r.name, Revision: firn.Revision(shown), Position: parked.Position, Time: parked.Time,
		ID: firn.DeriveID(parked.ID, int(parked.Position)), Type: firn.TypeLink, ContentType: kurrentdb.Binary,
		Data: kurrentdb.Link(parked.Stream, parked.Revision), Metadata: metadata.Bytes(),
	}
	target, err := r.resolve(ctx, link.Data)
	if target != nil && target.Type == firn.TypeLink { // clients resolve only one link
		link.Data = target.Data
		target, err = r.resolve(ctx, link.Data)
	}
	switch {
	case err != nil:
		return err
	case r.resolveLinks:
		return r.call.SendMsg(r.encode(target, link, noRetryCount))
	}
	return r.call.SendMsg(r.encode(link, nil, noRetryCount))
}

// dropParked answers the delete of a parked stream, which is how KurrentDB's users give
// up all parked events.
func (d *Door) dropParked(ctx context.Context, name string, expect firn.Expectation) (*pb.DeleteResp, error) {
	if expect != firn.Any {
		return nil, unsupported("a stream of parked events can be deleted only with the expected revision any; discard individual events with firn group drop")
	}
	def, err := d.parkedOwner(ctx, name)
	if err != nil {
		return nil, err
	}
	if _, err := d.guard.Drop(ctx, def.groupName(), firn.ParkedSelection{All: true}); err != nil {
		return nil, err
	}
	head, _, err := d.guard.Head(ctx, local)
	if err != nil {
		return nil, err
	}
	positions, err := d.positions(ctx)
	return &pb.DeleteResp{Position: allPosition(positions.Shown(head))}, err
}
