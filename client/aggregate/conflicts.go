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
// A node refuses a type that looks misspelt. A delete, truncation or erasure of the
// stream always conflicts, and so does any event if the stream had none, or has a retention policy. Save still
// expects the exact revision.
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
	sameLife, err := r.unchanged(ctx, firn.LifeStream(stream))
	if err != nil {
		return a, nil, err
	}
	samePolicies, err := r.unchanged(ctx, firn.CategoriesStream)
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
	return a, []firn.Write{firn.UnlessSince(r.conflicts, read).InStream(stream), sameLife, samePolicies}, nil
}

func (r *Repository[S]) checkConflicts() error {
	switch {
	case len(r.conflicts[0].Types) == 0:
		return firn.Errorf(firn.ErrInvalid, "ConflictsWith has no types; add at least one, or append without a decision")
	case r.kind.Last:
		return firn.Errorf(firn.ErrInvalid, "the aggregate %q depends on its last event, so every type conflicts; leave out ConflictsWith", r.kind.Category)
	}
	return r.conflicts.Check()
}

// unchanged returns the check that a system stream gets no further event. These streams record deletes,
// truncations, erasures and retention policies, which hide events from a condition on types.
func (r *Repository[S]) unchanged(ctx context.Context, system string) (firn.Write, error) {
	info, err := r.store.Stream(ctx, system, firn.Point{})
	if errors.Is(err, firn.ErrNotFound) {
		return firn.Check(system, firn.None), nil
	}
	return firn.Check(system, firn.At(info.Revision)), err
}
