package projection

import (
	"context"
	"errors"
	"fmt"

	"github.com/firndb/firn"
)

// ErrUnhandled is returned by a runner at an erasure or a delete for which its projection needs a handler.
var ErrUnhandled = errors.New("the tables may hold events that were erased or deleted")

// Removals are kinds of changes that take events from the store.
type Removals uint8

// The values of [Projection].Ignore. Combine them with |.
const (
	Erasures Removals = 1 << iota // and the tombstones of erased streams
	Deletes                       // and other tombstones
)

// checkRemoval returns [ErrUnhandled] if the tables would keep what the change of a mark has removed.
func (f *feed) checkRemoval(ctx context.Context, m *firn.Mark) error {
	var remedy string
	switch m.Life.(type) {
	case firn.Delete, firn.Tombstone:
		if f.p.OnLife == nil && f.p.Ignore&Deletes == 0 {
			remedy = "OnLife, or Ignore: projection.Deletes"
		}
	}
	if m.Kind == firn.ErasureMark && f.p.OnErasure == nil && f.p.Ignore&Erasures == 0 {
		remedy = "OnErasure, or Ignore: projection.Erasures"
	}
	if remedy == "" || m.At <= f.start.position {
		return nil
	}
	if applied, err := f.mayHaveApplied(ctx, m); err != nil || !applied {
		return err
	}
	return fmt.Errorf("projection %s has stopped at position %d: %w in stream %q; rebuild the projection, or set %s", f.p.Name, m.At, ErrUnhandled, m.Stream, remedy)
}

// mayHaveApplied follows the stream of a removal as the set did, which also shows deleted events.
func (f *feed) mayHaveApplied(ctx context.Context, m *firn.Mark) (bool, error) {
	q := f.p.Query.Clone()
	q.Stream, q.Category, q.All, q.StreamPrefixes, q.AcceptMissed = m.Stream, "", false, nil, false
	q.From, q.History, q.Began = firn.PositionPoint(1), m.History, f.start.began(0)
	_, isTombstone := m.Life.(firn.Tombstone)
	if isTombstone {
		q.From = firn.PositionPoint(max(1, m.At-1)) // an erasure comes directly before its tombstone
	} else if m.Erased != nil && m.Erased.First > 0 {
		q.From = firn.RevisionPoint(m.Erased.First)
	}
	for i, item := range q.Match {
		if m.Erased != nil { // it may have taken the tags
			q.Match[i] = firn.MatchItem{Types: item.Types, All: len(item.Types) == 0}
		}
	}
	for message, err := range f.source.Subscribe(ctx, q) {
		e, other := &message.Event, message.Mark
		switch {
		case errors.Is(err, firn.ErrMissed), errors.Is(err, firn.ErrTombstoned), errors.Is(err, firn.ErrProgram):
			return true, nil
		case err != nil:
			return false, err
		case other == nil:
			isRemoved := m.Erased == nil || e.Erased && e.Revision <= m.Erased.Last
			if isRemoved && e.Position < m.At && !early(f.p.Query.From, e) {
				return true, nil
			}
		case other.Life == firn.Life(firn.Tombstone{}):
			return other.At > f.start.position, nil // nobody can read its events
		case other.Kind == firn.CaughtUp, isTombstone && other.Erased != nil && other.Erased.Subject == "":
			return false, nil
		}
	}
	return true, nil
}
