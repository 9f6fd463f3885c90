package wire

import "github.com/firndb/firn"

// Schedule asks for the latest schedule with a key. The answer is ScheduleIs.
type Schedule struct{ Key string }

func (*Schedule) Kind() Kind { return KindSchedule }

// ScheduleIs answers Schedule.
//
//	[schedule info, writes array of write; withheld bool]
type ScheduleIs struct {
	Info   firn.ScheduleInfo // its Writes are not sent
	Writes []Write
}

func (*ScheduleIs) Kind() Kind { return KindScheduleIs }

func (m *ScheduleIs) fields(c *codec) {
	outer := c.begin(length(2, m.Info.Withheld))
	c.tagged(&m.Info)
	c.writesIn(&m.Writes, newAppendRoom(), true)
	c.bool(&m.Info.Withheld)
	c.end(outer)
}

// Schedules asks for a list of schedules. The node answers with ScheduleList frames as far
// as the credit allows, then End.
type Schedules struct {
	Query  firn.ScheduleQuery `wire:"inline"`
	Credit uint64
}

func (*Schedules) Kind() Kind { return KindSchedules }

// ScheduleList is a part of the answer to Schedules.
type ScheduleList struct{ Schedules []firn.ScheduleInfo }

func (*ScheduleList) Kind() Kind { return KindScheduleList }

// CancelSchedules cancels schedules by the beginning of their keys. The answer is Counted.
type CancelSchedules struct{ Prefix string }

func (*CancelSchedules) Kind() Kind { return KindCancelSchedules }

// ScheduleStatusIs answers ScheduleStatus.
type ScheduleStatusIs struct {
	Status firn.ScheduleStatus `wire:"inline"`
}

func (*ScheduleStatusIs) Kind() Kind { return KindScheduleStatusIs }
