package projection

import (
	"context"
	"errors"
	"fmt"
	"slices"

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
	if remedy == "" || m.At <= f.start.head {
		return nil
	}
	if applied, err := f.mayHaveApplied(ctx, m); err != nil || !applied {
		return err
	}
	return fmt.Errorf("projection %s has stopped at position %d: %w in stream %q; rebuild the projection, or set %s", f.p.Name, m.At, ErrUnhandled, m.Stream, remedy)
}

// mayHaveApplied follows the stream of a removal as the set did, which also shows deleted events.
func (f *feed) mayHaveApplied(ctx context.Context, m *firn.Mark) (bool, error) {
	q := f.p.Query
	q.Stream, q.Category, q.All, q.StreamPrefixes, q.AcceptMissed = m.Stream, "", false, nil, false
	q.From, q.History, q.Began = firn.PositionPoint(1), m.History, f.start.began
	_, isTombstone := m.Life.(firn.Tombstone)
	if isTombstone {
		q.From = firn.PositionPoint(max(1, m.At-1)) // an erasure comes directly before its tombstone
	} else if m.Erased != nil && m.Erased.First > 0 {
		q.From = firn.RevisionPoint(m.Erased.First)
	}
	if m.Erased != nil {
		q.Match = withoutTags(q.Match)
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
			return other.At > f.start.head, nil // nobody can read its events
		case other.Kind == firn.CaughtUp, isTombstone && other.Erased != nil && other.Erased.Subject == "":
			return false, nil
		}
	}
	return true, nil
}

// withoutTags widens a match to the events from which an erasure has taken its tags.
func withoutTags(match firn.Match) (wider firn.Match) {
	if slices.ContainsFunc(match, func(item firn.MatchItem) bool { return len(item.Types) == 0 }) {
		return nil
	}
	for _, item := range match {
		wider = append(wider, firn.MatchItem{Types: item.Types})
	}
	return wider
}
