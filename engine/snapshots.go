package engine

import (
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/snapshots"
	"github.com/firndb/firn/internal/planted"
)

// SnapshotInfo describes a stored snapshot.
type SnapshotInfo = snapshots.Info

// Snapshots yields the snapshots of a stream, or for "" of every stream, sorted by
// stream, version and revision.
func (e *Engine) Snapshots(ctx context.Context, stream string, now time.Time) iter.Seq2[SnapshotInfo, error] {
	return func(yield func(SnapshotInfo, error) bool) {
		for from := snapshots.AppendListKey(nil, stream); ; {
			found, err := e.nextSnapshots(ctx, from, now)
			if err != nil {
				yield(SnapshotInfo{}, pebbledb.WrapDamage(err))
			}
			if len(found) == 0 || stream != "" && found[0].Stream != stream {
				return
			}
			for _, s := range found {
				if !yield(s, nil) {
					return
				}
			}
			from = append(snapshots.AppendListKey(from[:0], found[0].Stream), 0)
		}
	}
}

// nextSnapshots returns the snapshots of the first stream whose list is at or after a key.
func (e *Engine) nextSnapshots(ctx context.Context, from []byte, now time.Time) (found []SnapshotInfo, err error) {
	if err := e.enter(); err != nil {
		return nil, err
	}
	defer e.leave()
	if err := e.interrupted(ctx); err != nil {
		return nil, err
	}
	return snapshots.Next(e.store, e.published.Load, from, now)
}

// OutlivingSnapshots are those of a stream that cover events which a scavenge has made gone.
type OutlivingSnapshots = snapshots.Outliving

// OutlivingSnapshots yields them for the wanted streams, sorted by stream.
func (e *Engine) OutlivingSnapshots(ctx context.Context, wanted func(stream string) bool) iter.Seq2[OutlivingSnapshots, error] {
	return func(yield func(OutlivingSnapshots, error) bool) {
		if scavenged, _ := e.Scavenged(); scavenged == 0 {
			return
		}
		for from := snapshots.AppendListKey(nil, ""); from != nil; {
			var found *OutlivingSnapshots
			err := e.interrupted(ctx)
			if err == nil {
				err = e.withNewest(func(l *lookup.Reader) (err error) {
					found, from, err = snapshots.NextOutliving(l, from, wanted)
					return err
				})
			}
			if err != nil {
				yield(OutlivingSnapshots{}, err)
				return
			}
			if found != nil && !yield(*found, nil) {
				return
			}
		}
	}
}

// NextRevisionAt returns the number of events that a stream had got up to a position.
func (e *Engine) NextRevisionAt(stream string, p firn.Position) (firn.Revision, error) {
	var next uint64
	err := e.withNewest(func(l *lookup.Reader) (err error) {
		next, err = l.NextAt(stream, p)
		return err
	})
	return firn.Revision(next), err
}

// snapshot judges a snapshot and stores it.
func (a *applier) snapshot(item *command.Snapshot) (command.Result, error) {
	s := firn.Snapshot{Stream: string(item.Stream), Fold: string(item.Fold), State: item.State}
	if err := s.Check(); err != nil {
		return command.Result{}, err
	}
	if len(item.Actor) > firn.ActorBytesMax {
		return command.Result{}, firn.Errorf(firn.ErrInvalid, "the actor's name has %d bytes; at most %d are allowed", len(item.Actor), firn.ActorBytesMax)
	}
	stream, err := a.state(item.Stream)
	if err != nil {
		return command.Result{}, err
	}
	if err := stream.judgeSnapshot(uint64(item.Revision)); err != nil {
		return command.Result{}, err
	}
	if stream.life != nil && stream.life.Erased > item.ReadAt && !planted.Is(planted.StaleSnapshotKept) {
		return command.Result{}, firn.Errorf(firn.ErrConflict, "no snapshot is kept: events of stream %.64q were erased at position %d, after the state was computed", stream.name, stream.life.Erased)
	}
	return command.Result{Appended: firn.Appended{Position: a.progress.Head}}, a.snapshots.Save(stream.name, item)
}

// judgeSnapshot returns why a snapshot at a revision is refused, or nil.
func (s *streamState) judgeSnapshot(revision uint64) error {
	switch {
	case s.tombstoned():
		return lookup.TombstonedError(s.name, s.life.Tombstoned)
	case s.next == 0:
		return lookup.NotFoundError(s.name)
	case s.isDeleted():
		return lookup.DeletedError(s.name, s.life.DeletedAt)
	}
	first := uint64(0)
	if s.life != nil {
		first = s.life.Deleted
	}
	if revision < first || revision >= s.next {
		actual := firn.At(firn.Revision(s.next - 1))
		e := (&firn.ConflictError{Stream: s.name, Expected: firn.At(firn.Revision(revision)), Actual: actual}).Err()
		e.Message = "no snapshot is kept: " + e.Message
		return e
	}
	return nil
}
