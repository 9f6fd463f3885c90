package aggregate

import (
	"context"

	"github.com/firndb/firn"
)

// storedCommand finds the events of a command by the ids that derive from it.
type storedCommand struct {
	store  firn.Store
	id     firn.ID
	stream string // "": any
}

// orElse returns the command's first result. If there is none, it calls decide.
func (c storedCommand) orElse(ctx context.Context, decide func() (firn.Appended, error)) (firn.Appended, error) {
	if c.id.IsZero() {
		return decide()
	}
	first, err := c.result(ctx)
	if err != nil || first.Repeated {
		return first, err
	}
	done, refusal := decide()
	if done.Position > 0 {
		return done, refusal
	}
	first, err = c.result(ctx) // a copy of the command may have been faster
	if first.Repeated || refusal == nil {
		return first, err
	}
	return done, refusal
}

// result returns what the command has appended. Repeated is false if no such event is visible.
func (c storedCommand) result(ctx context.Context) (done firn.Appended, _ error) {
	for i := 0; ; i++ {
		e, err := c.event(ctx, i)
		if err != nil {
			return firn.Appended{}, err
		}
		if e == nil {
			return done, nil
		}
		if n := len(done.Writes); n == 0 || done.Writes[n-1].Stream != e.Stream {
			done.Writes = append(done.Writes, firn.Written{Stream: e.Stream, FirstRevision: e.Revision, FirstPosition: e.Position})
		}
		w := &done.Writes[len(done.Writes)-1]
		w.LastRevision, w.LastPosition, w.IDs = e.Revision, e.Position, append(w.IDs, e.ID)
		done.Position, done.Time, done.Repeated = e.Position, e.Time, true
	}
}

// event returns the command's event with an index, or nil.
func (c storedCommand) event(ctx context.Context, index int) (*firn.Event, error) {
	for e, err := range c.store.Read(ctx, firn.Query{ID: firn.DeriveID(c.id, index), Raw: true}) {
		if err != nil {
			return nil, err
		}
		if c.stream == "" || e.Stream == c.stream {
			return &e, nil
		}
	}
	return nil, nil
}
