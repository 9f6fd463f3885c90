package engine

import (
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/snapshots"
	"github.com/firndb/firn/engine/internal/streamread"
	"github.com/firndb/firn/engine/record"
)

// Loading is the result of [Engine.Load].
type Loading struct {
	Snapshot *firn.Snapshot                  // nil: there is no usable one
	Records  iter.Seq2[record.Stored, error] // the events after the snapshot; the bytes are valid until the next step
	Version  firn.FoldVersion
	Revision firn.Revision // the stream's last revision, visible or not
	Begun    firn.Revision // the stream's first revision, or the first one after it was last deleted
	First    firn.Revision // the first visible revision; greater than Revision if none is visible
	Position firn.Position
	Head     firn.Position // of the store when it was read
	Erased   firn.Position // [Engine.ErasedAt] then
	Open     bool
	Partial  bool
	Outdated bool  // Snapshot lacks a wanted mark, and is used because it covers hidden events
	Sight    Sight // of the store when it was read

	End StreamEnd // as of Position
}

// Load finds the newest usable snapshot of a version of a fold, and the
// stream's events after it. It skips damaged snapshots. All results belong to
// the same point in time. Snapshots that are stored under an alias of the version count
// as well.
//
// Records has every event up to Revision, also those that are truncated meanwhile, or else ends
// with an error: ErrConflict if one is scavenged or erased before its turn, or ErrTombstoned.
func (e *Engine) Load(ctx context.Context, q firn.LoadQuery, now time.Time, aliases ...firn.FoldVersion) (Loading, error) {
	return e.load(ctx, q, now, snapshots.Wanted{Aliases: aliases})
}

// LoadMarked is like Load, for a fold that computes differently since some cluster version. It
// uses a snapshot that lacks one of the marks only if that covers hidden events.
func (e *Engine) LoadMarked(ctx context.Context, q firn.LoadQuery, now time.Time, marks command.SnapshotMarks, aliases ...firn.FoldVersion) (Loading, error) {
	return e.load(ctx, q, now, snapshots.Wanted{Aliases: aliases, Marks: marks})
}

func (e *Engine) load(ctx context.Context, q firn.LoadQuery, now time.Time, wanted snapshots.Wanted) (Loading, error) {
	var found Loading
	tail := &firn.Query{Stream: q.Stream}
	c, err := e.openCursor(ctx, e.store.State(), tail, failOnChange, func(l *lookup.Reader) (src source, b lookup.Bound, err error) {
		if found, err = findSnapshot(l, &q, now, wanted); err != nil {
			return nil, b, err
		}
		found.Sight = Sight{e, l.State, now}
		first := found.First
		if found.Snapshot != nil {
			first = found.Snapshot.Revision + 1
		}
		tail.From = firn.RevisionPoint(first)
		if first <= found.Revision {
			src = streamread.Forward(l, q.Stream, uint64(first), uint64(found.Revision))
		}
		// A stream that is truncated after each snapshot must not starve its loads.
		return src, lookup.Bound{Position: found.Position, WithHidden: true}, nil
	})
	if err != nil {
		return Loading{}, err
	}
	found.Records = checkedRecords(func(visit visitor) error { return c.each(ctx, visit) })
	return found, nil
}

// CheckSamePast returns an ErrConflict if a later load of the stream may rest on other events than
// this one: some were erased between them, or both are partial and more were removed.
func (found *Loading) CheckSamePast(stream string, later *Loading) error {
	if hidingOf(found.Sight.state) == hidingOf(later.Sight.state) {
		return nil
	}
	before, err := found.Sight.removalsOf(stream)
	if err != nil {
		return err
	}
	after, err := later.Sight.removalsOf(stream)
	if err != nil {
		return err
	}
	mayLackMore := found.Partial && later.Partial && before.below != after.below
	if mayLackMore || before.erased != after.erased {
		return errLost(stream)
	}
	return nil
}

// removals is all that changes the past of a stream.
type removals struct {
	below  uint64 // no earlier revision can be read as of any point
	erased firn.Position
}

func (s Sight) removalsOf(stream string) (r removals, err error) {
	err = s.withReader(func(l *lookup.Reader) error {
		_, life, err := l.Life(stream, s.Head())
		if err != nil {
			return err
		}
		if life != nil {
			r.erased = life.Erased
		}
		r.below, err = l.FirstVisible(stream, lookup.Bound{WithDeleted: true})
		return err
	})
	return r, err
}

// findSnapshot returns the result of a load, without its Records.
func findSnapshot(l *lookup.Reader, q *firn.LoadQuery, now time.Time, wanted snapshots.Wanted) (found Loading, err error) {
	b, err := l.Bound(q.Bound, q.Stream, now)
	if err != nil {
		return found, err
	}
	found.Position, found.Open, found.Head, found.Erased = b.Position, b.Open, l.State.Progress.Head, l.State.ErasedAt
	st, err := l.Status(q.Stream, b)
	if err != nil {
		return found, err
	}
	if err := st.Refusal(q.Stream); err != nil {
		return found, err
	}
	found.Begun, found.First, found.Revision = firn.Revision(st.Begun()), firn.Revision(st.First), firn.Revision(st.Next-1)
	found.Version, found.End = q.Version, endOf(&st)
	newest, err := snapshots.Newest(l, q, &st, wanted)
	if err != nil {
		return found, err
	}
	found.Snapshot, found.Outdated = newest.Snapshot, newest.Outdated
	found.Partial = st.First > st.Begun()
	if found.Snapshot != nil {
		found.Partial = found.Snapshot.Partial
	}
	return found, nil
}
