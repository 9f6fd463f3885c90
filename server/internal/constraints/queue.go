package constraints

import (
	"container/list"
	"slices"
	"time"

	"github.com/firndb/firn"
)

// All functions of this file need Checker.mu.
//
// A request enters all its queues at once, at their ends or at their fronts. So the queues agree on
// one order of all requests, and the first request in that order never waits for another.

// stream is a stream with requests, or with a state in memory.
type stream struct {
	name string

	first, last *place     // its queue
	parked      []*request // that wait for its load, and are in no queue
	requests    int        // without an answer
	idle        *list.Element
	isReady     bool // it is in Checker.ready
	slow        bool // its last evaluation was

	lastFoundFor *request // only within findStreams

	committed state // rules is 0 if it is not in memory
	forgotten int   // how often; a load or a round from before that must not bring the state back
	loadBegan time.Time
	failedAt  time.Time // of its last load
	bucketReads

	round    *round // that holds it, and owns the next fields
	head     state  // after the appends that the round expects to be stored
	lastStep *step  // only within checkInvariants and copiedBytes
}

// place is a request's place in the queue of one stream.
type place struct {
	request   *request
	stream    *stream
	next      *place
	forgotten int // of the stream, when the request was taken
}

// admit queues a new request, or settles it.
func (c *Checker) admit(r *request) (queued bool) {
	switch {
	case c.ctx.Err() != nil:
		r.fail(errClosed)
	case !c.requestBytes.Allows(r.party, r.bytes):
		r.fail(firn.Errorf(firn.ErrBusy, "%d bytes of appends are waiting for constraint checks, and the limit is %d; nothing was stored, try again", c.requestBytes.Used(), requestBytesMax))
	default:
		c.findStreams(r)
	}
	if !r.settled {
		c.deadlines.arrivals++
		r.arrival = c.deadlines.arrivals
		c.requestBytes.Take(r.party, r.bytes)
		c.pushBack(r)
	}
	return !r.settled
}

// findStreams gives a request its steps and places, and starts to load their states. It settles
// a request that has none.
func (c *Checker) findStreams(r *request) {
	protections, _ := c.o.Engine.Protections()
	r.protections, r.places = protections, r.places[:0]
	for i := range r.appends {
		a, events := &r.appends[i], 0
		a.steps = a.steps[:0]
		for j := range a.writes {
			w := &a.writes[j]
			if fold := foldOf(protections, w); fold != "" {
				s := c.streamFor(w)
				a.steps = append(a.steps, step{write: w, fold: fold, stream: s, firstEvent: events})
				if s.lastFoundFor != r {
					s.lastFoundFor, r.places = r, append(r.places, place{request: r, stream: s})
				}
			}
			events += len(w.Records)
		}
	}
	if len(r.places) == 0 {
		r.bounce()
	}
	for _, p := range r.places {
		p.stream.lastFoundFor = nil
		c.pin(p.stream)
		if p.stream.committed.rules == 0 && c.loads.Allows(r.party, 1) {
			c.startLoad(p.stream, r.party)
		}
	}
}

// release ends a request's hold on memory. It is in no queue.
func (c *Checker) release(r *request) {
	c.requestBytes.Return(r.party, r.bytes)
	c.unpinAll(r)
}

func (c *Checker) pushBack(r *request) {
	for i := range r.places {
		p := &r.places[i]
		if p.next = nil; p.stream.first == nil {
			p.stream.first = p
		} else {
			p.stream.last.next = p
		}
		p.stream.last = p
		c.markReady(p.stream)
	}
}

// pushFront puts requests before all others, in their order.
func (c *Checker) pushFront(all []*request) {
	for _, r := range slices.Backward(all) {
		for i := range r.places {
			p := &r.places[i]
			if p.next = p.stream.first; p.next == nil {
				p.stream.last = p
			}
			p.stream.first = p
			c.markReady(p.stream)
		}
	}
}

// pop removes a request that is first in all its queues.
func (c *Checker) pop(r *request) {
	for _, p := range r.places {
		if p.stream.first = p.next; p.next == nil {
			p.stream.last = nil
		}
		c.markReady(p.stream)
	}
}

// markReady has the first request of a stream looked at.
func (c *Checker) markReady(s *stream) {
	if s.isReady || s.first == nil {
		return
	}
	s.isReady = true
	c.ready.Push(s.first.request.party, s)
	c.startBuilding()
}

func (c *Checker) startBuilding() {
	if !c.building && c.mayBuild() {
		c.building = true
		c.running.Go(c.buildRounds)
	}
}

// mayBuild keeps the backlog here, where parties take turns, rather than in the queue of the log. It
// also limits the copies of states.
func (c *Checker) mayBuild() bool {
	hasRoom := c.proposed.items < proposedBytesMax && c.proposed.copies <= c.o.StateBytes/4
	return hasRoom && c.ready.Len() > 0 && c.ctx.Err() == nil
}

// nextReady returns a request that is first in all its queues, and whose streams are in no round but
// the given one. It returns nil if there is none.
func (c *Checker) nextReady(own *round) *request {
	for c.ready.Len() > 0 {
		party, s, _ := c.ready.Pop()
		if s.first != nil && s.first.request.party != party { // it was marked for an earlier request
			c.ready.Push(s.first.request.party, s)
			continue
		}
		s.isReady = false
		if s.first != nil && s.first.request.mayJoin(own) {
			return s.first.request
		}
	}
	return nil
}

func (r *request) mayJoin(own *round) bool {
	if r.isHeld {
		return false
	}
	if r.isSlow() {
		own = nil
	}
	for i := range r.places {
		p := &r.places[i]
		if p.stream.first != p || p.stream.round != nil && p.stream.round != own {
			return false
		}
	}
	return true
}

func (r *request) isSlow() bool { return r.slow || r.hasSlowStream() }

func (r *request) hasSlowStream() bool {
	return slices.ContainsFunc(r.places, func(p place) bool { return p.stream.slow })
}

// takeAllWaiting fails the requests that are in no round.
func (c *Checker) takeAllWaiting() (all []*request) {
	take := func(r *request) {
		if !r.settled {
			r.fail(errClosed)
			all = append(all, r)
		}
	}
	for _, s := range c.streams {
		for p := s.first; p != nil; p = p.next {
			take(p.request)
		}
		for _, r := range slices.Concat(s.parked, c.deadlines.waiting[s]) {
			take(r)
		}
		s.first, s.last, s.parked = nil, nil, nil
	}
	clear(c.deadlines.waiting)
	return all
}
