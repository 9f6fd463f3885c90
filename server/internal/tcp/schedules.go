package tcp

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/wire"
)

func (j job) schedule() (wire.Message, error) {
	var m wire.Schedule
	if err := wire.ParseInto(&m, j.body.B); err != nil {
		return nil, err
	}
	info, err := j.conn.server.backend.Schedule(j.call.ctx, m.Key)
	if err != nil {
		return nil, err
	}
	writes, err := command.EncodeWrites(j.call.ctx, info.Writes)
	return &wire.ScheduleIs{Info: info, Writes: wire.WritesOf(writes)}, err
}

func (j job) schedules() (wire.Message, error) {
	var m wire.Schedules
	if err := wire.ParseInto(&m, j.body.B); err != nil {
		return nil, err
	}
	return list[firn.ScheduleInfo]{
		items:   j.conn.server.backend.Schedules(j.call.ctx, m.Query),
		size:    scheduleBytes,
		message: func(some []firn.ScheduleInfo) wire.Message { return &wire.ScheduleList{Schedules: some} },
	}.answer(j, m.Credit)
}

func scheduleBytes(s *firn.ScheduleInfo) int {
	bytes := len(s.Key) + len(s.Actor)
	for _, stream := range s.Streams {
		bytes += len(stream) + 5
	}
	if s.Reason != nil {
		bytes += len(s.Reason.Message)
	}
	return bytes
}

func (j job) cancelSchedules() (wire.Message, error) {
	var m wire.CancelSchedules
	if err := wire.ParseInto(&m, j.body.B); err != nil {
		return nil, err
	}
	n, err := j.conn.server.backend.CancelSchedules(j.call.ctx, m.Prefix)
	return &wire.Counted{Count: n}, err
}

func (j job) pauseOrResumeSchedules() (wire.Message, error) {
	if err := wire.ParseInto(&wire.Plain{Is: j.header.Kind}, j.body.B); err != nil {
		return nil, err
	}
	do := j.conn.server.backend.PauseSchedules
	if j.header.Kind == wire.KindResumeSchedules {
		do = j.conn.server.backend.ResumeSchedules
	}
	return &wire.Plain{Is: wire.KindDone}, do(j.conn.ctx)
}

func (j job) scheduleStatus() (wire.Message, error) {
	if err := wire.ParseInto(&wire.Plain{Is: j.header.Kind}, j.body.B); err != nil {
		return nil, err
	}
	status, err := j.conn.server.backend.ScheduleStatus(j.call.ctx)
	return &wire.ScheduleStatusIs{Status: status}, err
}
