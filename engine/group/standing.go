package group

import (
	"cmp"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// standing is what a group has stored about an event that it selects. It knows nothing of deliveries.
type standing struct {
	engine.Place
	stream *streamStanding

	state    firn.DeliveryState
	aside    *command.Aside // its own, if it has one
	mark     *command.Aside // says that it is ahead of its stream
	waitsFor *command.Aside
}

// streamStanding has the asides that a stream's events can wait for. Each may be nil.
type streamStanding struct {
	holder *command.Aside
	turn   *command.Aside // of the first event of its queue
}

func asideAt(state command.AsideState, e engine.Place) command.Aside {
	return command.Aside{State: state, Position: e.Position, Stream: []byte(e.Stream), Revision: e.Revision}
}

func placeOf(a *command.Aside) engine.Place {
	return engine.Place{Stream: string(a.Stream), Revision: a.Revision, Position: a.Position}
}

// deliversSince returns the position from which a group is known to have left out no event. The first
// step in VersionRedelivery stores it: earlier versions kept no record of drops and rewinds.
func deliversSince(p *engine.GroupProgress) firn.Position { return cmp.Or(p.Since, p.Through+1) }

// holds reports whether the stream has yet to catch up to a revision.
func (s *streamStanding) holds(revision uint64) bool {
	return s.holder != nil && s.holder.Revision <= revision
}

// turnOvertakes reports whether the first queued event is ahead of a holder in a state.
func (s *streamStanding) turnOvertakes(holder command.AsideState) bool {
	return s.turn != nil && s.holds(s.turn.Revision) && s.holder.State == holder
}

// isApart reports whether a stream that catches up leaves the event out. Without a mark, it was set
// aside while the group was unordered.
func (s *standing) isApart() bool {
	hasOwnAside := s.aside != nil && !s.aside.Holds
	return s.mark != nil || hasOwnAside
}

func (s *standing) isSettled() bool { return s.aside == nil && !s.state.Unhandled() }

func (s *standing) waitsForParked() bool {
	return s.waitsFor != nil && s.waitsFor.State == command.AsideParked
}

func (rd *reader) standingOf(e engine.Place) (standing, error) {
	all, err := rd.standings([]engine.Place{e})
	return all[0], err
}

// standings reads a few keys for each event, all as of one step.
func (rd *reader) standings(events []engine.Place) ([]standing, error) {
	if len(events) == 0 {
		return nil, nil
	}
	all := make([]standing, len(events))
	return all, rd.engine.ReadGroup(rd.group, func(r *engine.GroupReader) error {
		progress, err := r.Progress()
		if err != nil {
			return err
		}
		streams := map[string]*streamStanding{}
		for i, e := range events {
			if streams[e.Stream] == nil {
				if streams[e.Stream], err = readStreamStanding(r, e.Stream, 0); err != nil {
					return err
				}
			}
			all[i] = standing{Place: e, stream: streams[e.Stream]}
			if err := all[i].readAsides(r); err != nil {
				return err
			}
			all[i].decide(progress)
		}
		return nil
	})
}

func readStreamStanding(r *engine.GroupReader, stream string, queueFrom firn.Position) (s *streamStanding, err error) {
	s = &streamStanding{}
	if s.holder, err = r.Holder(stream); err != nil {
		return nil, err
	}
	queue, err := r.Queue(stream, queueFrom, 1)
	if len(queue) > 0 && err == nil {
		s.turn, err = r.Find(turnOf(queue[0]))
	}
	return s, err
}

func (s *standing) readAsides(r *engine.GroupReader) (err error) {
	if s.stream.holds(s.Revision) {
		if s.mark, err = r.Find(asideAt(command.AsideAhead, s.Place)); err != nil {
			return err
		}
	}
	var possible []command.Aside
	if queued := asideAt(command.AsideQueued, s.Place); s.stream.turn != nil {
		possible = append(possible, turnOf(queued), queued)
	}
	for _, state := range []command.AsideState{command.AsideParked, command.AsideDue, command.AsideDropped} {
		possible = append(possible, asideAt(state, s.Place))
	}
	for _, like := range possible {
		a, err := r.Find(like)
		if err != nil {
			return err
		}
		if a != nil && isOfEvent(a) {
			s.aside = a
			break
		}
	}
	return nil
}

// isOfEvent is false for a holder without a failure, which only says where its stream continues.
func isOfEvent(a *command.Aside) bool { return !a.Holds || wasAnswered(a) }

// decide is the only place that tells from the stored progress whether a group still gets an event.
func (s *standing) decide(progress *engine.GroupProgress) {
	_, isOpen := slices.BinarySearch(progress.Open, s.Position)
	switch own := cmp.Or(s.aside, &command.Aside{}); {
	case own.State == command.AsideParked:
		s.state = firn.DeliveryParked
	case own.State == command.AsideDropped:
		s.state = firn.DeliveryDropped
	case wasAnswered(own):
		s.state = firn.DeliveryRetrying
	case s.aside != nil:
		s.comesAfter(s.stream.turn)
	case s.stream.holds(s.Revision) && s.mark == nil:
		s.comesAfter(s.stream.holder, s.stream.turn)
	case isOpen || s.Position > progress.Through:
		s.comesAfter(s.stream.turn)
	case s.Position < deliversSince(progress):
		s.state = firn.DeliveryPassed
	default:
		s.state = firn.DeliveryHandled
	}
}

// comesAfter makes an event wait for the first of some asides that has failed. Without one it is pending.
func (s *standing) comesAfter(others ...*command.Aside) {
	s.state = firn.DeliveryPending
	if i := slices.IndexFunc(others, func(a *command.Aside) bool { return a != nil && wasAnswered(a) }); i >= 0 {
		s.state, s.waitsFor = firn.DeliveryWaiting, others[i]
	}
}
