package wire

import "github.com/firndb/firn"

// Schedule asks for the latest schedule with a key. The answer is ScheduleIs.
//
//	[key str]
type Schedule struct{ Key string }

func (*Schedule) Kind() Kind { return KindSchedule }

func (m *Schedule) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Schedule) fields(c *codec) {
	later := c.begin(1)
	c.string(&m.Key)
	c.end(later)
}

// ScheduleIs answers Schedule.
//
//	[schedule, writes array of write, withheld bool]
type ScheduleIs struct {
	Info   firn.ScheduleInfo // its Writes are not sent
	Writes []Write
}

func (*ScheduleIs) Kind() Kind { return KindScheduleIs }

func (m *ScheduleIs) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *ScheduleIs) fields(c *codec) {
	later := c.beginWith(2, oneIf(m.Info.Withheld))
	c.scheduleInfo(&m.Info)
	c.writesIn(&m.Writes, newAppendRoom(), true)
	if later > 0 {
		c.bool(&m.Info.Withheld)
		later--
	}
	c.end(later)
}

// scheduleInfo has this layout:
//
//	schedule = [key str, id, state uint, due time, position uint, actor str, streams array of str, events uint,
//	            [error kind uint, message str] or nil, recurrence, fired uint, last due time]
func (c *codec) scheduleInfo(s *firn.ScheduleInfo) {
	recurs := !s.Recurrence.IsZero() || s.Fired > 0 || !s.LastDue.IsZero()
	later := c.beginWith(9, 3*oneIf(recurs))
	c.string(&s.Key)
	c.id(&s.ID)
	anyOf(c, &s.State)
	c.time(&s.Due)
	c.position(&s.Position)
	c.string(&s.Actor)
	c.strings(&s.Streams, writesMax)
	c.int(&s.Events)
	orNil(c, &s.Reason, func(e *firn.Error) {
		later := c.begin(2)
		anyOf(c, &e.Kind)
		c.string(&e.Message)
		c.end(later)
	})
	if later >= 3 {
		c.recurrence(&s.Recurrence)
		c.uint(&s.Fired)
		c.time(&s.LastDue)
		later -= 3
	}
	c.end(later)
}

// Schedules asks for a list of schedules. The node answers with ScheduleList frames as far
// as the credit allows, then End.
//
//	[state uint, prefix str, due by time, by key bool, after key str, after due time, after position uint,
//	 limit uint, consistency, credit uint]
type Schedules struct {
	Query  firn.ScheduleQuery
	Credit uint64
}

func (*Schedules) Kind() Kind { return KindSchedules }

func (m *Schedules) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Schedules) fields(c *codec) {
	later := c.begin(10)
	anyOf(c, &m.Query.State)
	c.string(&m.Query.Prefix)
	c.time(&m.Query.DueBy)
	c.bool(&m.Query.ByKey)
	c.string(&m.Query.After.Key)
	c.time(&m.Query.After.Due)
	c.position(&m.Query.After.Position)
	c.uint(&m.Query.Limit)
	c.consistency(&m.Query.Consistency)
	c.uint(&m.Credit)
	c.end(later)
}

// ScheduleList is a part of the answer to Schedules.
//
//	[schedules array of schedule]
type ScheduleList struct{ Schedules []firn.ScheduleInfo }

func (*ScheduleList) Kind() Kind { return KindScheduleList }

func (m *ScheduleList) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *ScheduleList) fields(c *codec) {
	later := c.begin(1)
	list(c, &m.Schedules, anyNumber, c.scheduleInfo)
	c.end(later)
}

// CancelSchedules cancels schedules by the beginning of their keys. The answer is Counted.
//
//	[prefix str]
type CancelSchedules struct{ Prefix string }

func (*CancelSchedules) Kind() Kind { return KindCancelSchedules }

func (m *CancelSchedules) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *CancelSchedules) fields(c *codec) {
	later := c.begin(1)
	c.string(&m.Prefix)
	c.end(later)
}

// ScheduleStatusIs answers ScheduleStatus.
//
//	[paused bool, now time, next time, pending uint, skipped uint, failed uint]
type ScheduleStatusIs struct{ Status firn.ScheduleStatus }

func (*ScheduleStatusIs) Kind() Kind { return KindScheduleStatusIs }

func (m *ScheduleStatusIs) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *ScheduleStatusIs) fields(c *codec) {
	later := c.begin(6)
	c.bool(&m.Status.Paused)
	c.time(&m.Status.Now)
	c.time(&m.Status.Next)
	c.uint(&m.Status.Pending)
	c.uint(&m.Status.Skipped)
	c.uint(&m.Status.Failed)
	c.end(later)
}
