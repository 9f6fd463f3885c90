package service

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/snapshot"
)

// Decimal rules have changed their results with command.VersionExactRules, and rules that are not lenient
// fail for more events. So older snapshots may have other states. See docs/internals/decisions/jq.md.

// marksOf returns those that a fold gives its snapshots, apart from its upcasters.
func marksOf(f *snapshot.Declared) (marks command.SnapshotMarks) {
	if f.Exact() {
		marks |= command.MarkExact
	}
	if f.MayRefuse() {
		marks |= command.MarkCheckedRules
	}
	return marks
}

// marks returns those of the snapshots that one of the cluster's folds makes today.
func (sh *shapes) marks(f *snapshot.Declared, stream string) command.SnapshotMarks {
	marks := sh.foldMarks[f] | sh.clientMarks(stream)
	if sh.upcasters.For(firn.Category(stream)).MayRefuse() {
		marks |= command.MarkCheckedSteps
	}
	return marks
}

// clientMarks is the same for a client's fold, whose failures are its own.
func (sh *shapes) clientMarks(stream string) command.SnapshotMarks {
	if sh.upcasters.For(firn.Category(stream)).Exact() {
		return command.MarkExact
	}
	return 0
}

var mergeVersion = snapshot.Merge.Version(nil)

// wantedMarks returns those that a load asks of a snapshot, given a fold's own version.
func (sh *shapes) wantedMarks(own firn.FoldVersion, stream string) command.SnapshotMarks {
	if own == mergeVersion {
		return sh.marks(snapshot.Merge, stream)
	}
	marks := sh.clientMarks(stream)
	for _, f := range sh.byCategory[firn.Category(stream)] {
		if sh.versions[f] == own {
			marks |= sh.marks(f, stream)
		}
	}
	return marks
}

// marksForClient has MarkExact if a client has computed a snapshot from events that were upcast exactly.
// It may have held the state since before the cluster version was raised. The store does not record when
// that was, so a state from before this replica served, or without ReadAt, counts as older. That costs only
// a slower load.
func (sh *shapes) marksForClient(r *Replica, s *firn.Snapshot) command.SnapshotMarks {
	if s.ReadAt > r.firstHead {
		return sh.clientMarks(s.Stream)
	}
	return 0
}

// madeSnapshot is a snapshot on its way into the log.
type madeSnapshot struct {
	firn.Snapshot
	marks command.SnapshotMarks // see shapes.marks
}

// renewSnapshots precedes a change of a stream. The snapshots that a truncation or a limit makes needed are
// kept as they are. So those that lack a mark are computed again, while that is possible.
func (s *Service) renewSnapshots(ctx context.Context, actor, stream string, change firn.Life) error {
	cut, truncates := change.(firn.Truncate)
	_, limits := change.(firn.Limits)
	r, err := s.current()
	if !truncates && !limits || err != nil {
		return err
	}
	if _, _, err := r.Log.Leadership(); err != nil {
		return nil // the change is refused, with the leader's address
	}
	sh := s.shapes.of(r.Engine)
	if !slices.ContainsFunc(append(sh.foldsFor(firn.Category(stream)), snapshot.Merge), func(f *snapshot.Declared) bool { return sh.marks(f, stream) != 0 }) {
		return nil
	}
	// Of each fold, the first one that the truncation leaves. A limit moves on, so it takes the newest.
	chosen := map[firn.FoldVersion]engine.SnapshotInfo{}
	for info, err := range r.Engine.Snapshots(ctx, stream, s.options.Now()) {
		if err != nil {
			return err
		}
		if _, seen := chosen[info.Version]; limits || !seen && info.Revision+1 >= cut.Before {
			chosen[info.Version] = info
		}
	}
	for _, info := range chosen {
		f := sh.foldWithVersion(stream, info.Version)
		if f == nil || info.Needed || sh.marks(f, stream) == 0 {
			continue
		}
		// If the fold fails, or takes too long, the old snapshot is all that will be left of the events.
		if err := s.renewSnapshot(ctx, r.Engine, sh, f, actor, &info); err != nil {
			s.options.Logger.Warn("could not recompute a snapshot from an earlier release before hiding its events; keeping the old snapshot", "repair", "snapshot",
				"stream", stream, "fold", f.Name(), "revision", info.Revision, "error", err)
		}
	}
	return ctx.Err()
}

func (s *Service) renewSnapshot(ctx context.Context, e *engine.Engine, sh *shapes, f *snapshot.Declared, actor string, old *engine.SnapshotInfo) error {
	found, err := sh.load(ctx, e, s.options.Now(), firn.LoadQuery{Stream: old.Stream, Version: f.Version(nil), Bound: firn.RevisionPoint(old.Revision)})
	if err != nil || found.Snapshot != nil && found.Snapshot.Revision == old.Revision {
		return err
	}
	made, err := s.computeSnapshot(ctx, old.Stream, f.Name(), old.Revision)
	if err != nil || made == nil {
		return err
	}
	return s.storeSnapshot(ctx, actor, *made)
}
