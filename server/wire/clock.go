package wire

import "github.com/firndb/firn"

// FeatureClock says that a node answers Clock and AdvanceClock. Without a test clock it refuses them.
const FeatureClock = "test-clock"

// AdvanceClock moves the test clock.
//
//	[id, by duration, jump bool, groups array of str]
type AdvanceClock struct{ Advance firn.Advance }

// Kind is part of [Message].
func (*AdvanceClock) Kind() Kind { return KindAdvanceClock }

// AppendBody is part of [Message].
func (m *AdvanceClock) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *AdvanceClock) fields(c *codec) {
	later := c.begin(4)
	c.id(&m.Advance.ID)
	c.duration(&m.Advance.By)
	c.bool(&m.Advance.Jump)
	c.strings(&m.Advance.Groups, IdleGroupsMax)
	c.end(later)
}

// ClockIs answers Clock and AdvanceClock.
//
//	[now time, ahead duration, schedules paused bool]
type ClockIs struct{ Status firn.ClockStatus }

// Kind is part of [Message].
func (*ClockIs) Kind() Kind { return KindClockIs }

// AppendBody is part of [Message].
func (m *ClockIs) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *ClockIs) fields(c *codec) {
	later := c.begin(3)
	c.time(&m.Status.Now)
	c.duration(&m.Status.Ahead)
	c.bool(&m.Status.SchedulesPaused)
	c.end(later)
}
