package server

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// PausedSchedules are those of a restored store. None fires until somebody resumes them.
type PausedSchedules struct {
	Pending, Due uint64
	FirstDue     []firn.ScheduleInfo // at most 20
}

const firstDueMax = 20

// pauseRestored pauses the schedules of a restored store, if any are pending: they may
// have fired, or been cancelled, since the backup. It notes in done which are due.
func pauseRestored(ctx context.Context, e *engine.Engine, done *Restored) error {
	status, err := e.ScheduleStatus()
	if status.Pending == 0 || err != nil {
		return err
	}
	paused := &PausedSchedules{Pending: status.Pending}
	done.Paused = paused
	for info, err := range e.Schedules(ctx, firn.ScheduleQuery{DueBy: time.Now()}, nil) {
		if err != nil {
			return err
		}
		if paused.Due++; paused.Due <= firstDueMax {
			paused.FirstDue = append(paused.FirstDue, info)
		}
	}
	index, term := e.Applied()
	entry := command.AppendEntry(nil, 0, command.AppendItem(nil, &command.PauseSchedules{Paused: true}))
	_, err = e.Apply([]engine.Entry{{Index: index + 1, Term: term, Data: entry}})
	return err
}
