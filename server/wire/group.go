package wire

import (
	"math"

	"github.com/firndb/firn"
)

// Group asks for the progress of a group.
type Group struct{ Name string }

func (*Group) Kind() Kind { return KindGroup }

// GroupInfo answers Group. The protocol has no floating-point numbers, so rates
// are in events per 1,000 seconds.
type GroupInfo struct {
	Info firn.GroupInfo `wire:"inline"`
}

func (*GroupInfo) Kind() Kind { return KindGroupInfo }

// rateMax is the highest number up to which a float64 represents every integer.
const rateMax = 1 << 53

func (c *codec) rate(perSecond *float64) {
	n := uint64(min(math.Round(max(*perSecond, 0)*1000), rateMax))
	within(c, &n, 0, rateMax, "rates: one is too high")
	if c.reading {
		*perSecond = float64(n) / 1000
	}
}
