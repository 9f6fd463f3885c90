package snapshot

import (
	"context"
	"errors"
	"iter"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// Computed is a state and the events that it was computed from.
type Computed struct {
	State    []byte        // compact JSON
	Empty    bool          // there was neither a snapshot nor an event; the state is the fold's initial one
	Revision firn.Revision // of the last event that is in the state
	Events   int           // number of events that were applied after the snapshot
	Partial  bool          // as in [firn.Loaded]; Compute cannot know it, and leaves it to its caller

	LostDigits bool // as in [firn.Snapshot]

	// Of the last event; zero if no event was applied, because a snapshot does not
	// have them.
	Position firn.Position
	Time     time.Time
}

// Compute applies events in order to a snapshot, or for nil to the fold's
// initial state.
//
// Errors: the first error of events; an ErrProgram that says at which event the
// fold failed, and why; an ErrDamaged if the snapshot cannot be read, in which
// case the caller should compute without it; an ErrConflict if a revision is
// missing after the snapshot or between two events.
func Compute(ctx context.Context, f Fold, from *firn.Snapshot, events iter.Seq2[firn.Event, error]) (Computed, error) {
	return compute(ctx, f, from, events, nil)
}

// Initial returns a fold's state before the first event.
func Initial(ctx context.Context, f Fold) (Computed, error) {
	return Compute(ctx, f, nil, func(func(firn.Event, error) bool) {})
}

// Continue returns the state after further events. Unlike for [Compute], revisions may be missing or
// out of order.
func (c Computed) Continue(ctx context.Context, f Fold, events iter.Seq2[firn.Event, error]) (Computed, error) {
	s, err := f.Start(c.State)
	if err != nil {
		return c, err
	}
	for e, err := range events {
		if err != nil {
			return c, err
		}
		if e.Fault != nil {
			return c, e.Fault
		}
		if err := s.Apply(ctx, &e); err != nil {
			return c, err
		}
		c.Empty, c.Revision, c.Position, c.Time = false, e.Revision, e.Position, e.Time
		c.Events++
	}
	c.State, err = s.JSON()
	return c, err
}

// compute is like Compute, but calls after, unless it is nil, with the state
// after each event.
func compute(ctx context.Context, f Fold, from *firn.Snapshot, events iter.Seq2[firn.Event, error], after func(*firn.Event, State) error) (Computed, error) {
	c := Computed{Empty: from == nil}
	var start []byte
	if from != nil {
		c.Revision, c.LostDigits = from.Revision, from.LostDigits
		if start = from.State; start == nil {
			start = []byte{} // an empty state in a snapshot is damage; nil would mean the initial state
		}
	}
	s, err := f.Start(start)
	if err != nil {
		return c, err
	}
	hasRevision := from != nil && (from.Stream != "" || from.Revision > 0) // else it is only a state
	for e, err := range events {
		if err != nil {
			return c, err
		}
		if hasRevision && e.Revision > c.Revision+1 {
			return c, GapError(e.Stream, c.Revision+1, e.Revision-1)
		}
		if e.Fault != nil {
			return c, e.Fault // the fold expects today's shape
		}
		if err := s.Apply(ctx, &e); err != nil {
			return c, err
		}
		c.Empty, c.Revision, c.Position, c.Time = false, e.Revision, e.Position, e.Time
		c.Events++
		hasRevision = true
		if after != nil {
			if err := after(&e, s); err != nil {
				return c, err
			}
		}
	}
	c.LostDigits = c.LostDigits || Rounded(s)
	c.State, err = s.JSON()
	return c, err
}

// GapError returns the error of a fold whose events lack the revisions from first to last.
func GapError(stream string, first, last firn.Revision) error {
	err := firn.Errorf(firn.ErrConflict, "cannot compute the state, because revisions %d to %d are missing; if the stream was truncated during the read, try again", first, last)
	err.Stream = stream
	return err
}

// IsFoldFailure reports whether an error of [Compute] says that the fold
// failed, and the position of the event.
func IsFoldFailure(err error) (firn.Position, bool) {
	var e *firn.Error
	if errors.As(err, &e) && e.Kind == firn.ErrProgram && len(e.Positions) == 1 {
		return e.Positions[0], true
	}
	return 0, false
}

// Reason returns the message of an error of [Compute] without the name of the
// fold and the event.
func Reason(f Fold, e *firn.Event, err error) string {
	return strings.TrimPrefix(err.Error(), where(f.Name(), e))
}
