package history

import (
	"context"
	"errors"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// Store has the methods of [firn.Store] and [firn.Snapshots] that [Of] needs.
type Store interface {
	Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error]
	Stream(ctx context.Context, name string, at firn.Point) (firn.StreamInfo, error)
	Load(ctx context.Context, q firn.LoadQuery) (firn.Loaded, error)
}

// Of returns the past of a stream as of a point (zero: now), for a fold and the
// version that the fold has with the store's upcasters. The point is resolved
// to a position once; it is in the returned description. For a deleted or
// tombstoned stream, the error is that of reading it.
func Of(ctx context.Context, store Store, fold snapshot.Fold, version firn.FoldVersion, stream string, at firn.Point) (*Past, firn.StreamInfo, error) {
	info, err := store.Stream(ctx, stream, at)
	if err != nil {
		return nil, info, err
	}
	p := &Past{Fold: fold, End: uint64(info.Revision) + 1}
	if p.Begin = p.End; info.Events > 0 {
		p.Begin = uint64(info.FirstRevision)
	}
	s := &source{store: store, fold: fold, version: version, stream: stream, end: p.End, at: firn.PositionPoint(info.Position)}
	p.Source = s
	if 0 < p.Begin && p.Begin < p.End {
		err = s.findBegun(ctx)
	}
	return p, info, err
}

type source struct {
	store   Store
	fold    snapshot.Fold
	version firn.FoldVersion
	stream  string
	begun   uint64 // the first revision since the stream was last deleted, if that is visible
	end     uint64
	at      firn.Point // the point that end belongs to
}

// findBegun tells a stream that began again from one that lacks its beginning.
func (s *source) findBegun(ctx context.Context) error {
	loaded, err := s.store.Load(ctx, firn.LoadQuery{Stream: s.stream, Fold: s.fold.Name(), Bound: s.at}) // no snapshot has the version zero
	if err != nil {
		return err
	}
	for e, err := range loaded.Events {
		if !loaded.Partial {
			s.begun = uint64(e.Revision)
		}
		return err
	}
	return nil
}

// point returns the point that belongs to an end.
func (s *source) point(end uint64) firn.Point {
	if end >= s.end {
		return s.at
	}
	return firn.RevisionPoint(firn.Revision(end - 1))
}

func (s *source) State(ctx context.Context, end uint64) (snapshot.Computed, error) {
	if end <= s.begun {
		return snapshot.Initial(ctx, s.fold)
	}
	q := firn.LoadQuery{Stream: s.stream, Fold: s.fold.Name(), Version: s.version, Bound: s.point(end)}
	loaded, err := s.store.Load(ctx, q)
	if err != nil {
		return snapshot.Computed{}, err
	}
	c, err := s.compute(ctx, &loaded)
	if loaded.Snapshot == nil || !errors.Is(err, firn.ErrDamaged) {
		return c, err
	}
	// Ignore a snapshot that cannot be read: no fold has the version zero.
	q.Version = firn.FoldVersion{}
	if loaded, err = s.store.Load(ctx, q); err != nil {
		return c, err
	}
	return s.compute(ctx, &loaded)
}

func (s *source) compute(ctx context.Context, loaded *firn.Loaded) (snapshot.Computed, error) {
	c, err := snapshot.Compute(ctx, s.fold, loaded.Snapshot, loaded.Events)
	c.Partial = loaded.Partial
	return c, err
}

func (s *source) Events(ctx context.Context, from, end uint64) iter.Seq2[firn.Event, error] {
	if from >= end {
		return func(func(firn.Event, error) bool) {}
	}
	return s.store.Read(ctx, firn.Query{Stream: s.stream, From: firn.RevisionPoint(firn.Revision(from)), Bound: s.at, Limit: end - from})
}
