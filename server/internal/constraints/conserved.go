package constraints

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// checkConserved refuses an append unless its changes to each quantity sum to zero.
func (a *candidate) checkConserved(ctx context.Context, streams []*step, yield func() error) error {
	var sum snapshot.Amounts
	var room [4]snapshot.Amounts
	changes := room[:0] // of each stream
	for _, s := range streams {
		if err := yield(); err != nil {
			return err
		}
		change, err := s.change(ctx)
		if err == nil {
			sum, err = sum.Plus(change)
		}
		if err != nil {
			return a.refuseFailure(s, err)
		}
		changes = append(changes, change)
	}
	if len(sum) == 0 {
		return nil
	}
	excess := sum[0]
	details := &firn.ConstraintError{Type: firn.ConservedConstraint, Name: excess.Quantity, Difference: excess.Value(), Currency: excess.Currency}
	var blamed *step
	var revealed []string
	for i, s := range streams {
		if changes[i].Has(excess) {
			blamed = s
		}
		if slices.ContainsFunc(s.declared.Conserved(), func(c snapshot.Constraint) bool { return c.Name == excess.Quantity }) {
			revealed = append(revealed, s.stream.name)
		}
	}
	a.refusal = refusesAppend(blamed, details, revealed...)
	return nil
}

// change keeps the amounts with the stream's next state, where the next append finds them.
func (s *step) change(ctx context.Context) (snapshot.Amounts, error) {
	for _, state := range []*state{&s.before, &s.after} {
		if state.amounts != nil {
			continue
		}
		amounts, err := s.declared.Amounts(ctx, state.json)
		if err != nil {
			return nil, err
		}
		state.amounts = &amounts
	}
	s.stream.head = s.after
	return s.after.amounts.Minus(*s.before.amounts)
}

// refuseFailure refuses the append if an expression has failed on a stream's state. It returns other errors.
func (a *candidate) refuseFailure(s *step, err error) error {
	refused, ok := errors.AsType[*snapshot.Refusal](err)
	if !ok {
		return err
	}
	a.refusal = refusesEvent(s.fold, s.stream.name, s.lastEvent(), refused)
	return nil
}
