package wire

import "github.com/firndb/firn"

// FeatureOutstanding says that a node answers Outstanding.
const FeatureOutstanding = "outstanding"

// Outstanding asks what is yet to happen for a stream.
//
//	[stream str, from uint, count uint]
type Outstanding struct{ Query firn.OutstandingQuery }

// Kind implements [Message].
func (*Outstanding) Kind() Kind { return KindOutstanding }

// AppendBody implements [Message].
func (m *Outstanding) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Outstanding) fields(c *codec) {
	later := c.begin(3)
	c.string(&m.Query.Stream)
	c.revision(&m.Query.From)
	c.uint(&m.Query.Count)
	c.end(later)
}

// OutstandingIs answers Outstanding.
//
//	[schedules array of open schedule, more schedules bool, schedules paused bool, groups array of stream group,
//	 restricted bool]
//	open schedule = [schedule, types array of str, correlation id str]
//	stream group = [group str, paused bool, consumers uint, may consume bool, events array of status, more bool]
//	status = [revision uint, position uint, id, type str, state str, failures uint, last error str, time,
//	          waits for uint]
type OutstandingIs struct{ Outstanding firn.Outstanding }

// Kind implements [Message].
func (*OutstandingIs) Kind() Kind { return KindOutstandingIs }

// AppendBody implements [Message].
func (m *OutstandingIs) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *OutstandingIs) fields(c *codec) {
	o := &m.Outstanding
	later := c.begin(5)
	list(c, &o.Schedules, anyNumber, c.streamSchedule)
	c.bool(&o.MoreSchedules)
	c.bool(&o.SchedulesPaused)
	list(c, &o.Groups, anyNumber, c.streamGroup)
	c.bool(&o.Restricted)
	c.end(later)
}

func (c *codec) streamSchedule(s *firn.StreamSchedule) {
	later := c.begin(3)
	c.scheduleInfo(&s.ScheduleInfo)
	c.strings(&s.Types, anyNumber)
	c.string(&s.CorrelationID)
	c.end(later)
}

func (c *codec) streamGroup(g *firn.StreamGroup) {
	later := c.begin(6)
	c.string(&g.Group)
	c.bool(&g.Paused)
	c.uint32(&g.Consumers)
	c.bool(&g.MayConsume)
	list(c, &g.Events, anyNumber, c.eventStatus)
	c.bool(&g.More)
	c.end(later)
}

func (c *codec) eventStatus(e *firn.EventStatus) {
	later := c.begin(9)
	c.revision(&e.Revision)
	c.position(&e.Position)
	c.id(&e.ID)
	c.string(&e.Type)
	c.string((*string)(&e.State))
	c.uint32(&e.Failures)
	c.string(&e.LastError)
	c.time(&e.Time)
	c.revision(&e.WaitsFor)
	c.end(later)
}
