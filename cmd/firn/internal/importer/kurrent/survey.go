package kurrent

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/kurrentdb/pb"
)

// settingsStream has the default ACLs, if they were changed. Only an admin may read it.
const settingsStream = "$settings"

// survey reads the metadata of all streams before anything is copied.
func (r *run) survey(ctx context.Context) error {
	settings, err := r.source.first(ctx, streamFrom(settingsStream, 0))
	isAbsent := errors.Is(err, firn.ErrTombstoned) || errors.Is(err, errRequestRefused) // Firn's own port refuses the name
	if err != nil && !isAbsent {
		return err
	}
	r.notef("reading the metadata of the streams at %s", r.source)
	filtered := allFrom(position{})
	filtered.Filter = &pb.FilterOptions{
		StreamIdentifier: &pb.FilterOptions_Expression{Prefix: []string{firn.LifeStream("")}},
		Max:              new(uint32(4096)), CheckpointIntervalMultiplier: 1,
	}
	if err = r.readMetadata(ctx, filtered); errors.Is(err, errRequestRefused) { // old servers filter only subscriptions
		err = r.readMetadata(ctx, allFrom(position{}))
	}
	if err != nil {
		return err
	}
	var restricted []string
	if settings != nil {
		restricted = append(restricted, settingsStream)
	}
	for stream, m := range r.metadata {
		if m.hasACL {
			restricted = append(restricted, stream)
		}
	}
	return r.checkACLs(restricted...)
}

func (r *run) readMetadata(ctx context.Context, o *pb.ReadReq_Options) error {
	for e, err := range r.source.events(ctx, o) {
		if err != nil {
			return err
		}
		if stream, ok := strings.CutPrefix(e.stream, firn.LifeStream("")); ok && !firn.IsSystem(stream) {
			r.metadataOf(stream).setNewest(e)
		}
	}
	return nil
}

// checkACLs lists the streams that have an ACL, and stops the import if there are any.
func (r *run) checkACLs(streams ...string) error {
	if len(streams) == 0 || r.IgnoreACL {
		return nil
	}
	slices.Sort(streams)
	for _, stream := range streams {
		r.Note(fmt.Sprintf("%q has an ACL", stream))
	}
	return fmt.Errorf("%s with an ACL, which Firn does not enforce; give Firn's users the same rights (firn user), then add --ignore-acl", count(len(streams), "stream"))
}

// checkForeign finds the streams that the store had before. None may be at the source too.
func (r *run) checkForeign(ctx context.Context) error {
	r.foreign = map[string]bool{}
	if r.progress.Began == 0 {
		return nil
	}
	for info, err := range r.db.Streams(ctx, firn.StreamQuery{Bound: firn.PositionPoint(r.progress.Began)}) {
		if err != nil {
			return err
		}
		if r.foreign[info.Name] = true; r.resumed {
			continue
		}
		if e, err := r.source.first(ctx, streamFrom(info.Name, 0)); e != nil || errors.Is(err, firn.ErrTombstoned) {
			return errOnBothSides(info.Name)
		} else if err != nil {
			return err
		}
	}
	return nil
}

func errOnBothSides(stream string) error {
	return firn.Errorf(firn.ErrConflict, "the stream %.80q was written in Firn too, so its events cannot keep their revisions; import into a store without it", stream)
}
