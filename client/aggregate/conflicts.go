package aggregate

import (
	"context"
	"errors"

	"github.com/firndb/firn"
)

// ConflictsWith returns the repository for decisions that only events of these types can make wrong.
// Its Decide appends even if events of other types have come since the load, so that credits do not
// hold up a debit:
//
//	accounts.ConflictsWith("Debited", "Closed").Decide(ctx, id, command, debit)
//
// A misspelt type conflicts with nothing. A delete, truncation or erasure of the stream always
// conflicts, and so does any event if the stream had none, or has a retention policy. Save still expects the exact revision.
func (r *Repository[S]) ConflictsWith(types ...string) *Repository[S] {
	with := *r
	with.conflicts = firn.Match{{Types: append([]string(nil), types...)}}
	return &with
}

// loadToDecide also returns the conditions that replace the aggregate's exact revision, if there are any.
func (r *Repository[S]) loadToDecide(ctx context.Context, id string) (a Aggregate[S], conditions []firn.Write, err error) {
	if r.conflicts == nil {
		a, err = r.Load(ctx, id)
		return a, nil, err
	}
	if err := r.checkConflicts(); err != nil {
		return a, nil, err
	}
	// These come before the load, so that a change during it fails the append too.
	stream := r.kind.Stream(id)
	sameLife, err := r.lifeUnchanged(ctx, stream)
	if err != nil {
		return a, nil, err
	}
	info, err := r.store.Stream(ctx, stream, firn.Point{})
	if err != nil && !noStream(err) {
		return a, nil, err
	}
	var read firn.Mark
	for _, err := range r.store.Read(ctx, firn.Query{Stream: stream, Backwards: true, Limit: 1, Mark: &read}) {
		if err != nil && !noStream(err) && !errors.Is(err, firn.ErrConflict) {
			return a, nil, err
		}
	}
	if a, err = r.Load(ctx, id); err != nil || !a.Exists {
		return a, nil, err
	}
	if read.At == 0 || info.Events == 0 || info.Expires { // a condition would miss an event that expires at once
		return a, nil, nil
	}
	read.At = a.Position
	return a, []firn.Write{firn.UnlessSince(r.conflicts, read).InStream(stream), sameLife}, nil
}

func (r *Repository[S]) checkConflicts() error {
	switch {
	case len(r.conflicts[0].Types) == 0:
		return firn.Errorf(firn.ErrInvalid, "ConflictsWith names no type; name at least one, or append without a decision")
	case r.kind.Last:
		return firn.Errorf(firn.ErrInvalid, "the aggregate %q depends on its last event, so every type conflicts; leave out ConflictsWith", r.kind.Category)
	}
	return r.conflicts.Check()
}

// lifeUnchanged returns the check that a stream is not deleted, truncated or erased from now on. A
// condition on types would miss that, and would not see the events that it hides.
func (r *Repository[S]) lifeUnchanged(ctx context.Context, stream string) (firn.Write, error) {
	life := firn.LifeStream(stream)
	info, err := r.store.Stream(ctx, life, firn.Point{})
	if errors.Is(err, firn.ErrNotFound) {
		return firn.Check(life, firn.None), nil
	}
	return firn.Check(life, firn.At(info.Revision)), err
}
