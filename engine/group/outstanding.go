package group

import (
	"cmp"
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// outstandingReadsMax bounds the events, and the asides, that one search for unhandled events looks at.
const outstandingReadsMax = 50_000

// Statuses returns the state of each event, without its id and type. For an event that the group does
// not select, only the state parked has a meaning.
func (c *Coordinator) Statuses(events []engine.Place) ([]firn.EventStatus, error) {
	found, err := c.reader.standings(events)
	if len(found) == 0 || err != nil {
		return nil, err
	}
	hidden, err := c.reader.hidesReason(events)
	if err != nil {
		return nil, err
	}
	notOwed, err := c.reader.hidden(events)
	if err != nil {
		return nil, err
	}
	all := make([]firn.EventStatus, len(found))
	unhandled := map[firn.Position]*firn.EventStatus{}
	for i := range found {
		all[i] = found[i].status()
		if hidden[i] {
			all[i].LastError = ""
		}
		if notOwed[i] && all[i].Failures == 0 {
			all[i].State = firn.DeliveryPassed
		}
		if all[i].State.Unhandled() {
			unhandled[all[i].Position] = &all[i]
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, it := range c.delivered {
		if e := unhandled[it.position]; e != nil {
			e.State, e.Time, e.WaitsFor = firn.DeliveryInFlight, c.clock.storeTime(it.deadline).UTC(), 0
		}
	}
	return all, nil
}

func (s *standing) status() firn.EventStatus {
	e := firn.EventStatus{Revision: firn.Revision(s.Revision), Position: s.Position, State: s.state}
	if a := s.aside; a != nil && wasAnswered(a) {
		e.Failures, e.LastError, e.Time = a.Attempts, string(a.Reason), record.Time(int64(max(a.Due, a.Parked)))
	}
	if s.waitsFor != nil {
		e.WaitsFor = firn.Revision(s.waitsFor.Revision)
	}
	return e
}

// Unhandled returns the first unhandled events of a stream that has had length events, with those that
// are hidden but still parked. more says that there may be others.
func (c *Coordinator) Unhandled(ctx context.Context, stream string, length uint64) (events []engine.Place, more bool, _ error) {
	s := &unhandledSearch{reader: &c.reader, stream: stream, settings: c.settings()}
	from, counts, err := s.addStored()
	if err != nil {
		return nil, false, err
	}
	if err := s.addLone(ctx, &counts, length); err != nil {
		return nil, false, err
	}
	if FollowsStream(&s.settings, stream) {
		q := streamQuery(&s.settings, stream, 0)
		q.From = firn.PositionPoint(from)
		if err := s.addRead(ctx, q, func(e *standing, hidden bool) bool { return !hidden && e.state.Unhandled() }); err != nil {
			return nil, false, err
		}
	}
	slices.SortFunc(s.found, func(a, b engine.Place) int { return cmp.Compare(a.Position, b.Position) })
	events = slices.Compact(s.found)
	return events[:min(len(events), firn.OutstandingMax)], s.more || len(events) > firn.OutstandingMax, nil
}

type unhandledSearch struct {
	reader   *reader
	stream   string
	settings firn.Group
	found    []engine.Place
	more     bool
}

// addStored adds the asides that are found by their stream. It returns the position before which all
// events without an aside are settled.
func (s *unhandledSearch) addStored() (from firn.Position, counts command.Counts, err error) {
	err = s.reader.engine.ReadGroup(s.reader.group, func(r *engine.GroupReader) error {
		progress, err := r.Progress()
		if err != nil {
			return err
		}
		from, counts = progress.Floor()+1, progress.Counts
		holder, err := r.Holder(s.stream)
		if err != nil {
			return err
		}
		if holder != nil {
			from = min(from, holder.Position)
		}
		if holder != nil && wasAnswered(holder) {
			s.found = append(s.found, placeOf(holder))
		}
		queue, err := r.Queue(s.stream, 0, firn.OutstandingMax+1)
		for i := range queue {
			s.found = append(s.found, placeOf(&queue[i]))
		}
		return err
	})
	return from, counts, err
}

// addLone adds the asides that hold no stream, which are found only by their position. It looks up the
// stream's events, unless the group has fewer asides than that.
func (s *unhandledSearch) addLone(ctx context.Context, counts *command.Counts, length uint64) error {
	states, asides := []command.AsideState{command.AsideDue}, counts.Due
	if counts.Parked > counts.Waiting {
		states, asides = append(states, command.AsideParked), asides+counts.Parked
	}
	if asides == 0 {
		return nil
	}
	if asides > max(length, asidePage) {
		return s.addRead(ctx, firn.Query{Stream: s.stream}, func(e *standing, _ bool) bool { return e.aside != nil && e.state.Unhandled() })
	}
	read := 0
	for a, err := range scanAsides(s.reader.engine, s.reader.group, 0, states...) {
		if err != nil {
			return err
		}
		if read == outstandingReadsMax {
			s.more = true
			break
		}
		read++
		if !a.Holds && string(a.Stream) == s.stream {
			s.found = append(s.found, placeOf(a))
		}
	}
	return nil
}

// addRead adds the first wanted events of a query.
func (s *unhandledSearch) addRead(ctx context.Context, q firn.Query, wanted func(e *standing, hidden bool) bool) error {
	head, _ := s.reader.engine.Head()
	follower, err := s.reader.engine.FollowWithHidden(q, head)
	if err != nil {
		return err
	}
	defer follower.Rest()
	enough := len(s.found) + firn.OutstandingMax
	for read := 0; follower.At() < head && read < outstandingReadsMax && len(s.found) <= enough; {
		b, err := follower.Next(ctx, s.reader.now())
		if err != nil {
			return err
		}
		read += len(b.Events)
		events := placesOfFollowed(slices.DeleteFunc(b.Events, func(e engine.Followed) bool { return e.Change }))
		hidden, err := s.reader.hidden(events)
		if err != nil {
			return err
		}
		found, err := s.reader.standings(events)
		if err != nil {
			return err
		}
		for i := range found {
			if wanted(&found[i], hidden[i]) {
				s.found = append(s.found, events[i])
			}
		}
	}
	s.more = s.more || follower.At() < head
	return nil
}
