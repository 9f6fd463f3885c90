package server

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// firstDueMax is the most schedules that [Restored] lists.
const firstDueMax = 20

// pauseRestored pauses the schedules of a restored store, if any are pending: they may
// have fired, or been cancelled, since the backup. It notes in done which are due.
func pauseRestored(ctx context.Context, e *engine.Engine, done *Restored) error {
	status, err := e.ScheduleStatus()
	if status.Pending == 0 || err != nil {
		return err
	}
	done.SchedulesPending = status.Pending
	for info, err := range e.Schedules(ctx, firn.ScheduleQuery{DueBy: time.Now()}, nil) {
		if err != nil {
			return err
		}
		if done.SchedulesDue++; done.SchedulesDue <= firstDueMax {
			done.FirstDue = append(done.FirstDue, info)
		}
	}
	index, term := e.Applied()
	entry := command.AppendEntry(nil, 0, command.AppendItem(nil, &command.PauseSchedules{Paused: true}))
	_, err = e.Apply([]engine.Entry{{Index: index + 1, Term: term, Data: entry}})
	return err
}
