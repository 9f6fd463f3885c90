package tcp

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// handlers has a function for each kind of request, except Append. It returns
// the frame that ends the call, or an error to end it with.
var handlers [256]func(job) (wire.Message, error)

func init() {
	handlers[wire.KindAppendAt] = job.appendAt
	handlers[wire.KindAppendHistory] = job.appendHistory
	handlers[wire.KindRead] = job.readEvents
	handlers[wire.KindStream] = job.stream
	handlers[wire.KindStreams] = job.streams
	handlers[wire.KindChange] = job.change
	handlers[wire.KindCopy] = job.copy
	handlers[wire.KindHead] = job.head
	handlers[wire.KindResolve] = job.resolve
	handlers[wire.KindStats] = job.stats
	handlers[wire.KindStatus] = job.status
	handlers[wire.KindWhoAmI] = job.whoAmI
	handlers[wire.KindConnections] = job.connections
	handlers[wire.KindAddNode] = job.addNode
	handlers[wire.KindRemoveNode] = job.changeNode
	handlers[wire.KindPromoteNode] = job.changeNode
	handlers[wire.KindTransfer] = job.changeNode
	handlers[wire.KindVerify] = job.verify
	handlers[wire.KindBackup] = job.backup
	handlers[wire.KindScavenge] = job.scavenge
	handlers[wire.KindPurge] = job.purge
	handlers[wire.KindLoad] = job.load
	handlers[wire.KindSaveSnapshot] = job.saveSnapshot
	handlers[wire.KindSnapshots] = job.snapshots
	handlers[wire.KindRemoveSnapshots] = job.removeSnapshots
	handlers[wire.KindDefine] = job.define
	handlers[wire.KindDefinitions] = job.definitions
	handlers[wire.KindState] = job.state
	handlers[wire.KindDiff] = job.diff
	handlers[wire.KindBlame] = job.blame
	handlers[wire.KindBisect] = job.bisect
	handlers[wire.KindSubscribe] = job.subscribe
	handlers[wire.KindCreateGroup] = job.defineGroup
	handlers[wire.KindUpdateGroup] = job.defineGroup
	handlers[wire.KindDeleteGroup] = job.deleteGroup
	handlers[wire.KindGroups] = job.groups
	handlers[wire.KindGroup] = job.groupInfo
	handlers[wire.KindConsume] = job.consume
	handlers[wire.KindSettle] = job.settle
	handlers[wire.KindParked] = job.parked
	handlers[wire.KindUnpark] = job.unpark
	handlers[wire.KindRewind] = job.rewind
	handlers[wire.KindWaitGroup] = job.waitGroup
	handlers[wire.KindSchedule] = job.schedule
	handlers[wire.KindSchedules] = job.schedules
	handlers[wire.KindCancelSchedules] = job.cancelSchedules
	handlers[wire.KindPauseSchedules] = job.pauseOrResumeSchedules
	handlers[wire.KindResumeSchedules] = job.pauseOrResumeSchedules
	handlers[wire.KindScheduleStatus] = job.scheduleStatus
}

func (j job) stream() (wire.Message, error) {
	var m wire.Stream
	if err := wire.ParseInto(&m, j.body.B); err != nil {
		return nil, err
	}
	info, err := j.conn.server.backend.Stream(j.call.ctx, m.Name, m.At, firn.Consistency{})
	return &wire.StreamInfo{Info: info}, err
}

func (j job) change() (wire.Message, error) {
	var m wire.Change
	if err := wire.ParseInto(&m, j.body.B); err != nil {
		return nil, err
	}
	// Like an append, a change cannot be cancelled once the backend has it.
	p, err := j.conn.server.backend.Change(j.conn.ctx, m.ID, m.Stream, m.Expect, m.Life)
	return &wire.Changed{Position: p}, err
}

func (j job) head() (wire.Message, error) {
	var m wire.Head
	if err := wire.ParseInto(&m, j.body.B); err != nil {
		return nil, err
	}
	p, at, err := j.conn.server.backend.Head(j.call.ctx, m.Consistency)
	return &wire.HeadAt{Position: p, Time: at}, err
}

func (j job) resolve() (wire.Message, error) {
	var m wire.Resolve
	if err := wire.ParseInto(&m, j.body.B); err != nil {
		return nil, err
	}
	p, open, err := j.conn.server.backend.Resolve(j.call.ctx, m.Point, m.Consistency)
	return &wire.Resolved{Position: p, Open: open}, err
}

func (j job) stats() (wire.Message, error) {
	if err := wire.ParseInto(&wire.Plain{Is: j.header.Kind}, j.body.B); err != nil {
		return nil, err
	}
	stats, err := j.conn.server.backend.Stats(j.call.ctx)
	return &stats, err
}
