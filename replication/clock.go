package replication

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
)

// A larger difference than clockWarn is reported; a larger one than clockRefuse
// prevents a node from proposing.
const (
	clockWarn   = 2 * time.Second
	clockRefuse = 5 * time.Second
)

// clockError returns how far this node's clock is ahead of the median of the
// members' clocks, including its own. offsets are the other clocks minus this
// node's. believed is the result of the previous comparison. ok is false if
// less than a majority has answered.
func clockError(offsets []time.Duration, members int, believed time.Duration) (ahead time.Duration, ok bool) {
	if len(offsets) < max(1, members/2) {
		return 0, false
	}
	// Of two clocks, nobody can say which one is wrong. But a node knows whether its
	// own clock has jumped.
	low, high := aheadOfMedians(offsets)
	if (low - believed).Abs() < (high - believed).Abs() {
		return low, true
	}
	return high, true
}

// aheadOfMedians returns how far this node's clock is ahead of the lower and the higher
// median. They differ only for an even number of clocks.
func aheadOfMedians(offsets []time.Duration) (low, high time.Duration) {
	all := append([]time.Duration{0}, offsets...)
	slices.Sort(all)
	return -all[(len(all)-1)/2], -all[len(all)/2]
}

// clock is this node's wall clock, corrected by the other members' clocks. They
// are asked every second. In between, a clock that nobody can set measures the
// time. So a jump of the wall clock is noticed before the next entry gets its
// time. That matters because time never goes back: events with a time years
// ahead would give all later events at least this time.
//
// A node without other members has nobody to ask. It accepts a jump once its
// clock has run steadily for a while: see steadyFor.
type clock struct {
	now     func() time.Time     // set by Open, then only read
	elapsed func() time.Duration // the same; see Options
	trusted bool                 // the same: the wall clock is right by definition

	doubt atomic.Int64 // the last result of clockDoubt
	sure  atomic.Bool  // look.ahead rests on clocks that agreed, here or at another member

	mu       sync.Mutex
	compared bool // it was compared with a majority at least once
	alone    bool // there were no others to compare with
	last     look // the last one that was compared
	jumped   look // without other members: the first one after a jump; zero: there was none
	steady   look // the first one since the clock jumped by more than leapMin
}

const (
	steadyTime = 10 * time.Minute // the longest that a clock must run steadily after a jump
	leapMin    = time.Hour        // after a longer jump, scavenging might remove young events
)

// steadyFor returns how long a clock must run steadily after a jump. Accepting a wrong jump
// dates events wrongly for as long as the jump, so a longer wait would do more harm than it
// prevents. A jump of clockRefuse is accepted at once; subtracting it also covers the delay
// of the comparisons.
func steadyFor(jump time.Duration) time.Duration {
	return min(jump.Abs()-clockRefuse, steadyTime)
}

// look is a reading of the clock.
type look struct {
	micros int64         // wall clock, since 1970
	at     time.Duration // the same moment on the clock that nobody can set
	ahead  time.Duration // how far the wall clock was ahead of the others, as far as known
}

// after returns what the wall clock shows later, unless it jumps.
func (l *look) after(at time.Duration) time.Time {
	return time.UnixMicro(l.micros).Add(at - l.at)
}

// open initializes the clock without a comparison.
func (c *clock) open(now func() time.Time, elapsed func() time.Duration, trusted bool) {
	c.now, c.elapsed, c.trusted = now, elapsed, trusted
	c.last = look{micros: now().UnixMicro(), at: elapsed()}
	c.steady = c.last
}

// look reads the clock. A comparison uses the reading from its beginning,
// because the clock may jump while the others are being asked.
func (c *clock) look() look {
	c.mu.Lock()
	defer c.mu.Unlock()
	l := look{micros: c.now().UnixMicro(), at: c.elapsed()}
	if !c.trusted {
		l.ahead = c.last.ahead + c.last.jump(l)
	}
	if c.steady.jump(l).Abs() > leapMin {
		c.steady = l
	}
	return l
}

// jump returns by how much the wall clock jumped between two readings.
func (l *look) jump(later look) time.Duration {
	return time.Duration(later.micros-l.micros)*time.Microsecond - (later.at - l.at)
}

// stamp returns the time for an entry that is already being sent. If this
// node's clock is wrong, it is the others' time.
func (c *clock) stamp() int64 {
	l := c.look()
	if c.isOff(l.ahead) {
		return l.micros - l.ahead.Microseconds()
	}
	return l.micros
}

// report returns the wall clock and, if this node is sure of it, how far that is ahead.
func (c *clock) report() (micros int64, ahead *time.Duration) {
	sure := c.sure.Load() // first: it is set after the comparison that it speaks of
	l := c.look()
	if sure {
		ahead = &l.ahead
	}
	return l.micros, ahead
}

// isOff reports whether the clock is too wrong to give entries their time. A
// clock that is behind does no harm if there are no other members: the store's
// time never goes back.
func (c *clock) isOff(ahead time.Duration) bool {
	return ahead > clockRefuse || ahead < -clockRefuse && !c.isAlone()
}

func (c *clock) isAlone() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.alone
}

// compare stores the result of a comparison with the other members. If too few
// have answered (ok is false), the previous result stays in use.
func (c *clock) compare(seen look, ahead time.Duration, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.alone, c.jumped = false, look{}
	if ok {
		c.compared = true
		c.last = look{seen.micros, seen.at, ahead}
	}
}

// compareAlone compares the clock with its own past, because there are no other
// members. A jump is accepted once the clock has run steadily for long enough.
func (c *clock) compareAlone(seen look) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.alone = true
	if seen.ahead.Abs() > clockRefuse {
		if c.jumped == (look{}) || c.jumped.jump(seen).Abs() > clockRefuse {
			c.jumped = seen
		}
		if seen.at-c.jumped.at < steadyFor(seen.ahead) {
			return
		}
	}
	c.last, c.jumped = look{micros: seen.micros, at: seen.at}, look{}
}

// untilSteady returns how long the clock must still run steadily until a jump is
// accepted.
func (c *clock) untilSteady(jump time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.jumped == (look{}) {
		return steadyFor(jump)
	}
	return max(0, steadyFor(jump)-(c.elapsed()-c.jumped.at))
}

// isCompared reports whether the clock was compared with the others', or with its own
// past because there are none.
func (c *clock) isCompared() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.compared || c.alone
}

// SteadySince returns what this node's clock showed after it last jumped by more
// than an hour, or when the node was opened.
func (n *Node) SteadySince() time.Time {
	n.clock.look()
	n.clock.mu.Lock()
	defer n.clock.mu.Unlock()
	return time.UnixMicro(n.clock.steady.micros)
}

// timekeepers returns the other members whose clocks count: all voters, and the
// learners that are up. A read replica or a lost learner must not prevent
// appends.
func (n *Node) timekeepers() []member {
	return slices.DeleteFunc(n.others(), func(m member) bool {
		p := n.exchange.peer(m.ID)
		return !m.Voter && (!p.up || p.report.Replica)
	})
}

// isAlone reports whether there is no other member.
func (n *Node) isAlone() bool {
	members := n.members()
	return len(members) == 1 && string(members[0].ID) == n.o.ID
}

// judgeClock compares the reading of this node's clock from before the last
// exchange with the other members' clocks.
func (n *Node) judgeClock() {
	var offsets []time.Duration
	others, believed, sure := n.timekeepers(), n.looked.ahead, n.clock.sure.Load()
	for _, m := range others {
		p := n.exchange.peer(m.ID)
		if !p.up {
			continue
		}
		offsets = append(offsets, p.offset)
		if !sure && p.report.Ahead != nil { // this node's clock may have jumped while it was down
			believed, sure = *p.report.Ahead-p.offset, true
		}
	}
	if len(others) == 0 {
		n.clock.doubt.Store(0)
		n.clock.compareAlone(n.looked)
	} else {
		ahead, ok := clockError(offsets, len(others)+1, believed)
		if ok {
			n.clock.doubt.Store(int64(clockDoubt(offsets, len(others)+1, ahead)))
		}
		n.clock.compare(n.looked, ahead, ok)
		if low, high := aheadOfMedians(offsets); ok && (sure || low-high <= clockRefuse) {
			n.clock.sure.Store(true)
		}
	}
	ahead := n.clock.look().ahead
	if off := ahead.Abs() > clockWarn; off != n.clockWarned {
		n.clockWarned = off
		n.log.Warn("this node's clock offset crossed the warning threshold", "ahead", ahead, "off", off)
	}
}

// clockOff reports whether the clock is too wrong to give entries their time.
func (n *Node) clockOff() (ahead time.Duration, off bool) {
	ahead = n.clock.look().ahead.Round(time.Millisecond)
	return ahead, n.clock.isOff(ahead)
}

// checkClock is clockTrouble for callers that need the clock: it also starts the first
// comparison. Status must not, because each round of the exchange calls it.
func (n *Node) checkClock() *firn.Error {
	err := n.clockTrouble()
	if err != nil && !n.clock.isCompared() {
		n.exchange.now()
	}
	return err
}

// clockTrouble returns an error if this node's clock is too wrong to propose,
// or was never compared although there are other members.
func (n *Node) clockTrouble() *firn.Error {
	if ahead, off := n.clockOff(); off && n.clock.isAlone() {
		return firn.Errorf(firn.ErrUnavailable, "this node's clock jumped ahead by %v, and event timestamps are permanent; nothing was done. If the clock is wrong, correct it. If it is right, wait %v without another jump, or restart the node",
			ahead.Round(time.Second), n.clock.untilSteady(ahead).Round(time.Second))
	} else if off {
		return firn.Errorf(firn.ErrUnavailable, "this node's clock is %v ahead of the other members', and it refuses appends beyond %v in either direction; nothing was done. Correct the clock", ahead, clockRefuse)
	}
	if !n.clock.isCompared() && !n.isAlone() && len(n.timekeepers()) > 0 {
		return firn.Errorf(firn.ErrUnavailable, "this node was just started and has not compared its clock with the other members' yet; nothing was done, try again")
	}
	return nil
}
