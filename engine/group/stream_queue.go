package group

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// A stream's queue has the events that are delivered outside the stream's order: those that bypass a
// parked event, and those that are delivered again. It is stored as asides of state queued.
//
//   - The first event of a queue also has a due aside, its turn, which keeps its attempts.
//   - A queue is delivered in order of position. An event that is parked leaves it.
//   - The queue comes first: meanwhile the stream's lane is postponed, as an aside that holds the stream.
//     That is due, but is not loaded before the queue has ended.
//   - Once a parked event is replayed or dropped, the queued events after it rejoin the stream.
//
// So a queued event is never in flight together with one of its stream's lane. A plain replay of an
// event that does not hold its stream uses neither, and so can be in flight beside them.

// streamQueues is what the loop knows of the queues.
type streamQueues struct {
	mayExist bool                // false spares other groups all reads
	loaded   map[string]*item    // at most one event of each queue
	waiting  []*item             // those of loaded that are not offered yet
	changed  map[string]struct{} // streams whose next turn or postponed lane may be due

	// from is where a queue begins, if that is known. A read from its start would step over the deleted
	// keys of all that it has delivered.
	from map[string]firn.Position
}

func newStreamQueues(mayExist bool) streamQueues {
	return streamQueues{mayExist: mayExist, loaded: map[string]*item{}, changed: map[string]struct{}{}, from: map[string]firn.Position{}}
}

func (it *item) isQueued() bool { return it.aside != nil && it.aside.Queued }

func turnOf(queued command.Aside) command.Aside {
	queued.State, queued.Queued = command.AsideDue, true
	return queued
}

// findQueues notices when the last queue has ended.
func (q *streamQueues) findQueues(rd *reader) error {
	if !q.mayExist || len(q.loaded)+len(q.from) > 0 {
		return nil
	}
	page, err := rd.engine.Asides(rd.group, command.AsideQueued, nil, 1)
	q.mayExist = len(page.Asides) > 0 || err != nil
	return err
}

func (q *streamQueues) readStream(rd *reader, stream string) (s *streamStanding, err error) {
	err = rd.engine.ReadGroup(rd.group, func(r *engine.GroupReader) (err error) {
		s, err = readStreamStanding(r, stream, q.from[stream])
		return err
	})
	return s, err
}

func (q *streamQueues) hasQueue(rd *reader, stream string) (bool, error) {
	if !q.mayExist || q.from[stream] > 0 {
		return q.mayExist, nil
	}
	s, err := q.readStream(rd, stream)
	return err == nil && s.turn != nil, err
}

// enqueue adds an event to its stream's queue. A step must add those of one stream in order.
func (c *Coordinator) enqueue(f *flight, s *standing, replay bool) {
	queued := asideAt(command.AsideQueued, s.Place)
	queued.Replay, queued.Settled = replay, s.isSettled()
	c.add(f, queued)
	if isFirst := s.stream.turn == nil || s.Position < s.stream.turn.Position; isFirst && !f.queued[s.Stream] {
		c.add(f, turnOf(queued))
	}
	f.queued[s.Stream], c.queues.mayExist = true, true
	delete(c.queues.from, s.Stream)
	if c.firstDue == 0 || s.Position < c.firstDue {
		c.firstDue = s.Position
	}
}

// dequeue takes an answered event out of its stream's queue, and gives the next one its turn.
func (c *Coordinator) dequeue(f *flight, it *item) error {
	c.remove(f, new(asideAt(command.AsideQueued, placeOf(it.aside))))
	return c.o.Engine.ReadGroup(c.name, func(r *engine.GroupReader) error {
		holder, err := r.Holder(it.stream)
		if err != nil {
			return err
		}
		if mark := asideAt(command.AsideAhead, placeOf(it.aside)); it.answer.rejoins {
			c.remove(f, &mark) // it has one if it was handled before
		} else if holder != nil && holder.Revision <= mark.Revision {
			c.add(f, mark)
		}
		queue, err := r.Queue(it.stream, c.queues.from[it.stream], 2)
		queue = slices.DeleteFunc(queue, func(a command.Aside) bool { return a.Position == it.position })
		if len(queue) == 0 || err != nil {
			delete(c.queues.from, it.stream)
			return err
		}
		c.queues.from[it.stream] = queue[0].Position
		turn, err := r.Find(turnOf(queue[0]))
		if turn == nil { // else it was first until an earlier event was added
			c.addSuccessor(f, turnOf(queue[0]))
		}
		return err
	})
}

// resumeQueued loads a turn that is due, if it is the first of its queue.
func (c *Coordinator) resumeQueued(ctx context.Context, turn *command.Aside) error {
	stream := string(turn.Stream)
	if c.queues.loaded[stream] != nil {
		return nil
	}
	s, err := c.queues.readStream(&c.reader, stream)
	if err != nil || s.turn == nil || s.turn.Position != turn.Position {
		return err
	}
	it, err := c.loadAlone(ctx, turn)
	if err != nil {
		return err
	}
	c.queues.loaded[stream], it.bypasses = it, s.turnOvertakes(command.AsideParked)
	if !s.turnOvertakes(command.AsideDue) {
		c.queues.waiting = append(c.queues.waiting, it)
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.answerUndelivered(it, answer{rejoins: true})
	return nil
}

// offerQueued offers the loaded events of which no other event of the stream can be in flight.
func (c *Coordinator) offerQueued() {
	c.queues.waiting = slices.DeleteFunc(c.queues.waiting, func(it *item) bool {
		if l := c.lanes[it.stream]; l != nil && len(l.items) > 0 {
			return false
		}
		c.offer(it)
		return true
	})
}

// yieldToQueues takes back the events that are ready in streams whose order a step has changed.
func (c *Coordinator) yieldToQueues(f *flight) {
	if len(f.queued)+len(f.released) == 0 || !c.queues.mayExist {
		return
	}
	for stream := range f.released {
		c.queues.changed[stream] = struct{}{}
	}
	yields := func(it *item) bool {
		isOrdered := it.lane != nil || it.isQueued()
		return isOrdered && (f.queued[it.stream] || f.released[it.stream])
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, it := range c.ready.takeIf(yields) {
		if it.lane != nil {
			c.answerUndelivered(it, answer{postponed: true})
			continue
		}
		c.drop(it) // another may be the first of its queue
		delete(c.alone, keyOf(it.aside))
		delete(c.queues.loaded, it.stream)
		c.queues.changed[it.stream] = struct{}{}
	}
}

// answerUndelivered passes an item to the next step. The caller holds mu.
func (c *Coordinator) answerUndelivered(it *item, a answer) {
	c.drop(it)
	it.answer = a
	c.answered = append(c.answered, it)
	c.poke()
}

// postpone sets a stream aside at the first item of its lane. That is no attempt.
func (c *Coordinator) postpone(f *flight, it *item) error {
	set := asideAt(command.AsideDue, placesOf([]*item{it})[0])
	if it.lane.aside != nil {
		stored, _, err := c.o.Engine.HeldBy(c.name, it.stream)
		if err != nil {
			return err
		}
		set = *it.lane.aside
		set.Reason = stored.Reason // it may have been erased since the lane was loaded
	}
	set.Holds, set.Due = true, uint64(max(0, c.o.Now().UnixMicro()))
	c.hold(f, it, set)
	return nil
}

// resumeChanged loads the next turn of each changed stream, or else its postponed lane. An event that has
// failed keeps its delay.
func (c *Coordinator) resumeChanged(ctx context.Context) error {
	for stream := range c.queues.changed {
		s, err := c.queues.readStream(&c.reader, stream)
		if err != nil {
			return err
		}
		most := activeMax
		if s.turn != nil && s.holds(s.turn.Revision) { // a timeout does not wait for a long redelivery
			most *= 2
		}
		switch next := cmp.Or(s.turn, s.holder); {
		case next == nil || next.State != command.AsideDue:
		case len(c.active)+len(c.alone) >= most, wasAnswered(next) && !s.turnOvertakes(command.AsideDue):
			c.dueAt = sooner(c.dueAt, time.UnixMicro(int64(next.Due)))
		default:
			if err := c.resume(ctx, next); err != nil {
				return err
			}
		}
		delete(c.queues.changed, stream)
	}
	return nil
}
