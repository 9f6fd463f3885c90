package kurrent

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// settingsStream has the default ACLs, if they were changed. Only an admin may read it.
const settingsStream = "$settings"

// rightsStreams restrict access to other streams. $policies alone does so if the server's
// configuration chooses policies.
var rightsStreams = []string{settingsStream, "$authorization-policy-settings", "$policies"}

// survey reads the metadata of all streams before anything is copied.
func (r *run) survey(ctx context.Context) error {
	restricted, err := r.changedRights(ctx)
	if err != nil {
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
	r.progress.SourceRules = true
	for stream, m := range r.metadata {
		if m.hasACL {
			restricted = append(restricted, stream)
		}
	}
	return r.checkACLs(restricted...)
}

// changedRights returns those of rightsStreams that have an event.
func (r *run) changedRights(ctx context.Context) (streams []string, _ error) {
	for _, stream := range rightsStreams {
		at, err := r.source.look(ctx, stream, 0)
		if err != nil && !errors.Is(err, errRequestRefused) { // Firn's own port refuses these names
			return nil, err
		}
		if at.first != nil {
			streams = append(streams, stream)
		}
	}
	return streams, nil
}

func (r *run) readMetadata(ctx context.Context, o *pb.ReadReq_Options) error {
	clear(r.metadata)
	for e, err := range r.source.events(ctx, o) {
		if err != nil {
			return err
		}
		if stream, ok := strings.CutPrefix(e.stream, firn.LifeStream("")); ok && !firn.IsSystem(stream) {
			if err := r.surveyEvent(ctx, stream, e); err != nil {
				return err
			}
		}
	}
	return nil
}

// surveyEvent takes an event of $$name. It fails if an earlier release has copied the event
// with another meaning, since a truncation cannot be taken back.
func (r *run) surveyEvent(ctx context.Context, stream string, e *event) (err error) {
	m := r.metadataOf(stream)
	inOrder := e.revision >= m.sourceNext
	var d document
	if inOrder {
		if d, err = r.understand(ctx, stream, e); err != nil {
			return err
		}
	}
	if !r.progress.hasRead(e) {
		return nil
	}
	m.next = m.sourceNext
	if r.progress.SourceRules || r.isLeftOut(stream) {
		return nil
	}
	copied, err := kurrentdb.ParseMetadata(e.Data)
	if err != nil {
		copied = kurrentdb.Metadata{}
	}
	if !inOrder || !d.hidesLike(copied) {
		return firn.Errorf(firn.ErrConflict, "an earlier release of Firn copied the metadata %.100q with a different meaning than in KurrentDB; import into an empty store", e)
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
		what := "an ACL"
		if firn.IsSystem(stream) && stream != settingsStream {
			what = "access policies"
		}
		r.Note(fmt.Sprintf("%q has %s", stream, what))
	}
	return fmt.Errorf("%s with an ACL or policies, which Firn does not enforce; grant Firn's users the same permissions (firn user), then add --ignore-acl", count(len(streams), "stream"))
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
