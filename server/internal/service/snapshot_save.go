package service

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/snapshot"
)

// A state that a node computes must follow from the events alone. The engine finds
// snapshots by version, and any version can belong to a fold that is declared later. So
// what a client computed is stored under a hash of its version, which no fold can have.

func clientVersion(v firn.FoldVersion) firn.FoldVersion {
	sum := sha256.Sum256(append([]byte("computed by a client\x00"), v[:]...))
	return firn.FoldVersion(sum[:len(v)])
}

// clientFoldPrefix is put before the name of a client's fold if the cluster has one of
// that name. The engine keeps two versions of a name, and a client's must not push out
// the cluster's, which may stand for truncated events.
const clientFoldPrefix = "client."

func (sh *shapes) hasFold(name string) bool {
	_, declared := sh.folds[name]
	return declared || name == firn.MergeFold
}

// foldWithVersion returns the cluster's fold that has a version for a stream, or nil.
func (sh *shapes) foldWithVersion(stream string, v firn.FoldVersion) *snapshot.Declared {
	for _, f := range append(sh.foldsFor(firn.Category(stream)), snapshot.Merge) {
		if sh.version(f.Version(nil), stream) == v {
			return f
		}
	}
	return nil
}

// SaveSnapshot is [firn.Snapshots].SaveSnapshot, for an actor. For a fold of the cluster
// it ignores the given state, and computes it.
func (s *Service) SaveSnapshot(ctx context.Context, actor string, given firn.Snapshot) error {
	if err := given.Check(); err != nil {
		return err
	}
	r, err := s.current()
	if err != nil {
		return err
	}
	sh := s.shapes.of(r.Engine)
	if planted.Is(planted.SnapshotBelieved) {
		return s.storeSnapshot(ctx, actor, madeSnapshot{given, command.MarkExact | command.MarkCheckedRules | command.MarkCheckedSteps})
	}
	if f := sh.foldWithVersion(given.Stream, given.Version); f != nil {
		if _, _, err := r.Log.Leadership(); err != nil {
			return err
		}
		computed, err := s.computeSnapshot(ctx, given.Stream, f.Name(), given.Revision)
		if err != nil || computed == nil {
			return err
		}
		return s.storeSnapshot(ctx, actor, *computed)
	}
	given.Version = clientVersion(given.Version)
	if sh.hasFold(given.Fold) {
		given.Fold = fmt.Sprintf("%.*s", firn.FoldNameBytesMax, clientFoldPrefix+given.Fold)
	}
	return s.storeSnapshot(ctx, actor, madeSnapshot{given, sh.marksForClient(r, &given)})
}

// computeSnapshot returns a fold's state at a revision; nil if that event is hidden.
func (s *Service) computeSnapshot(ctx context.Context, stream, fold string, at firn.Revision) (made *madeSnapshot, err error) {
	err = s.look(ctx, &firn.StateQuery{Stream: stream, Fold: fold}, func(ctx context.Context, l *look) error {
		now, err := l.engine.Load(ctx, firn.LoadQuery{Stream: stream}, s.options.Now())
		if err != nil {
			return err
		}
		if at < now.Begun || at > now.Revision {
			return (&firn.ConflictError{Stream: stream, Expected: firn.At(at), Actual: firn.At(now.Revision)}).Err()
		}
		found, c, err := l.load(ctx, firn.RevisionPoint(at))
		if err != nil || c.Empty {
			return err
		}
		// Not found.Version, which is another one if a damaged snapshot was skipped.
		own := l.fold.Version(nil)
		made = &madeSnapshot{marks: l.shapes.marks(l.fold, stream), Snapshot: firn.Snapshot{
			Stream: stream, Fold: fold, Version: l.shapes.version(own, stream), Revision: c.Revision, State: c.State,
			Partial: found.Partial, LostDigits: c.LostDigits, ReadAt: found.Head,
		}}
		return nil
	})
	return made, err
}

// storeSnapshots saves the node's own snapshots at the same time, so that they share a sync. It
// ignores those that the store refuses.
func (s *Service) storeSnapshots(ctx context.Context, batch []madeSnapshot) error {
	var saving errgroup.Group
	for _, made := range batch {
		saving.Go(func() error {
			err := s.storeSnapshot(ctx, "", made)
			if e, ok := errors.AsType[*firn.Error](err); ok && e.Retry() == firn.RetryNo {
				return nil
			}
			return err
		})
	}
	return saving.Wait()
}

// storeSnapshot replicates a snapshot as it is.
func (s *Service) storeSnapshot(ctx context.Context, actor string, kept madeSnapshot) error {
	if err := kept.Check(); err != nil {
		return err
	}
	// A state that was computed before its stream was tombstoned or erased would only be
	// refused once it is in the Raft log, where a purge may have been already.
	r, err := s.current()
	if err == nil {
		err = r.Engine.Tombstoned(kept.Stream)
	}
	if err != nil {
		return err
	}
	if erased, err := r.Engine.ErasedIn(kept.Stream); err != nil || erased > kept.ReadAt {
		return err // without an error it is left out, as any snapshot may be
	}
	_, err = s.propose(ctx, command.AppendItem(nil, &command.Snapshot{
		Actor: []byte(actor), Stream: []byte(kept.Stream), Fold: []byte(kept.Fold), Version: kept.Version,
		Revision: kept.Revision, Partial: kept.Partial, State: kept.State, ReadAt: kept.ReadAt,
		Exact: kept.marks.Has(command.MarkExact), Checked: kept.marks &^ command.MarkExact, Rounded: kept.LostDigits,
	}))
	return err
}
