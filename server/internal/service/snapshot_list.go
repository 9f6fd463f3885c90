package service

import (
	"context"
	"fmt"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/wire"
)

// Snapshots yields the snapshots of a stream, or for "" of every stream that the caller
// may read.
func (g Guard) Snapshots(ctx context.Context, stream string) iter.Seq2[wire.SnapshotInfo, error] {
	r, err := g.s.consistent(ctx, firn.Consistency{})
	if err == nil && stream != "" {
		err = firn.CheckStreamName(stream)
	}
	if err != nil {
		return failed[wire.SnapshotInfo](err)
	}
	who, err := g.require(ctx, firn.RightRead, "list the snapshots of a stream", stream)
	if err != nil {
		return failed[wire.SnapshotInfo](err)
	}
	return func(yield func(wire.SnapshotInfo, error) bool) {
		for s, err := range whileAllowed(g, who, r.Engine.Snapshots(ctx, stream, g.s.options.Now())) {
			if (err != nil || who.Covers(firn.RightRead, s.Stream)) && !yield(wire.SnapshotInfo(s), err) {
				return
			}
		}
	}
}

// RemoveSnapshots removes snapshots of a stream, and returns how many.
func (g Guard) RemoveSnapshots(ctx context.Context, which wire.RemoveSnapshots) (removed uint64, err error) {
	if err := firn.CheckStreamName(which.Stream); err != nil {
		return 0, err
	}
	who, err := g.require(ctx, firn.RightDelete, "remove snapshots of the stream", which.Stream)
	if err != nil {
		return 0, err
	}
	r, err := g.s.consistent(ctx, firn.Consistency{})
	if err != nil {
		return 0, err
	}
	defer func() {
		err = g.auditAction(who, fmt.Sprintf("remove %d snapshots of the stream %s", removed, which.Stream), err)
	}()
	g.s.forgetStates(r, which.Stream)
	defer g.s.forgetStates(r, which.Stream) // also those that were loaded meanwhile
	var last *command.RemoveSnapshots
	for s, err := range r.Engine.Snapshots(ctx, which.Stream, g.s.options.Now()) {
		if err != nil {
			return removed, err
		}
		if s.Needed && !which.Force || which.Fold != "" && which.Fold != s.Fold {
			continue
		}
		if last == nil || last.Version != s.Version { // the needed ones come first
			last = &command.RemoveSnapshots{Actor: []byte(who.Name), Stream: []byte(s.Stream), Version: s.Version, From: s.Revision}
			if _, err := g.s.propose(ctx, command.AppendItem(nil, last)); err != nil {
				return removed, err
			}
		}
		removed++
	}
	return removed, nil
}

// forgetStates keeps a state that comes from a removed snapshot from being saved again.
func (s *Service) forgetStates(r *Replica, stream string) {
	r.checker.Forget(stream)
	if offers := s.offersFor(r.Engine); offers != nil {
		offers.drop(func(offered string) bool { return offered == stream })
	}
}
