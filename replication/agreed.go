package replication

import (
	"slices"
	"time"

	"github.com/firndb/firn"
)

// AgreedTime returns a time that the clocks of a majority have reached, so that one clock
// that is ahead cannot make anything happen early. It is not after the time that an entry
// would get now. If the node may not propose because of its clock, the time is only an
// estimate, and trusted is false.
func (n *Node) AgreedTime() (now time.Time, trusted bool) {
	trusted = n.checkClock() == nil // first: a comparison that ends in between must count below
	l := n.clock.look()
	ahead := max(0, l.ahead+time.Duration(n.clock.doubt.Load()))
	return time.UnixMicro(l.micros - ahead.Microseconds() + n.o.TestClock.Ahead().Microseconds()).UTC(), trusted
}

// clockDoubt returns how much more than ahead this node's clock is ahead of the latest
// time that a majority has reached. The arguments are those and the result of a successful
// clockError. The two differ while members are down. The doubt is limited, or a clock that
// is years behind would stop all schedules then.
func clockDoubt(offsets []time.Duration, members int, ahead time.Duration) time.Duration {
	all := append([]time.Duration{0}, offsets...)
	slices.Sort(all)
	return min(max(0, -all[len(all)-(members/2+1)]-ahead), clockRefuse)
}

// CheckNotBehind returns an error while this node's clock is known to be behind. A node
// without other members still appends then, but a duration that it counted from now
// would end early once the clock is corrected.
func (n *Node) CheckNotBehind() error {
	if behind := -n.clock.look().ahead; behind > clockRefuse {
		return firn.Errorf(firn.ErrUnavailable, "this node's clock is %v behind its earlier readings or the other members' clocks, so it refuses relative times; nothing was done. Use an absolute time, or correct the clock. A single node accepts its clock after %v without another jump",
			behind.Round(time.Second), steadyFor(behind).Round(time.Second))
	}
	return nil
}
