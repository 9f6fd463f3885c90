package aggregate

import (
	"cmp"
	"context"
	"errors"

	"github.com/firndb/firn"
)

// Query defines a state S that is made from events of any streams, selected by their types
// and tags. It is for rules that do not fit one stream, and is usually built for each command:
//
//	func nameTaken(name string) aggregate.Query[bool] {
//		return aggregate.Query[bool]{
//			Match: firn.Match{{Types: []string{"Claimed", "Released"}, Tags: []string{"name:" + name}}},
//			Apply: func(_ bool, e firn.Event) (bool, error) { return e.Type == "Claimed", nil },
//		}
//	}
//
// It has no snapshots: each load reads all events that match, unless Last is set.
type Query[S any] struct {
	Match   firn.Match
	Initial func() S                       // as in [Type]
	Apply   func(S, firn.Event) (S, error) // as in [Type]; events come in order of position

	// At most one of these narrows the read and the condition, as in [firn.Condition]. A user
	// who may not read all streams needs one.
	Stream, Category, Prefix string

	// Last says that the state depends only on the last event that matches, so that no others are
	// read. If that event is hidden, or may have been removed, Decide fails with ErrProgram.
	Last bool

	Tries int // how often to decide if others append in between; default 8

	Idempotent bool // as in [Options]; the command's events may be in any stream
	Input      any  // as in [Repository.WithInput]; nil: none
}

// Load returns the present state, and the mark for [firn.UnlessSince].
//
// Errors: those of [firn.Store].Read; errors of Apply, and ErrProgram if an event could not be
// upcast, which name the event.
func (q Query[S]) Load(ctx context.Context, store firn.Store) (S, firn.Mark, error) {
	f, err := q.fold(ctx, store, firn.ID{}, span{})
	return f.state, f.mark, err
}

// unchangedSince returns the condition that no event after the mark belongs to the query.
func (q Query[S]) unchangedSince(read firn.Mark) firn.Write {
	w := firn.UnlessSince(q.Match, read)
	w.Condition.Stream, w.Condition.Category, w.Condition.Prefix = q.Stream, q.Category, q.Prefix
	return w
}

func (q Query[S]) selection() firn.Query {
	read := firn.Query{Stream: q.Stream, Category: q.Category, Match: q.Match}
	if q.Prefix != "" {
		read.StreamPrefixes = []string{q.Prefix}
	}
	return read
}

// span is where a load begins, and as of which point it reads. The zero value is all of the present.
type span struct{ from, bound firn.Point }

// folded is the state of a [Query] at one position.
type folded[S any] struct {
	state S
	mark  firn.Mark
	last  firn.Position // of the last event that was read
	own   firn.Position // of an event that the command has appended earlier; state is that before it

	ownStream string // of that event
	overtaken bool   // events were removed during the read
}

// loadFor returns the state on which a command is decided: the present one, or, if the
// command was carried out earlier, the one that it saw then.
func (q Query[S]) loadFor(ctx context.Context, store firn.Store, command firn.ID) (folded[S], error) {
	f, err := q.fold(ctx, store, command, span{})
	if err != nil || !q.Last || command.IsZero() || f.last == 0 {
		return f, err
	}
	// The command's events may be among those that were not read.
	for e, err := range store.Read(ctx, firn.Query{ID: firn.DeriveID(command, 0), Limit: 1}) {
		if err != nil {
			return f, err
		}
		f.own, f.ownStream = e.Position, e.Stream
	}
	if f.own == 0 {
		return f, nil
	}
	before, err := q.fold(ctx, store, command, span{from: firn.PositionPoint(max(1, f.own-1))})
	before.own, before.ownStream, before.last = f.own, f.ownStream, f.last
	return before, err
}

// fold applies the events that match, up to the first one that the command has appended. It
// starts again if events that it has yet to read are truncated meanwhile.
func (q Query[S]) fold(ctx context.Context, store firn.Store, command firn.ID, within span) (folded[S], error) {
	for try := 1; ; try++ {
		f, err := q.foldOnce(ctx, store, command, within)
		if !f.overtaken || try >= q.tries() {
			return f, err
		}
	}
}

func (q Query[S]) tries() int { return cmp.Or(max(q.Tries, 0), triesDefault) }

func (q Query[S]) foldOnce(ctx context.Context, store firn.Store, command firn.ID, within span) (f folded[S], err error) {
	if err := firn.CheckConditions(q.unchangedSince(firn.Mark{}).Condition); err != nil {
		return f, err
	}
	if q.Apply == nil {
		return f, firn.Errorf(firn.ErrInvalid, "the query has no Apply; set it to a function that returns the state after an event")
	}
	if q.Initial != nil {
		f.state = q.Initial()
	}
	read := q.selection()
	read.From, read.Bound, read.Mark = within.from, within.bound, &f.mark
	if q.Last {
		read.Backwards, read.Limit = true, 1
	}
	for e, err := range store.Read(ctx, read) {
		if noStream(err) && f.last == 0 {
			f.mark = firn.Mark{} // the stream has no events, so any that matches is a conflict
			break
		}
		if err != nil {
			return folded[S]{overtaken: noStream(err) || errors.Is(err, firn.ErrConflict)}, err
		}
		f.last = e.Position
		if !command.IsZero() && e.ID == firn.DeriveID(command, int(e.Index)) {
			f.own, f.ownStream = e.Position, e.Stream
			break
		}
		if f.state, err = evolve(q.Apply, f.state, &e); err != nil {
			return folded[S]{}, err
		}
	}
	return f, nil
}
