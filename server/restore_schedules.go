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
// have fired, or been cancelled, since the backup.
func pauseRestored(e *engine.Engine, done *Restored) error {
	status, err := e.ScheduleStatus()
	if status.Pending == 0 || err != nil {
		return err
	}
	done.Paused = &PausedSchedules{}
	index, term := e.Applied()
	entry := command.AppendEntry(nil, 0, command.AppendItem(nil, &command.PauseSchedules{Paused: true}))
	_, err = e.Apply([]engine.Entry{{Index: index + 1, Term: term, Data: entry}})
	return err
}

// count notes how many schedules are pending, and which are due.
func (p *PausedSchedules) count(ctx context.Context, e *engine.Engine) error {
	status, err := e.ScheduleStatus()
	if err != nil {
		return err
	}
	p.Pending = status.Pending
	for info, err := range e.Schedules(ctx, firn.ScheduleQuery{DueBy: time.Now()}, nil) {
		if err != nil {
			return err
		}
		if p.Due++; p.Due <= firstDueMax {
			p.FirstDue = append(p.FirstDue, info)
		}
	}
	return nil
}
