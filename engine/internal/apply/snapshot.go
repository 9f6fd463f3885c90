package apply

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/internal/testing/planted"
)

// snapshot evaluates a snapshot and stores it.
func (a *Applier) snapshot(item *command.Snapshot) (command.Result, error) {
	s := firn.Snapshot{Stream: string(item.Stream), Fold: string(item.Fold), State: item.State}
	if err := s.Check(); err != nil {
		return command.Result{}, err
	}
	if err := checkActor(item.Actor); err != nil {
		return command.Result{}, err
	}
	stream, err := a.state(item.Stream)
	if err != nil {
		return command.Result{}, err
	}
	if err := stream.evaluateSnapshot(uint64(item.Revision)); err != nil {
		return command.Result{}, err
	}
	if stream.life != nil && stream.life.Erased > item.ReadAt && !planted.Is(planted.StaleSnapshotKept) {
		return command.Result{}, firn.Errorf(firn.ErrConflict, "the snapshot was not saved: events of stream %.64q were erased at position %d, after the state was computed", stream.name, stream.life.Erased)
	}
	age, count, err := a.limits(stream)
	if err != nil {
		return command.Result{}, err
	}
	isTruncated := stream.life != nil && stream.life.Truncated > stream.life.Deleted
	hides := isTruncated || age > 0 || count > 0
	return command.Result{Appended: firn.Appended{Position: a.progress.Head}}, a.snapshots.Save(stream.name, item, a.version, hides)
}

// evaluateSnapshot returns why a snapshot at a revision is refused, or nil.
func (s *streamState) evaluateSnapshot(revision uint64) error {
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
		e.Message = "the snapshot was not saved: " + e.Message
		return e
	}
	return nil
}
