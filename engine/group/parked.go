package group

import (
	"context"
	"errors"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// EachParked visits a group's parked events after a position, in order, until visit returns false.
func EachParked(e *engine.Engine, group string, after firn.Position, visit func(*command.Aside) bool) error {
	for a, err := range scanAsides(e, group, max(after, after+1), command.AsideParked) {
		if err != nil || !visit(a) {
			return err
		}
	}
	return nil
}

// Asides yields all events that a group has set aside, in any state.
func Asides(e *engine.Engine, group string) iter.Seq2[*command.Aside, error] {
	return scanAsides(e, group, 0, command.AsideDue, command.AsideParked, command.AsideQueued, command.AsideAhead, command.AsideDropped)
}

// Parked describes a parked event.
func Parked(ctx context.Context, e *engine.Engine, g *firn.Group, a *command.Aside, now time.Time) (firn.ParkedEvent, error) {
	parked, _, err := ParkedAlone(ctx, e, g, a, now)
	if err == nil && a.Holds {
		head, _ := e.Head()
		rd := newReader(e, g, func() time.Time { return now })
		err = engine.RetryAfterLoss(func() (err error) {
			parked.Behind, err = rd.countBehind(ctx, g, parked.Stream, a.Position, head)
			return err
		})
	}
	return parked, err
}

// ParkedAlone is like Parked, but does not count the events that wait. It also returns the event's schema version.
func ParkedAlone(ctx context.Context, e *engine.Engine, g *firn.Group, a *command.Aside, now time.Time) (_ firn.ParkedEvent, schema uint32, _ error) {
	event, err := parkedEvent(ctx, e, a)
	if err != nil {
		return firn.ParkedEvent{}, 0, err
	}
	parked := firn.ParkedEvent{
		Stream: event.Stream, Revision: event.Revision, Position: event.Position, ID: event.ID, Type: event.Type,
		Attempts: a.Attempts, Reason: string(a.Reason), Time: record.Time(int64(a.Parked)),
	}
	hidden, err := newReader(e, g, func() time.Time { return now }).hidesReason([]engine.Place{{Stream: event.Stream, Revision: a.Revision}})
	if err != nil {
		return firn.ParkedEvent{}, 0, err
	}
	if hidden[0] {
		parked.Reason = ""
	}
	return parked, event.Schema, nil
}

// parkedEvent returns the event of an aside. If it was scavenged, it returns
// what is still known of it.
func parkedEvent(ctx context.Context, e *engine.Engine, a *command.Aside) (firn.Event, error) {
	r, err := e.RecordAt(ctx, a.Position)
	if errors.Is(err, firn.ErrNotFound) {
		return firn.Event{Stream: string(a.Stream), Revision: firn.Revision(a.Revision), Position: a.Position, Time: record.Time(int64(a.Parked))}, nil
	}
	if err != nil {
		return firn.Event{}, err
	}
	var decoder record.Decoder
	return decoder.Event(r.Stream, r.Bytes)
}
