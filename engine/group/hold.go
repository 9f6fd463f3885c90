package group

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/hold"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/planned"
)

// HoldKind is the kind of a group's [firn.Hold].
const HoldKind = "group"

// Holder returns what holds a group's unsettled events, unless it skips hidden ones. Its types must be
// those that events are stored with. It goes by the stored progress, so it works on any node.
func Holder(e *engine.Engine, g firn.Group) (_ hold.Holder, holds bool) {
	progress, found := e.GroupProgress(g.Name)
	find := func(ctx context.Context, s *hold.Search) error {
		err := (&holdSearch{Search: s, reader: newReader(e, &g, s.Now), settings: &g}).find(ctx)
		if _, exists := e.GroupProgress(g.Name); !exists && errors.Is(err, firn.ErrNotFound) {
			return nil
		}
		return err
	}
	return hold.Holder{
		Kind: HoldKind, Name: g.Name, Created: progress.Created, Keep: command.HoldOf(&g), NeedsSince: record.Time(progress.RewoundAt), Find: find,
	}, found && !g.SkipHidden
}

// holdSearch finds the hidden events that a group has not settled. It begins with the progress and
// the asides of one step, because an event that moves between them must not be overlooked.
type holdSearch struct {
	*hold.Search
	reader   *reader
	settings *firn.Group

	floor   firn.Position // all unsettled events up to here are set aside, or wait for one that is
	holders map[string]uint64
	lone    []hold.Event
}

func (s *holdSearch) find(ctx context.Context) error {
	if err := s.reader.engine.ReadGroup(s.reader.group, s.readAsides); err != nil {
		return err
	}
	for stream, revision := range s.holders {
		hidden, err := s.Hidden([]hold.Event{{Place: engine.Place{Stream: stream, Revision: revision}}})
		if err == nil && len(hidden) > 0 { // otherwise the later ones are visible too
			err = s.addRead(ctx, streamQuery(s.settings, stream, revision), s.floor)
		}
		if err != nil {
			return err
		}
	}
	for events := range slices.Chunk(s.lone, asidePage) {
		if err := s.addLone(ctx, events); err != nil {
			return err
		}
	}
	q := query(s.settings)
	q.From = firn.PositionPoint(max(s.floor, s.After) + 1)
	return s.addRead(ctx, q, s.Head)
}

func (s *holdSearch) readAsides(r *engine.GroupReader) error {
	progress, err := r.Progress()
	if err != nil {
		return err
	}
	s.floor, s.holders = min(progress.Floor(), s.Head), map[string]uint64{}
	for a, err := range scanAsides(r, s.reader.group, 0, command.AsideDue, command.AsideParked, command.AsideQueued) {
		if err != nil {
			return err
		} else if a.Holds {
			s.holders[string(a.Stream)] = a.Revision
		} else if a.Position <= s.floor {
			s.lone = append(s.lone, hold.Event{Place: placeOf(a)})
		}
	}
	s.lone = slices.DeleteFunc(s.lone, func(e hold.Event) bool {
		first, isHeld := s.holders[e.Stream]
		return isHeld && first <= e.Revision // it is read with its stream
	})
	return nil
}

func (s *holdSearch) addLone(ctx context.Context, events []hold.Event) error {
	hidden, err := s.Hidden(events)
	if err != nil {
		return err
	}
	for i := range hidden {
		if hidden[i].Position <= s.After {
			continue
		}
		r, err := s.reader.engine.RecordAt(ctx, hidden[i].Position)
		if err != nil && !errors.Is(err, firn.ErrNotFound) {
			return err
		}
		hidden[i].Bytes = len(r.Bytes)
	}
	return s.addUnsettled(hidden)
}

// addRead adds the events of a query up to a position.
func (s *holdSearch) addRead(ctx context.Context, q firn.Query, until firn.Position) error {
	if until <= s.After {
		return nil
	}
	follower, err := s.reader.engine.FollowWithHidden(q, until)
	if err != nil {
		return err
	}
	defer follower.Rest()
	if follower.At() < s.After {
		return nil
	}
	var events []hold.Event
	for follower.At() < until {
		b, err := follower.Next(ctx, s.Now())
		if err != nil {
			return err
		}
		events = events[:0]
		for _, e := range b.Events {
			if !e.Change && e.Bytes != nil {
				events = append(events, hold.Event{Place: engine.Place{Stream: e.Stream, Revision: e.Revision, Position: e.Position}, Bytes: len(e.Bytes)})
			}
		}
		hidden, err := s.Hidden(events)
		if err != nil {
			return err
		}
		if err := s.addUnsettled(hidden); err != nil || q.Stream != "" && len(hidden) < len(events) {
			return err
		}
	}
	return nil
}

// addUnsettled asks for the present standing, since a group that runs may have settled the events by now.
func (s *holdSearch) addUnsettled(events []hold.Event) error {
	if len(events) == 0 {
		return nil
	}
	if progress, _ := s.reader.engine.GroupProgress(s.reader.group); slices.ContainsFunc(events, func(e hold.Event) bool { return e.Position <= progress.Through }) {
		found, err := s.reader.standings(hold.PlacesOf(events))
		if err != nil {
			return err
		}
		var unsettled []hold.Event
		for i := range found {
			if found[i].state.Unhandled() {
				unsettled = append(unsettled, events[i])
			}
		}
		events = unsettled
	}
	return s.Add(events)
}

// Stopped returns the error for the consumers of a group that has lost events, or nil.
func Stopped(g *firn.Group) error {
	if g.Lost == "" {
		return nil
	}
	return firn.Errorf(firn.ErrMissed, "the group %s has stopped, because it has lost %s; to continue without them, run firn group resume %[1]s", g.Name, g.Lost)
}

// Stopped is [Stopped] for the coordinator's group.
func (c *Coordinator) Stopped() error { return Stopped(new(c.settings())) }

// DropLost drops the parked events that the group can no longer get, so that their streams continue.
func (c *Coordinator) DropLost(ctx context.Context) error {
	if err := CheckPlan(ctx, c.o.Engine, c.name); err != nil {
		return err
	}
	ctx, _ = planned.With(ctx, "") // the plan is about the loss, which need not have any parked event
	_, err := c.unpark(ctx, firn.ParkedSelection{All: true}, func(f *flight, a *command.Aside) error {
		hidden, err := c.reader.countHidden([]engine.Place{placeOf(a)})
		if hidden > 0 {
			return c.dropParked(f, a)
		}
		return err
	})
	return err
}

// lostBytesMax is about how much a group remembers of its losses.
const lostBytesMax = 4096

// WithLoss returns the body of a group's definition after one more loss.
func WithLoss(name string, body []byte, what string) ([]byte, error) {
	const more = "; and more"
	g, after, err := Decode(name, body)
	switch {
	case g.Lost == "":
		g.Lost = what
	case strings.HasSuffix(g.Lost, what), strings.HasSuffix(g.Lost, more):
	case len(g.Lost) < lostBytesMax:
		g.Lost += "; and " + what
	default:
		g.Lost += more
	}
	return Encode(&g, after), err
}
