package wire

import (
	"math"

	"github.com/firndb/firn"
)

// Group asks for the progress of a group.
//
//	[group str]
type Group struct{ Name string }

func (*Group) Kind() Kind { return KindGroup }

func (m *Group) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Group) fields(c *codec) {
	later := c.begin(1)
	c.string(&m.Name)
	c.end(later)
}

// GroupInfo answers Group. The protocol has no floating-point numbers, so rates
// are in events per 1,000 seconds.
//
//	[group, passed uint, head uint, lag uint, lag exact bool, lag time duration, in flight uint, retrying uint,
//	 parked uint, waiting uint, consumers uint, delivered uint, settled uint, hidden uint, checkpoint uint,
//	 waiting events uint, waiting estimated bool]
//
// The last four are left out from the end while they are 0 or false.
type GroupInfo struct{ Info firn.GroupInfo }

func (*GroupInfo) Kind() Kind { return KindGroupInfo }

func (m *GroupInfo) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *GroupInfo) fields(c *codec) {
	i := &m.Info
	later := c.beginWith(13, max(oneIf(i.Hidden > 0), 2*oneIf(i.Checkpoint > 0), 3*oneIf(i.WaitingEvents > 0), 4*oneIf(i.WaitingEstimated)))
	c.group(&i.Group)
	c.position(&i.Passed)
	c.position(&i.Head)
	c.uint(&i.Lag)
	c.bool(&i.LagExact)
	c.duration(&i.LagTime)
	c.uint(&i.InFlight)
	c.uint(&i.Retrying)
	c.uint(&i.Parked)
	c.uint(&i.Waiting)
	c.uint32(&i.Consumers)
	c.rate(&i.Delivered)
	c.rate(&i.Settled)
	if later > 0 {
		c.uint(&i.Hidden)
		later--
	}
	if later > 0 {
		c.position(&i.Checkpoint)
		later--
	}
	if later > 0 {
		c.uint(&i.WaitingEvents)
		later--
	}
	if later > 0 {
		c.bool(&i.WaitingEstimated)
		later--
	}
	c.end(later)
}

// rateMax is the highest number up to which a float64 represents every integer.
const rateMax = 1 << 53

func (c *codec) rate(perSecond *float64) {
	if c.reading {
		*perSecond = float64(c.limited(rateMax, "rates: one is too high")) / 1000
	} else {
		c.out = appendUint(c.out, uint64(min(math.Round(max(*perSecond, 0)*1000), rateMax)))
	}
}
