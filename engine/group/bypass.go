package group

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// An event of one of the group's BypassTypes does not wait for a parked event, but goes into its stream's
// queue. Once it is handled or parked there, it is marked as ahead. When the stream catches up, it
// passes the marked events and removes their marks. An event that leaves the queue in another way, as
// by a rewind, has no mark and so is still part of its stream.
//
// How far the streams were searched is not stored. A new leader searches all that wait, and the
// marks keep it from delivering an event twice.

// bypassSearch is what is left to search for bypassing events.
type bypassSearch struct {
	types      []string
	confirms   func(context.Context, record.Stored) (bool, error) // Options.Bypasses
	streams    map[string]firn.Position                           // each from a position on
	parkedFrom firn.Position                                      // also the streams of the events that are parked from here on; 0: none
}

func newBypassSearch(types []string, counts *command.Counts, o *Options) bypassSearch {
	s := bypassSearch{types: types, confirms: o.Bypasses, streams: map[string]firn.Position{}}
	if len(types) > 0 && counts.Waiting > 0 {
		s.parkedFrom = 1
	}
	return s
}

// include adds the events of a stream from a position on.
func (s *bypassSearch) include(stream string, from firn.Position) {
	if len(s.types) > 0 {
		s.streams[stream] = min(from, cmp.Or(s.streams[stream], from), cmp.Or(s.parkedFrom, from))
	}
}

// searchedThrough lowers a position to before all that is left to search.
func (s *bypassSearch) searchedThrough(p firn.Position) firn.Position {
	if s.parkedFrom > 0 {
		p = min(p, s.parkedFrom-1)
	}
	for _, from := range s.streams {
		p = min(p, from-1)
	}
	return p
}

// takeBypassTypes starts the search again if the types have changed.
func (c *Coordinator) takeBypassTypes() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.newBypassTypes {
		c.bypass, c.newBypassTypes = newBypassSearch(c.group.BypassTypes, &c.counts, &c.o), false
	}
}

// proposeBypassing continues the search, and proposes a step with what it finds.
func (c *Coordinator) proposeBypassing(ctx context.Context) (err error) {
	s := &c.bypass
	if isDone := len(s.streams) == 0 && s.parkedFrom == 0; isDone || !c.probeAt.IsZero() {
		return nil
	}
	if err := s.includeParked(&c.reader); err != nil {
		return err
	}
	// The newest come first, so that they do not wait for the archive.
	streams := slices.SortedFunc(maps.Keys(s.streams), func(a, b string) int { return cmp.Compare(s.streams[b], s.streams[a]) })
	f := c.separateFlight()
	for _, stream := range streams[:min(len(streams), asidePage)] {
		if err = c.searchStream(ctx, f, stream); err != nil || len(f.step.Added) >= stepAsidesMax {
			break
		}
	}
	if len(f.step.Added) > 0 {
		c.propose(f)
	} else if err == nil {
		c.poke()
	}
	return err
}

// includeParked adds the streams of the next parked events, once the earlier ones are searched.
func (s *bypassSearch) includeParked(rd *reader) error {
	if s.parkedFrom == 0 || s.searchedThrough(s.parkedFrom) < s.parkedFrom-1 {
		return nil
	}
	page, err := rd.engine.Asides(rd.group, command.AsideParked, engine.AsidesFrom(rd.group, command.AsideParked, s.parkedFrom), asidePage)
	if err != nil {
		return err
	}
	for _, a := range page.Asides {
		s.parkedFrom = a.Position + 1
		if a.Holds {
			s.include(string(a.Stream), a.Position+1)
		}
	}
	if page.Next == nil {
		s.parkedFrom = 0
	}
	return nil
}

// searchStream reads one batch of a stream. After an error it has changed nothing.
func (c *Coordinator) searchStream(ctx context.Context, f *flight, stream string) error {
	holder, held, err := c.o.Engine.HeldBy(c.name, stream)
	if err != nil {
		return err
	}
	from := max(c.bypass.streams[stream], holder.Position+1)
	if !held || holder.State != command.AsideParked || from > c.through {
		delete(c.bypass.streams, stream)
		return nil
	}
	events, through, err := c.bypass.readBypassing(ctx, &c.reader, c.selection, stream, from, c.through)
	if err != nil {
		return err
	}
	found, err := c.reader.standings(events)
	if err != nil {
		return err
	}
	for i := range found {
		if s := &found[i]; s.waitsForParked() {
			c.sendAhead(f, s, holder.Replay)
		}
	}
	c.bypass.streams[stream] = through + 1
	if through >= c.through {
		delete(c.bypass.streams, stream)
	}
	return nil
}

func (s *bypassSearch) readBypassing(ctx context.Context, rd *reader, g *firn.Group, stream string, from, until firn.Position) (found []engine.Place, through firn.Position, _ error) {
	q := streamQuery(g, stream, 0)
	q.From = firn.PositionPoint(from)
	follower, err := rd.engine.FollowWithHidden(q, until)
	if err != nil {
		return nil, 0, err
	}
	defer follower.Rest()
	b, err := follower.Next(ctx, rd.now())
	if err != nil {
		return nil, 0, err
	}
	for i := range b.Events {
		e := &b.Events[i]
		if bypasses, err := s.bypasses(ctx, e); err != nil {
			return nil, 0, err
		} else if bypasses {
			found = append(found, engine.Place{Stream: stream, Revision: e.Revision, Position: e.Position})
		}
	}
	return found, b.Through, nil
}

func (s *bypassSearch) bypasses(ctx context.Context, e *engine.Followed) (bool, error) {
	if e.Change || len(e.Bytes) == 0 {
		return false, nil
	}
	d, err := draftOf(&e.Stored)
	if err != nil || !slices.Contains(s.types, string(d.Type)) {
		return false, err
	}
	if s.confirms == nil {
		return true, nil
	}
	return s.confirms(ctx, e.Stored)
}

// sendAhead lets an event that the flow has read overtake the parked one that it waits for.
func (c *Coordinator) sendAhead(f *flight, s *standing, replay bool) {
	c.enqueue(f, s, replay)
	c.queues.changed[s.Stream] = struct{}{}
	c.reach = max(c.reach, s.Position) // the flow does not know of marks, so it must not read it again
}

// passAhead continues a stream after an event that has overtaken it. If that was parked, the stream
// stops there, as if it had been delivered in order.
func (c *Coordinator) passAhead(f *flight, it *item, settings *firn.Group) error {
	s, err := c.reader.standingOf(placesOf([]*item{it})[0])
	if err != nil {
		return err
	}
	if !s.isApart() || s.stream.turn != nil { // an operation has come between, so the lane is read again
		return c.postpone(f, it)
	}
	if s.mark != nil {
		c.remove(f, s.mark)
	}
	if s.state != firn.DeliveryParked || settings.OnPark != firn.ParkStops {
		c.pass(f, it)
		return nil
	}
	c.remove(f, s.aside)
	holder := *s.aside
	holder.Holds, holder.Queued, holder.Replay = true, false, true
	c.hold(f, it, holder)
	return nil
}

// aheadEvents finds the events of a stream that are marked or queued, for positions in ascending order.
// In a group without marks it reads once.
type aheadEvents struct {
	engine        *engine.Engine
	group, stream string
	noneBefore    firn.Position
}

func (a *aheadEvents) has(p firn.Position) (bool, error) {
	if p < a.noneBefore {
		return false, nil
	}
	var next []command.Aside
	err := a.engine.ReadGroup(a.group, func(r *engine.GroupReader) (err error) {
		next, err = r.Queue(a.stream, p, 1)
		return err
	})
	if err != nil {
		return false, err
	}
	marks, err := a.engine.Asides(a.group, command.AsideAhead, engine.AsidesFrom(a.group, command.AsideAhead, p), 1)
	a.noneBefore = math.MaxUint64
	for _, aside := range append(next, marks.Asides...) {
		a.noneBefore = min(a.noneBefore, aside.Position)
	}
	return a.noneBefore == p, err
}
