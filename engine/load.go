package engine

import (
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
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
}

// Load finds the newest usable snapshot of a version of a fold, and the
// stream's events after it. It skips damaged snapshots. All results belong to
// the same point in time. Snapshots that are stored under an alias of the version count
// as well.
func (e *Engine) Load(ctx context.Context, q firn.LoadQuery, now time.Time, aliases ...firn.FoldVersion) (Loading, error) {
	s := e.published.Load()
	found, src, err := e.load(s, &q, now, aliases)
	if err != nil {
		return Loading{}, pebbledb.WrapDamage(err)
	}
	found.Records = func(yield func(record.Stored, error) bool) {
		for located, err := range e.drain(ctx, s, src, &firn.Query{}, nil) {
			stored, err := checkedRecord(located, err)
			if !yield(stored, err) || err != nil {
				return
			}
		}
	}
	return found, nil
}

func (e *Engine) load(s *lookup.State, q *firn.LoadQuery, now time.Time, aliases []firn.FoldVersion) (found Loading, src source, err error) {
	if err := e.enter(); err != nil {
		return found, nil, err
	}
	defer e.leave()
	l := lookup.Reader{DB: e.store, State: s}
	defer l.Close()
	b, err := l.Bound(q.Bound, q.Stream, now)
	if err != nil {
		return found, nil, err
	}
	found.Position, found.Open, found.Head, found.Erased = b.Position, b.Open, s.Progress.Head, s.ErasedAt
	st, err := l.Status(q.Stream, b)
	if err == nil {
		err = st.Refusal(q.Stream)
	}
	if err != nil {
		return found, nil, err
	}
	found.Begun, found.First, found.Revision = firn.Revision(st.Begun()), firn.Revision(st.First), firn.Revision(st.Next-1)
	found.Version = q.Version
	first := st.First
	if found.Snapshot, err = snapshots.Newest(&l, q, &st, aliases); err != nil {
		return found, nil, err
	}
	if found.Snapshot != nil {
		first = uint64(found.Snapshot.Revision) + 1
		found.Partial = found.Snapshot.Partial
	} else {
		found.Partial = first > st.Begun()
	}
	if first < st.Next {
		src = streamread.Forward(&l, q.Stream, first, st.Next-1)
	}
	return found, src, nil
}
