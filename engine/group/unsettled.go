package group

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// retryScanMax bounds the asides that Unsettled looks at. Those of streams that only catch up can
// be many.
const retryScanMax = 64 * asidePage

// Unsettled lists the events that are in flight or wait for a retry.
func (c *Coordinator) Unsettled(ctx context.Context) (firn.Unsettled, error) {
	v, err := c.awaitView(ctx, func(*view) bool { return true })
	if err != nil {
		return firn.Unsettled{}, err
	}
	now := c.o.Now()
	inFlight := c.inFlight(c.clock.machineNow())
	all := firn.Unsettled{Events: slices.Clone(inFlight[:min(len(inFlight), firn.UnsettledMax)]), More: len(inFlight) > firn.UnsettledMax}
	for i := range all.Events {
		if err := c.reader.addLastError(&all.Events[i]); err != nil {
			return firn.Unsettled{}, err
		}
	}
	if v.counts.Due > 0 {
		retries, more, err := c.reader.retries(inFlight, v.counts.Retrying)
		if err != nil {
			return firn.Unsettled{}, err
		}
		all.Events, all.More = append(all.Events, retries...), all.More || more
	}
	for i := range all.Events {
		if err := c.reader.describe(ctx, &all.Events[i], now); err != nil {
			return firn.Unsettled{}, err
		}
	}
	return all, nil
}

// inFlight returns the deliveries, the one that is held longest first.
func (c *Coordinator) inFlight(now time.Time) []firn.UnsettledEvent {
	c.mu.Lock()
	all := make([]firn.UnsettledEvent, 0, len(c.delivered))
	for _, it := range c.delivered {
		all = append(all, firn.UnsettledEvent{
			Stream: it.stream, Revision: firn.Revision(it.revision), Position: it.position,
			InFlight: true, Held: max(0, now.Sub(it.handedAt)), Due: c.clock.storeTime(it.deadline).UTC(), Failures: it.attempts,
		})
	}
	c.mu.Unlock()
	slices.SortFunc(all, func(a, b firn.UnsettledEvent) int {
		return cmp.Or(cmp.Compare(b.Held, a.Held), cmp.Compare(a.Position, b.Position))
	})
	return all
}

// addLastError finds the reason for an event in flight. The aside of the failed attempt still has it.
func (rd *reader) addLastError(e *firn.UnsettledEvent) error {
	if e.Failures == 0 {
		return nil
	}
	const sharing = 8 // streams that catch up can have their asides at the same position
	page, err := rd.engine.Asides(rd.group, command.AsideDue, engine.AsidesFrom(rd.group, command.AsideDue, e.Position), sharing)
	for _, a := range page.Asides {
		if a.Position == e.Position && string(a.Stream) == e.Stream {
			e.LastError = string(a.Reason)
		}
	}
	return err
}

// retries returns the oldest events that wait for a retry and are not in flight. failed is the number
// of asides with a failure. Those that have only had a NotNow are not counted.
func (rd *reader) retries(inFlight []firn.UnsettledEvent, failed uint64) (all []firn.UnsettledEvent, more bool, _ error) {
	delivered := make(map[firn.Position]bool, len(inFlight))
	for i := range inFlight {
		delivered[inFlight[i].Position] = true
	}
	var from []byte
	for scanned := 0; scanned < retryScanMax; scanned += asidePage {
		page, err := rd.engine.Asides(rd.group, command.AsideDue, from, asidePage)
		if err != nil {
			return nil, false, err
		}
		for _, a := range page.Asides {
			if a.Attempts > 0 {
				failed -= min(failed, 1)
			}
			if !wasAnswered(&a) || delivered[a.Position] {
				continue
			}
			if len(all) == firn.UnsettledMax {
				return all, true, nil
			}
			all = append(all, retryOf(&a))
		}
		if from = page.Next; from == nil {
			return all, false, nil
		}
	}
	return all, failed > 0, nil
}

func retryOf(a *command.Aside) firn.UnsettledEvent {
	e := firn.UnsettledEvent{Stream: string(a.Stream), Revision: firn.Revision(a.Revision), Position: a.Position, Failures: a.Attempts, LastError: string(a.Reason)}
	if a.Due > 0 {
		e.Due = record.Time(int64(a.Due))
	}
	return e
}

// describe adds what only the stored event says.
func (rd *reader) describe(ctx context.Context, e *firn.UnsettledEvent, now time.Time) error {
	event, err := parkedEvent(ctx, rd.engine, &command.Aside{Position: e.Position, Stream: []byte(e.Stream), Revision: uint64(e.Revision)})
	if err != nil {
		return err
	}
	if !event.ID.IsZero() { // else it was scavenged
		e.ID, e.Type, e.Age = event.ID, event.Type, max(0, now.Sub(event.Time))
	}
	if e.Due.IsZero() {
		e.Due = now.UTC()
	}
	hidden, err := rd.hidesReason([]engine.Place{{Stream: e.Stream, Revision: uint64(e.Revision)}})
	if err == nil && hidden[0] {
		e.LastError = ""
	}
	return err
}
