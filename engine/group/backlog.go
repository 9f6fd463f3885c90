package group

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// Backlog tells which events a group has yet to handle. It goes by the stored progress, so it works
// on any node.
type Backlog struct {
	reader   *reader
	group    firn.Group
	progress engine.GroupProgress

	// Read when they are first needed.
	asides, marks map[asideKey]*command.Aside
	holders       map[string]*command.Aside
}

// NewBacklog returns the backlog of a group, whose types must be those that events are stored with.
func NewBacklog(e *engine.Engine, g firn.Group, withDeleted bool, now time.Time) *Backlog {
	progress, _ := e.GroupProgress(g.Name)
	rd := newReader(e, &g, func() time.Time { return now })
	rd.withDeleted = withDeleted
	return &Backlog{reader: rd, group: g, progress: progress}
}

// Has reports whether an event is unhandled, and whether it is parked. Its tags must include the
// derived ones.
func (b *Backlog) Has(e *firn.Event) (unhandled, parked bool, _ error) {
	if err := b.readAsides(); err != nil {
		return false, false, err
	}
	state := b.stateOf(e)
	if state == firn.DeliveryParked { // also under an earlier filter
		return true, true, nil
	}
	if !state.Unhandled() || !b.selects(e) {
		return false, false, nil
	}
	hidden, err := b.reader.countHidden([]engine.Place{{Stream: e.Stream, Revision: uint64(e.Revision), Position: e.Position}})
	return hidden == 0, false, err
}

// MayHaveDelivered reports whether the group is past an event that it selects, or has failed on it.
// Call Has first.
func (b *Backlog) MayHaveDelivered(e *firn.Event) bool {
	switch state, from := b.stateOf(e), b.group.From; state {
	case firn.DeliveryPending, firn.DeliveryWaiting:
		return false
	case firn.DeliveryPassed:
		return b.selects(e) && (from.Kind() != firn.PointPosition || e.Position >= from.Position())
	default:
		return state != firn.DeliveryHandled || b.selects(e)
	}
}

func (b *Backlog) selects(e *firn.Event) bool {
	q := query(&b.group)
	return FollowsStream(&b.group, e.Stream) && q.WantsEvent(e)
}

func (b *Backlog) stateOf(e *firn.Event) firn.DeliveryState {
	key := asideKey{e.Position, e.Stream}
	place := engine.Place{Stream: e.Stream, Revision: uint64(e.Revision), Position: e.Position}
	s := standing{Place: place, stream: &streamStanding{holder: b.holders[e.Stream]}, aside: b.asides[key], mark: b.marks[key]}
	s.decide(&b.progress)
	return s.state
}

// readAsides reads them all at once, because a caller asks about many events.
func (b *Backlog) readAsides() error {
	if b.asides != nil {
		return nil
	}
	b.asides, b.marks, b.holders = map[asideKey]*command.Aside{}, map[asideKey]*command.Aside{}, map[string]*command.Aside{}
	// An event keeps the last of these states that it has.
	for a, err := range scanAsides(b.reader.engine, b.group.Name, 0, command.AsideAhead, command.AsideDropped, command.AsideDue, command.AsideParked, command.AsideQueued) {
		if err != nil {
			return err
		}
		a.Reason = nil // to save memory
		if a.State == command.AsideAhead {
			b.marks[keyOf(a)] = a
		} else if isOfEvent(a) {
			b.asides[keyOf(a)] = a
		}
		if a.Holds {
			b.holders[string(a.Stream)] = a
		}
	}
	return nil
}
