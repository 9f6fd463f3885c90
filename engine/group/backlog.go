package group

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// Backlog tells which events a group has yet to handle. It goes by the stored progress, so it works
// on any node.
type Backlog struct {
	engine   *engine.Engine
	group    firn.Group
	progress engine.GroupProgress

	// Read when they are first needed.
	asides map[firn.Position]command.AsideState
	held   map[string]firn.Position // the streams that wait, and from where
}

// NewBacklog returns the backlog of a group, whose types must be those that events are stored with.
func NewBacklog(e *engine.Engine, g firn.Group) *Backlog {
	progress, _ := e.GroupProgress(g.Name)
	return &Backlog{engine: e, group: g, progress: progress}
}

// Has reports whether an event is unhandled, and whether it is parked. Its tags must include the
// derived ones. Has does not check whether the event is hidden.
func (b *Backlog) Has(e *firn.Event) (unhandled, parked bool, _ error) {
	if err := b.readAsides(); err != nil {
		return false, false, err
	}
	if b.asides[e.Position] == command.AsideParked { // also under an earlier filter
		return true, true, nil
	}
	if q := query(&b.group); !FollowsStream(&b.group, e.Stream) || !q.WantsEvent(e) {
		return false, false, nil
	}
	_, isOpen := slices.BinarySearch(b.progress.Open, e.Position)
	from, isHeld := b.held[e.Stream]
	waits := isHeld && e.Position >= from && b.asides[e.Position] != command.AsideAhead
	isDue := b.asides[e.Position] == command.AsideDue || b.asides[e.Position] == command.AsideQueued
	return e.Position > b.progress.Through || isOpen || waits || isDue, false, nil
}

func (b *Backlog) readAsides() error {
	if b.asides != nil {
		return nil
	}
	b.asides, b.held = map[firn.Position]command.AsideState{}, map[string]firn.Position{}
	// An event keeps the last of these states that it has.
	for a, err := range scanAsides(b.engine, b.group.Name, 0, command.AsideAhead, command.AsideQueued, command.AsideDue, command.AsideParked) {
		if err != nil {
			return err
		}
		b.asides[a.Position] = a.State
		if a.Holds {
			b.held[string(a.Stream)] = a.Position
		}
	}
	return nil
}
