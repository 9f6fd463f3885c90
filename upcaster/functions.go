package upcaster

import (
	"fmt"

	"github.com/firndb/firn"
)

// Upcaster is an upcaster written in Go. It runs in the client, after the
// declared upcasters of the cluster. Unlike those it can turn one event into
// several, or into none. It must be safe for concurrent use, and must not
// change the bytes that it is given.
type Upcaster interface {
	// Upcast returns the events that an event has become. Each must have another
	// type, or a later schema version. Stream, revision, position, time, id, actor
	// and place in the append cannot be changed: all events made from one event
	// share them.
	Upcast(e firn.Event) ([]firn.Event, error)
}

// Func makes a function an [Upcaster].
type Func func(firn.Event) ([]firn.Event, error)

func (f Func) Upcast(e firn.Event) ([]firn.Event, error) { return f(e) }

// Limits for one event.
const (
	PiecesMax = 1000 // events made from one event
	RoundsMax = 100  // upcasters applied one after the other
)

// Functions are the Go upcasters of a client, by type and schema version. The
// zero Functions is empty. Add all upcasters first; after that it is safe for
// concurrent use.
type Functions struct {
	from map[typeVersion]Upcaster
}

type typeVersion struct {
	typ     string
	version uint32
}

// Add registers the upcaster for a type and schema version; version 0 counts as
// 1. It fails if there already is one.
func (f *Functions) Add(typ string, from uint32, u Upcaster) error {
	key := typeVersion{typ, version(from)}
	switch {
	case checkType(typ) != "":
		return firn.Errorf(firn.ErrInvalid, "the type %q: %s", clip(typ), checkType(typ))
	case u == nil:
		return firn.Errorf(firn.ErrInvalid, "the upcaster for %q, version %d, is nil", clip(typ), key.version)
	case f.from[key] != nil:
		return firn.Errorf(firn.ErrAlreadyExists, "an upcaster for %q, version %d, already exists", clip(typ), key.version)
	}
	if f.from == nil {
		f.from = map[typeVersion]Upcaster{}
	}
	f.from[key] = u
	return nil
}

// Applies reports whether there is an upcaster for the event. It does not
// allocate.
func (f *Functions) Applies(e *firn.Event) bool {
	return len(f.from) > 0 && f.from[typeVersion{e.Type, version(e.Schema)}] != nil
}

// Apply returns what an event has become, in order, after all upcasters that
// apply. A reader must not save a checkpoint before it has handled the last of
// these events. The error is an *Error; the event should then be delivered as
// it is.
func (f *Functions) Apply(e firn.Event) ([]firn.Event, error) {
	pieces, err := f.apply(nil, e, e, 0)
	if err != nil {
		return nil, err
	}
	return pieces, nil
}

// apply appends what one piece of an event becomes.
func (f *Functions) apply(done []firn.Event, whole, piece firn.Event, rounds int) ([]firn.Event, error) {
	fail := func(format string, args ...any) error {
		return &Error{Upcaster: "in Go", Type: whole.Type, Schema: whole.Schema,
			Step: fmt.Sprintf("%s %d", clip(piece.Type), version(piece.Schema)), Reason: fmt.Sprintf(format, args...)}
	}
	if !f.Applies(&piece) {
		if len(done) == PiecesMax {
			return nil, fail("it produces more than %d events", PiecesMax)
		}
		return append(done, piece), nil
	}
	if rounds == RoundsMax {
		return nil, fail("%d upcasters were applied in a row; check them for a cycle", RoundsMax)
	}
	next, err := f.from[typeVersion{piece.Type, version(piece.Schema)}].Upcast(piece)
	if err != nil {
		return nil, fail("%v", err)
	}
	for _, n := range next {
		if n.Type == piece.Type && version(n.Schema) <= version(piece.Schema) {
			return nil, fail("it returns version %d of the same type; it must return a later version", version(n.Schema))
		}
		if why := checkType(n.Type); why != "" {
			return nil, fail("it returns the type %q: %s", clip(n.Type), why)
		}
		n.Stream, n.Revision, n.Position, n.Time = whole.Stream, whole.Revision, whole.Position, whole.Time
		n.ID, n.Actor, n.Index, n.Count = whole.ID, whole.Actor, whole.Index, whole.Count
		if done, err = f.apply(done, whole, n, rounds+1); err != nil {
			return nil, err
		}
	}
	return done, nil
}
