package group

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/planned"
)

// operation is a change of the group other than an answer to a delivery. The
// loop calls plan while no step is in flight, and then proposes the step that
// plan has filled.
type operation struct {
	plan func(f *flight) error
	done chan error // has space for one result
}

// do lets the loop run an operation, and waits for the result.
func (c *Coordinator) do(ctx context.Context, plan func(f *flight) error) error {
	op := &operation{plan: plan, done: make(chan error, 1)}
	select {
	case c.ops <- op:
	case <-c.ended:
		return c.ending()
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case err := <-op.done:
		return err
	case <-c.ended:
		return c.ending()
	case <-ctx.Done():
		return firn.Errorf(firn.ErrUnknown, "the request ended while the group %s was being changed (%v); check with firn group show whether the change was applied", c.name, ctx.Err())
	}
}

func (c *Coordinator) ending() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.over
}

// errNothing ends an operation that has nothing to propose.
var errNothing = errors.New("nothing to do")

// refusal ends an operation before it has changed anything. Any other error voids all deliveries.
type refusal struct{ error }

func (c *Coordinator) operate(op *operation) {
	f := c.separateFlight()
	f.op = op
	err := error(nil)
	if !c.loaded {
		err = firn.Errorf(firn.ErrUnavailable, "the group %s is still loading; nothing was done, try again", c.name)
	} else {
		err = op.plan(f)
	}
	if errors.Is(err, errNothing) {
		op.done <- nil
	} else if refused, ok := errors.AsType[refusal](err); ok {
		op.done <- refused.error
	} else if err != nil {
		op.done <- err
		c.loaded = false // plan may have changed the counts
	} else {
		c.propose(f)
	}
}

// Replay delivers parked events again, and then the events that wait for them.
// It returns the number of parked events.
func (c *Coordinator) Replay(ctx context.Context, which firn.ParkedSelection) (uint64, error) {
	return c.unpark(ctx, which, func(f *flight, a *command.Aside) error {
		if !a.Queued {
			c.replay(f, a)
			return nil
		}
		s, err := c.reader.standingOf(placeOf(a))
		if err == nil {
			c.deliverAgain(f, &s)
		}
		return err
	})
}

// replay makes an aside due at once, from the first attempt.
func (c *Coordinator) replay(f *flight, a *command.Aside) {
	c.remove(f, a)
	again := *a
	again.State, again.Due, again.Replay, again.Attempts, again.Parked, again.Reason = command.AsideDue, 0, true, 0, 0, nil
	c.add(f, again)
	if a.Holds {
		f.released[string(a.Stream)] = true
	}
}

// Drop gives parked events up and continues after them. It returns their
// number.
func (c *Coordinator) Drop(ctx context.Context, which firn.ParkedSelection) (uint64, error) {
	return c.unpark(ctx, which, c.dropParked)
}

func (c *Coordinator) dropParked(f *flight, a *command.Aside) error {
	c.remove(f, a)
	if a.Holds {
		next := behind(a.Position, a.Revision, string(a.Stream))
		next.Replay = true
		c.add(f, next)
		f.released[string(a.Stream)] = true
	}
	dropped := asideAt(command.AsideDropped, placeOf(a))
	dropped.Attempts, dropped.Parked = a.Attempts, uint64(max(0, c.o.Now().UnixMicro()))
	c.add(f, dropped)
	return nil
}

// unpark calls each for the selected parked events, in several steps.
func (c *Coordinator) unpark(ctx context.Context, which firn.ParkedSelection, each func(*flight, *command.Aside) error) (n uint64, err error) {
	selects, err := c.parkedFilter(ctx, which)
	if err != nil {
		return 0, err
	}
	for from, more := engine.AsidesFrom(c.name, command.AsideParked, which.Position), true; more && err == nil; {
		err = c.do(ctx, func(f *flight) error {
			if err := CheckPlan(ctx, c.o.Engine, c.name); err != nil && n == 0 {
				return refusal{err}
			}
			page, err := c.o.Engine.Asides(c.name, command.AsideParked, from, asidePage)
			if err != nil {
				return err
			}
			from, more = page.Next, page.Next != nil && which.Position == 0
			found := uint64(0)
			for i := range page.Asides {
				a := &page.Asides[i]
				if !selects(a) || !isInPlan(ctx, a) {
					continue
				}
				if err := each(f, a); err != nil {
					return err
				}
				found++
			}
			if n += found; found == 0 {
				return errNothing
			}
			return nil
		})
	}
	switch {
	case err != nil || n > 0:
		return n, err
	case planned.IsGiven(ctx):
		return 0, planned.Outdated("the events were replayed or dropped")
	case !which.All:
		return 0, firn.Errorf(firn.ErrNotFound, "the group %s has no such parked event; list its parked events with firn group parked", c.name)
	}
	return 0, nil
}

// parkedFilter returns which parked events are selected. Finding an id may need the bucket, so the
// caller does that, and not the loop.
func (c *Coordinator) parkedFilter(ctx context.Context, which firn.ParkedSelection) (func(*command.Aside) bool, error) {
	if which.ID.IsZero() {
		return func(a *command.Aside) bool {
			return which.All || string(a.Stream) == which.Stream || a.Position == which.Position
		}, nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	forget := context.AfterFunc(c.ctx, cancel)
	defer forget()

	found := map[firn.Position]bool{}
	var readErr error
	err := EachParked(c.o.Engine, c.name, 0, func(a *command.Aside) bool {
		var event firn.Event
		event, readErr = parkedEvent(ctx, c.o.Engine, a)
		if event.ID == which.ID && event.ID != (firn.ID{}) {
			found[a.Position] = true
		}
		return readErr == nil && ctx.Err() == nil
	})

	switch {
	case c.ctx.Err() != nil:
		return nil, c.ending()
	case err != nil:
		return nil, err
	case readErr != nil:
		return nil, readErr
	}
	return func(a *command.Aside) bool { return found[a.Position] }, ctx.Err()
}
