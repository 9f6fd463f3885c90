package aggregate

import (
	"context"
	"errors"
	"fmt"

	"github.com/firndb/firn"
)

// unnamedRetry recognises a command whose input has named types, if the first attempt's had none. That
// attempt gave plain values, or came from a client of 0.5, whose marks stay valid.
type unnamedRetry struct {
	command
	store firn.Store

	// decideAt returns what the decision appends on the state at a point, or nothing if it fails.
	decideAt func(firn.Point) []firn.Write
}

// around carries out the command. If its id is refused, it tries the other forms of the input.
func (u unnamedRetry) around(ctx context.Context, carryOut func(command) (firn.Appended, error)) (firn.Appended, error) {
	done, refusal := carryOut(u.command)
	// The error may also be the decision's own.
	if u.input.named == u.input.unnamed || !errors.Is(refusal, firn.ErrIDReused) || !refuses(ctx, u.store, u.mark) {
		return done, refusal
	}
	lookUp := func(input firn.ID) (firn.Appended, error) {
		u.mark.Input = input
		return u.store.Append(ctx, firn.Write{Command: &u.mark})
	}
	if _, err := lookUp(u.input.named); err == nil {
		return carryOut(u.command)
	} else if !errors.Is(err, firn.ErrIDReused) {
		return done, err
	}
	if _, err := lookUp(u.input.anyType()); err == nil {
		return done, fmt.Errorf("%w. Only the input's type differs: if it was renamed or moved, let its method InputName return the earlier name", refusal)
	} else if !errors.Is(err, firn.ErrIDReused) {
		return done, err
	}
	found, err := lookUp(u.input.unnamed)
	if err != nil {
		return done, err
	}
	if done, err = carryOut(u.command); err != nil || !found.Repeated {
		return done, err
	}
	events, err := storedCommand{command: u.command, store: u.store}.events(ctx, found.Position)
	if len(events) > 0 {
		before := pointBefore(events[0].Position)
		done.RetryAssumed = !allAmong(events, pairUp(u.decideAt(before), u.decideAt(before)), decidedTwice.fits)
	}
	return done, err
}
