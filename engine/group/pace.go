package group

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

// IsPaced reports whether a group has a rate or a concurrency.
func IsPaced(g *firn.Group) bool { return g.Rate.Events > 0 || g.Concurrency > 0 }

// DescribePace returns the limits of a paced group in words.
func DescribePace(g *firn.Group) string {
	switch {
	case g.Concurrency == 0:
		return "at most " + times.FormatRate(g.Rate)
	case g.Rate.Events == 0:
		return fmt.Sprintf("at most %d at once", g.Concurrency)
	}
	return fmt.Sprintf("at most %s, and %d at once", times.FormatRate(g.Rate), g.Concurrency)
}

// pace keeps a group to its Rate and Concurrency. It is guarded by the coordinator's mu.
//
// The limits are on handlers that start, so a paced group prefetches nothing; see [Consumer.most]. An
// event waits in the ready queue, where it has no lease and no attempt.
//
// Deliveries have turns, which are an interval apart. A delivery is never earlier than its turn, and
// never more than the tolerance later, because a later one moves the turn. So Rate.Events+1 deliveries
// span at least Rate.Events intervals less the tolerance, which is more than Rate.Per.
//
// The node cannot stop a handler. If a delivery ends without an answer before its lease does, it is an
// orphan, which counts against the concurrency until then.
type pace struct {
	turn, turnBefore time.Time // of the last two deliveries, on the store's clock
	newest           *item

	orphans map[uint64]time.Time // by the delivery's number: the end of its lease

	// The earlier leader's deliveries are unknown. Each event that it left unsettled may be an orphan.
	inherited      int
	inheritedUntil time.Time
	countThrough   firn.Position // inherited is only a limit until the group has read this far; 0: it has

	wakeAt time.Time // when time alone may allow a delivery; used only by the loop
}

// spacing returns the interval between the turns of a rate. It is up to 5% longer than the rate needs,
// so that a delay on the way to a provider does not put one call too many into the provider's period.
// The tolerance lets a high rate make up for late timers.
func spacing(r firn.Rate) (interval, tolerance time.Duration) {
	margin := min(r.Per/20, time.Second)
	return (r.Per+margin)/time.Duration(r.Events) + 1, min(margin/5, 10*time.Millisecond)
}

// inherit assumes that an earlier leader has delivered all that it could, just now.
func (p *pace) inherit(g *firn.Group, head firn.Position, clock *clock) {
	now := clock.machineNow()
	p.turn = clock.storeTime(now)
	if g.Concurrency > 0 {
		p.inherited, p.inheritedUntil, p.countThrough = int(g.Concurrency), now.Add(g.Lease), head
	}
}

// allows reports whether a delivery may start while others are unsettled.
func (p *pace) allows(g *firn.Group, unsettled int, clock *clock) bool {
	if g.Concurrency > 0 && unsettled+len(p.orphans)+p.inherited >= int(g.Concurrency) {
		return false
	}
	if g.Rate.Events == 0 {
		return true
	}
	// Deliveries that wait for the archive together would start together.
	isFetching := p.newest != nil && p.newest.fetching
	return !isFetching && !clock.now().Before(p.nextTurn(g.Rate))
}

func (p *pace) nextTurn(r firn.Rate) time.Time {
	interval, _ := spacing(r)
	return p.turn.Add(interval)
}

// spend gives a delivery the next turn.
func (p *pace) spend(r firn.Rate, it *item, now time.Time) {
	_, tolerance := spacing(r)
	p.turnBefore, p.turn, p.newest = p.turn, p.nextTurn(r), it
	if earliest := now.Add(-tolerance); p.turn.Before(earliest) {
		p.turn = earliest
	}
}

// refund takes back the turn of a delivery that no consumer will see, unless another has followed.
func (p *pace) refund(it *item) {
	if p.newest == it {
		p.turn, p.newest = p.turnBefore, nil
	}
}

// orphan notes a delivery that ends although its handler may be running.
func (p *pace) orphan(g *firn.Group, it *item) {
	if g.Concurrency > 0 && !it.fetching && !slices.Contains(it.consumer.got, it) {
		p.orphans[it.number] = it.deadline
	}
}

// keepPace delivers what the limits have come to allow. The loop calls it in each round.
func (c *Coordinator) keepPace() {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := &c.pace
	if p.wakeAt = (time.Time{}); !IsPaced(&c.group) {
		return
	}
	now := c.clock.machineNow()
	if v := &c.view; p.countThrough > 0 && v.known && v.through >= p.countThrough {
		p.inherited, p.countThrough = min(p.inherited, v.open+int(v.counts.Due)), 0
	}
	if now.Before(p.inheritedUntil) {
		p.wakeAt = p.inheritedUntil
	} else {
		p.inherited = 0
	}
	maps.DeleteFunc(p.orphans, func(_ uint64, end time.Time) bool { return !now.Before(end) })
	for _, end := range p.orphans {
		p.wakeAt = sooner(p.wakeAt, end)
	}
	p.wakeAt, now = c.clock.storeTime(p.wakeAt), c.clock.now()
	if p.turn.After(now) { // the clock was set back
		p.turn = now
	}
	c.dispatch()
	if r := c.group.Rate; r.Events > 0 && p.nextTurn(r).After(now) {
		p.wakeAt = sooner(p.wakeAt, p.nextTurn(r))
	}
}
