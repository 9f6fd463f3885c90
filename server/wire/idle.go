package wire

import (
	"time"

	"github.com/firndb/firn"
)

// FeatureIdle says that a node can wait until groups are idle.
const FeatureIdle = "idle"

// IdleGroupsMax limits the groups that one call waits for.
const IdleGroupsMax = 256

// WaitIdle waits until groups are idle at the same time.
//
//	[groups array of str, wait duration]
type WaitIdle struct {
	Groups []string
	Wait   time.Duration
}

// Kind is part of [Message].
func (*WaitIdle) Kind() Kind { return KindWaitIdle }

// AppendBody is part of [Message].
func (m *WaitIdle) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *WaitIdle) fields(c *codec) {
	later := c.begin(2)
	c.strings(&m.Groups, IdleGroupsMax)
	c.duration(&m.Wait)
	c.end(later)
}

// IdleIs answers WaitIdle.
//
//	[parked uint, retrying uint, next retry time]
type IdleIs struct{ Idle firn.Idle }

// Kind is part of [Message].
func (*IdleIs) Kind() Kind { return KindIdleIs }

// AppendBody is part of [Message].
func (m *IdleIs) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *IdleIs) fields(c *codec) {
	later := c.begin(3)
	c.uint(&m.Idle.Parked)
	c.uint(&m.Idle.Retrying)
	c.time(&m.Idle.NextRetry)
	c.end(later)
}
