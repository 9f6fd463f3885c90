package group

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// redeliveryNameBytesMax keeps the step of a redelivery, which has up to three asides for each event,
// within the size of a log entry.
const redeliveryNameBytesMax = 2 << 20

// Redeliver delivers events again, whatever their state. They must be selected by the group, and sorted
// by position. It takes one step, so it is stored as a whole or not at all.
func (c *Coordinator) Redeliver(ctx context.Context, events []engine.Place, dryRun bool) (firn.Redelivered, error) {
	size := 0
	for _, e := range events {
		size += len(e.Stream)
	}
	if size > redeliveryNameBytesMax {
		return firn.Redelivered{}, firn.Errorf(firn.ErrTooLarge, "the stream names of the %d selected events have %d bytes, and the limit is %d; select fewer events at a time", len(events), size, redeliveryNameBytesMax)
	}
	var counts firn.Redelivered
	err := c.do(ctx, func(f *flight) error {
		chosen, err := c.planRedelivery(events, &counts)
		if err == nil {
			err = CheckPlan(ctx, c.o.Engine, c.name, counts.Handled > 0, counts.Waiting > 0)
		}
		if err != nil {
			return refusal{err}
		} else if dryRun || len(chosen) == 0 {
			return errNothing
		}
		for _, s := range chosen {
			c.deliverAgain(f, s)
		}
		return nil
	})
	if err != nil {
		return firn.Redelivered{}, err
	}
	return counts, nil
}

// planRedelivery counts the events, and returns those that are not on their way already.
func (c *Coordinator) planRedelivery(events []engine.Place, counts *firn.Redelivered) (chosen []*standing, _ error) {
	all, err := c.reader.standings(events)
	if err != nil {
		return nil, err
	}
	released := map[string]bool{}
	for i := range all {
		s := &all[i]
		switch {
		case !s.state.Unhandled():
			counts.Handled++
		case s.state == firn.DeliveryParked:
			counts.Parked++
			released[s.Stream] = released[s.Stream] || s.aside.Holds
		case s.state == firn.DeliveryRetrying && !c.isLoaded(s.aside):
			counts.Retrying++
		case !s.waitsForParked() || released[s.Stream]:
			counts.Pending++
			continue
		case s.Position > c.through:
			return nil, firn.Errorf(firn.ErrUnavailable, "the event at position %d waits for a parked one, and the group %s has not read that far; nothing was redelivered. Try again when its consumers have caught up", s.Position, c.name)
		default:
			counts.Waiting++
		}
		chosen = append(chosen, s)
	}
	return chosen, nil
}

func (c *Coordinator) isLoaded(a *command.Aside) bool {
	if a.Holds {
		return c.lanes[string(a.Stream)] != nil
	}
	return c.alone[keyOf(a)] != nil
}

// deliverAgain adds the delivery of an event that is not pending to a step.
func (c *Coordinator) deliverAgain(f *flight, s *standing) {
	switch {
	case s.waitsForParked():
		c.sendAhead(f, s, true)
		return
	case s.aside == nil:
	case s.aside.Holds, s.state == firn.DeliveryRetrying:
		c.replay(f, s.aside)
		return
	default:
		c.remove(f, s.aside)
	}
	switch {
	case s.mark != nil && (f.released[s.Stream] || s.stream.holder.State == command.AsideDue):
		c.remove(f, s.mark) // its stream is catching up, so it can come in order
	case s.stream.holder == nil && c.selection.Unordered:
		due := asideAt(command.AsideDue, s.Place)
		due.Replay, due.Settled = true, s.isSettled()
		c.add(f, due)
	default:
		if s.mark != nil && !s.isSettled() {
			c.remove(f, s.mark) // until it is handled, it is part of its stream again
		}
		c.enqueue(f, s, true)
	}
}
