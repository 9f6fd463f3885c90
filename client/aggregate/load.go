package aggregate

import (
	"context"
	"errors"
	"fmt"

	"github.com/firndb/firn"
)

// Aggregate is an aggregate as of one revision.
type Aggregate[S any] struct {
	ID       string
	Stream   string
	State    S
	Exists   bool          // there is at least one event in State
	Revision firn.Revision // of the last event in State; only meaningful if Exists is set
	Position firn.Position // the position as of which the aggregate was loaded

	expect  firn.Expectation // that nothing was appended since
	tail    int              // number of events applied since the snapshot, or since the beginning
	version firn.FoldVersion // the version to save a snapshot with
	partial bool             // the stream's first events are hidden
	readAt  firn.Position    // of the load with which State began; Position moves on with each save
}

// Load returns the present state of an aggregate. If its stream was never
// written or is deleted, it returns the initial state, with Exists false.
//
// Errors: those of [firn.Store].Read except ErrNotFound and ErrDeleted, and
// errors of Apply, which name the event.
func (r *Repository[S]) Load(ctx context.Context, id string) (Aggregate[S], error) {
	return r.LoadAt(ctx, id, firn.Point{})
}

// LoadAt returns the state of an aggregate as of a point in time.
func (r *Repository[S]) LoadAt(ctx context.Context, id string, at firn.Point) (Aggregate[S], error) {
	a := Aggregate[S]{ID: id, Stream: r.kind.Stream(id), State: r.kind.Start(), expect: firn.None}
	err := r.load(ctx, &a, at)
	switch {
	case errors.Is(err, firn.ErrNotFound), errors.Is(err, firn.ErrDeleted):
		return a, nil
	case err != nil:
		return Aggregate[S]{}, err
	}
	return a, nil
}

func (r *Repository[S]) load(ctx context.Context, a *Aggregate[S], at firn.Point) error {
	ctx, cancel := context.WithCancel(ctx) // ends the read if not all events are taken
	defer cancel()
	events := r.store.Read(ctx, firn.Query{Stream: a.Stream, Bound: at})
	if r.snapshots == nil {
		// The expectation also includes events that limits or a truncation hide.
		info, err := r.store.Stream(ctx, a.Stream, at)
		if err != nil {
			return err
		}
		a.expect, a.Position = firn.At(info.Revision), info.Position
	} else {
		fold, version := r.kind.fold()
		loaded, err := r.snapshots.Load(ctx, firn.LoadQuery{Stream: a.Stream, Fold: fold, Version: version, Bound: at})
		if err != nil {
			return err
		}
		a.expect, a.Position, events = firn.At(loaded.Revision), loaded.Position, loaded.Events
		a.version, a.partial, a.readAt = loaded.Version, loaded.Partial, loaded.Position
		if s := loaded.Snapshot; s != nil {
			state, err := r.kind.decode(s.State)
			if err != nil {
				return fmt.Errorf("the snapshot of %s at revision %d cannot be read (was Version changed with the state?): %w", a.Stream, s.Revision, err)
			}
			a.State, a.Exists, a.Revision = state, true, s.Revision
		}
	}
	for e, err := range events {
		if err == nil {
			err = r.apply(a, e)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// apply applies an event of its stream to an aggregate.
func (r *Repository[S]) apply(a *Aggregate[S], e firn.Event) error {
	state, err := r.kind.Apply(a.State, e)
	if err != nil {
		return fmt.Errorf("%s, revision %d (%s): %w", a.Stream, e.Revision, e.Type, err)
	}
	a.State, a.Exists, a.Revision, a.expect = state, true, e.Revision, firn.At(e.Revision)
	a.tail++
	return nil
}
