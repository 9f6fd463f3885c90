package aggregate

import (
	"context"
	"errors"
	"fmt"
	"iter"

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

	// Partial says that State lacks the stream's first events, which were truncated or have
	// expired. It is false if a snapshot stands for them, and if the stream has begun again
	// after a delete.
	Partial bool

	expect  firn.Expectation // that nothing was appended since
	tail    int              // number of events applied since the snapshot, or since the beginning
	version firn.FoldVersion // the version to save a snapshot with
	readAt  firn.Position    // of the load with which State began; Position moves on with each save
}

// Load returns the present state of an aggregate. If its stream was never
// written or is deleted, it returns the initial state, with Exists false. If events
// are removed during the load, it starts again, up to Options.Tries times.
//
// Errors: those of [firn.Store].Read except ErrNotFound and ErrDeleted; errors of
// Apply, and ErrProgram if an event could not be upcast, which name the event;
// ErrConflict after the last try.
func (r *Repository[S]) Load(ctx context.Context, id string) (Aggregate[S], error) {
	return r.LoadAt(ctx, id, firn.Point{})
}

// LoadAt returns the state of an aggregate as of a point in time.
func (r *Repository[S]) LoadAt(ctx context.Context, id string, at firn.Point) (Aggregate[S], error) {
	for try := 1; ; try++ {
		a := Aggregate[S]{ID: id, Stream: r.kind.Stream(id), State: r.kind.Start(), expect: firn.None}
		err := r.load(ctx, &a, at)
		if err == nil {
			return a, nil
		}
		overtaken, again := errors.AsType[overtakenError](err)
		if !again {
			return Aggregate[S]{}, err
		}
		if try >= r.options.Tries {
			conflict := firn.Errorf(firn.ErrConflict, "events were removed from stream %q during each of %d loads; try again, or raise Options.Tries: %v", a.Stream, try, overtaken)
			conflict.Stream = a.Stream
			return Aggregate[S]{}, conflict
		}
	}
}

// overtakenError says that events were removed during a load.
type overtakenError struct{ error }

func noStream(err error) bool {
	return errors.Is(err, firn.ErrNotFound) || errors.Is(err, firn.ErrDeleted)
}

// unapplied is the events that a load has to apply.
type unapplied struct {
	events     iter.Seq2[firn.Event, error]
	last       firn.Revision // they must reach it
	mayBeEmpty bool          // all of the stream's events may be hidden
}

func (r *Repository[S]) load(ctx context.Context, a *Aggregate[S], at firn.Point) error {
	ctx, cancel := context.WithCancel(ctx) // ends the read if not all events are taken
	defer cancel()
	if r.snapshots == nil {
		return r.loadEvents(ctx, a, at)
	}
	fold, version := r.kind.fold()
	loaded, err := r.snapshots.Load(ctx, firn.LoadQuery{Stream: a.Stream, Fold: fold, Version: version, Bound: at})
	if noStream(err) {
		return nil
	}
	if err != nil {
		return err
	}
	a.expect, a.Position = firn.At(loaded.Revision), loaded.Position
	a.version, a.Partial, a.readAt = loaded.Version, loaded.Partial, loaded.Position
	if s := loaded.Snapshot; s != nil {
		state, err := r.kind.decode(s.State)
		if err != nil {
			return fmt.Errorf("the snapshot of %s at revision %d cannot be read (was Version changed with the state?): %w", a.Stream, s.Revision, err)
		}
		a.State, a.Exists, a.Revision = state, true, s.Revision
	}
	return r.applyAll(ctx, a, unapplied{loaded.Events, loaded.Revision, loaded.Partial})
}

// loadEvents loads without snapshots.
func (r *Repository[S]) loadEvents(ctx context.Context, a *Aggregate[S], at firn.Point) error {
	// The expectation also includes events that limits or a truncation hide.
	info, err := r.store.Stream(ctx, a.Stream, at)
	if noStream(err) {
		return r.loadInitial(ctx, a)
	}
	if err != nil {
		return err
	}
	a.expect, a.Position = firn.At(info.Revision), info.Position
	switch {
	case info.State == firn.Deleted:
		return r.loadInitial(ctx, a)
	case info.State == firn.Tombstoned: // the read below says so
	case r.kind.Fold != "":
		return r.loadFold(ctx, a, firn.PositionPoint(info.Position))
	case r.kind.Last:
		return r.loadLast(ctx, a, &info, at)
	}
	return r.applyAll(ctx, a, unapplied{r.store.Read(ctx, firn.Query{Stream: a.Stream, Bound: at}), info.Revision, info.Events == 0})
}

// applyAll applies the events of a load. It does not rely on the store to report those that it has lost.
func (r *Repository[S]) applyAll(ctx context.Context, a *Aggregate[S], rest unapplied) error {
	var lateStart firn.Position // of the first event, unless it has revision 0 or follows a snapshot
	for e, err := range rest.events {
		switch {
		case err != nil && (noStream(err) || errors.Is(err, firn.ErrConflict)):
			return overtakenError{err}
		case err != nil:
			return err
		case a.Exists && e.Revision != a.Revision+1:
			return overtakenError{fmt.Errorf("revision %d came after %d", e.Revision, a.Revision)}
		case !a.Exists && e.Revision > 0:
			lateStart = e.Position
		}
		if err := r.apply(a, e); err != nil {
			return err
		}
	}
	switch {
	case !a.Exists && rest.mayBeEmpty:
		a.Partial = true
	case !a.Exists || a.Revision < rest.last:
		return overtakenError{fmt.Errorf("the events ended before revision %d", rest.last)}
	case lateStart > 0 && !a.Partial:
		deleted, err := r.deletedBefore(ctx, a.Stream, lateStart)
		a.Partial = !deleted
		return err
	}
	return nil
}

// deletedBefore reports whether the stream's event at a position is its first after a delete.
func (r *Repository[S]) deletedBefore(ctx context.Context, stream string, event firn.Position) (bool, error) {
	if event == 1 {
		return false, nil
	}
	info, err := r.store.Stream(ctx, stream, firn.PositionPoint(event-1))
	if errors.Is(err, firn.ErrNotFound) { // it was copied from another store without its beginning
		return false, nil
	}
	return info.State == firn.Deleted, err
}

// apply applies an event of its stream to an aggregate.
func (r *Repository[S]) apply(a *Aggregate[S], e firn.Event) error {
	state, err := evolve(r.kind.Apply, a.State, &e)
	if err != nil {
		return err
	}
	a.State, a.Exists, a.Revision, a.expect = state, true, e.Revision, firn.At(e.Revision)
	a.tail++
	return nil
}

// evolve is the only caller of a program's Apply, which expects events in today's shape.
func evolve[S any](apply func(S, firn.Event) (S, error), state S, e *firn.Event) (_ S, err error) {
	if e.Fault != nil {
		err = e.Fault
	} else {
		state, err = apply(state, *e)
	}
	if err != nil {
		return state, fmt.Errorf("%s, revision %d (%s): %w", e.Stream, e.Revision, e.Type, err)
	}
	return state, nil
}
