package constraints

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/replication"
)

const (
	// A round takes no further request after so much time, or so many bytes. It then fits into one entry.
	roundTime  = 2 * time.Millisecond
	roundBytes = 256 << 10

	// An evaluation that takes longer starts again as a job, and holds up only its own streams.
	slowAfter     = 10 * time.Millisecond
	slowRoundsMax = 8 // at a time

	proposedBytesMax = 3 << 19 // the entries in flight, and the next one

	outdatedMax = 16
)

// round is some requests that are proposed together, and may build on each other.
type round struct {
	definitions   Definitions
	defined       firn.Position
	decoder       record.Decoder
	requests      []*request
	proposals     []replication.Proposal
	unanswered    atomic.Int32 // of the proposals
	cost          roundCost
	watch         stopwatch // of a slow round
	hasSlowStream bool      // likewise

	// The last evaluation, until its party is charged for it.
	party fair.Party
	took  time.Duration
}

// roundCost is the memory that a round holds until its results come, in bytes.
type roundCost struct {
	items  int
	copies int // of states
}

// buildRounds runs while requests are ready.
func (c *Checker) buildRounds() {
	for more := true; more; {
		r := &round{definitions: c.o.Definitions()}
		_, r.defined = r.definitions.Protections()
		c.fill(r)
		c.propose(r)
		c.mu.Lock()
		c.building = c.mayBuild()
		more = c.building
		c.mu.Unlock()
	}
}

// fill takes and evaluates the requests that are ready, until the round is full.
func (c *Checker) fill(r *round) {
	ctx, cancel := context.WithTimeout(c.ctx, roundTime+slowAfter)
	defer cancel()
	began := time.Now()
	for bytes, elapsed := 0, time.Duration(0); bytes < roundBytes && elapsed < roundTime; {
		next, failed := c.take(r)
		answerAll(failed)
		if next == nil {
			return
		}
		evaluated := c.addVerdicts(ctx, r, next, ctx.Err)
		r.party, r.took = next.party, time.Since(began)-elapsed
		if !evaluated {
			next.slow = !next.mustWait
			return // later requests for its streams must not overtake it
		}
		bytes, elapsed = bytes+next.bytes, elapsed+r.took
	}
}

// charge needs Checker.mu.
func (c *Checker) charge(r *round) {
	if r.took > 0 {
		c.ready.Charge(r.party, int64(r.took))
		r.took = 0
	}
}

// take adds the next request that is ready to a round, and returns it or nil. On the way it parks
// those that lack a state or must follow a schedule, starts slow ones, and collects those that have failed.
func (c *Checker) take(r *round) (next *request, failed []*request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.charge(r)
	protections, defined := c.o.Engine.Protections()
	if defined != r.defined || c.ctx.Err() != nil {
		return nil, nil
	}
	for {
		if next = c.nextReady(r); next == nil {
			return nil, failed
		}
		if c.deadlines.needsLook(next, r) {
			c.markReady(next.places[0].stream)
			c.lookAtSchedules(r)
			continue
		}
		c.pop(next)
		late := c.deadlines.lateStream(next)
		unloaded := slices.IndexFunc(next.places, func(p place) bool { return !p.stream.isLoaded(r.definitions) })
		switch {
		case next.ending != nil:
			next.settled, next.result, next.err = true, next.ending.result, next.ending.err
		case next.ctx.Err() != nil:
			next.fail(next.unsent())
		case !maps.Equal(next.protections, protections):
			c.unpinAll(next)
			c.findStreams(next)
			c.pushFront([]*request{next})
		case unloaded >= 0 && len(c.deadlines.waiting[late]) == 0: // or it would be parked before those
			c.park(next, next.places[unloaded].stream, r.definitions)
		case c.deadlines.err != nil && !next.isFire:
			next.fail(c.deadlines.err)
		case late != nil && late.round == r: // an earlier append may yet go around again, and must stay first
			c.pushFront([]*request{next})
			return nil, failed
		case late != nil:
			c.awaitDeadline(next, late)
		case next.isSlow():
			own := &round{definitions: r.definitions, defined: r.defined, hasSlowStream: next.hasSlowStream()}
			own.add(next)
			c.running.Go(func() { c.runSlow(own) })
			continue // that round owns the request, and answers it
		default:
			r.add(next)
			return next, failed
		}
		if next.settled {
			c.release(next)
			failed = append(failed, next)
		}
	}
}

// add needs Checker.mu.
func (r *round) add(next *request) {
	r.requests, next.maybeApplied = append(r.requests, next), true
	for i := range next.places {
		p := &next.places[i]
		if p.forgotten = p.stream.forgotten; p.stream.round == nil {
			p.stream.round, p.stream.head = r, p.stream.committed
		}
	}
}

// addVerdicts evaluates a request, and adds its proposal to the round. It returns false if ctx has
// ended, or the request must wait.
func (c *Checker) addVerdicts(ctx context.Context, r *round, next *request, beforeEvent func() error) bool {
	verdicts, err := c.evaluate(ctx, r, next, beforeEvent)
	switch {
	case errors.Is(err, errMustWait):
		next.mustWait = true
		return false
	case err != nil && ctx.Err() != nil:
		return false
	case err != nil:
		next.fail(err)
		return true
	}
	item := command.AppendItem(nil, &command.Checked{Item: next.item, Defined: r.defined, Erasures: next.erasures, Verdicts: verdicts, Term: next.term})
	r.cost.items += len(item)
	r.proposals = append(r.proposals, replication.Proposal{
		Context: next.ctx,
		Item:    item,
		Done: func(result command.Result, err error) {
			next.settled, next.result, next.err = true, result, err
			if r.unanswered.Add(-1) == 0 {
				c.finish(r)
			}
		},
	})
	return true
}

func (c *Checker) propose(r *round) {
	if len(r.requests) == 0 {
		return
	}
	c.mu.Lock()
	c.charge(r)
	c.countProposed(r.cost, 1)
	c.mu.Unlock()
	if len(r.proposals) > 0 {
		r.unanswered.Store(int32(len(r.proposals)))
		c.o.Log.ProposeTogether(r.proposals)
	} else {
		c.finish(r)
	}
}

// countProposed adds a round's cost, or with the sign -1 removes it. It needs Checker.mu.
func (c *Checker) countProposed(cost roundCost, sign int) {
	c.proposed.items += sign * cost.items
	c.proposed.copies += sign * cost.copies
	c.stateBytes += sign * cost.copies
	c.evict(c.o.StateBytes)
}

// finish releases a round's streams, and answers the requests that need no further round.
func (c *Checker) finish(r *round) {
	var again []*request
	settled, isFire := r.requests[:0], r.requests[0].isFire
	c.mu.Lock()
	c.countProposed(r.cost, -1)
	for _, next := range r.requests {
		c.endReservations(next)
		if c.learn(next); !next.settled && c.ctx.Err() != nil {
			next.fail(errClosed)
		}
		for _, p := range next.places {
			p.stream.round, p.stream.head = nil, state{}
			c.markReady(p.stream)
		}
		if next.settled {
			c.release(next)
			settled = append(settled, next)
		} else {
			next.maybeApplied, again = false, append(again, next)
			if next.mustWait {
				c.hold(next, c.awaitIndex)
			}
		}
	}
	if isFire {
		c.wakeForDeadlines()
	}
	c.pushFront(again)
	c.startBuilding()
	c.mu.Unlock()
	for _, next := range settled {
		next.offerSnapshots(r.definitions)
		c.explain(next)
		next.answer()
	}
}

// learn keeps the states that a request's result has committed, and drops those that it has shown to be
// outdated. If nothing was done for that reason, the request is no longer settled. It needs Checker.mu.
func (c *Checker) learn(r *request) {
	if !r.settled {
		return
	}
	isIntact := !slices.ContainsFunc(r.places, func(p place) bool { return p.forgotten != p.stream.forgotten })
	outdated, builtOnOthers := false, false
	for i, outcome := range r.result.Outcomes {
		steps := r.appends[i].steps
		for j := range steps {
			if outcome.Stored && isIntact {
				c.setCommitted(steps[j].stream, steps[j].after)
				r.due = append(r.due, steps[j].due...)
			}
			// A firing that builds on an earlier one of its own Fire stays outdated if that was cancelled.
			after := steps[j].before.base.After
			builtOnOthers = builtOnOthers || after != 0 && after < r.appends[0].ticket
		}
		for _, j := range outcome.Moved {
			c.forget(steps[j].stream)
		}
		outdated = outdated || outcome.Outdated
	}
	if !outdated || len(r.result.Appended.Schedules) > 0 { // the task proposes the rest of a Fire
		return
	}
	if !builtOnOthers {
		r.outdated++
	}
	givenUp := new(*command.ErrUnchecked) // a copy, which the caller does not propose again
	r.result = command.Result{Err: givenUp}
	r.settled = r.outdated >= outdatedMax
}
