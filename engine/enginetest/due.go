package enginetest

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// Due returns the command that fires the first schedules that are due at a time, or nil if there are
// none. refuse returns why one must not be appended, or nil.
func Due(e *engine.Engine, now time.Time, refuse func(*engine.DueSchedule) *firn.Error) (*command.Fire, error) {
	return DueExcept(e, now, func([]command.Write) bool { return false }, refuse)
}

// DueExcept is like [Due], and passes over the schedules whose writes have to wait.
func DueExcept(e *engine.Engine, now time.Time, waits func([]command.Write) bool, refuse func(*engine.DueSchedule) *firn.Error) (*command.Fire, error) {
	picked, err := e.NewFiringPicker(engine.FireSingly).Pick(now, func(writes []command.Write) engine.FiringPace {
		if waits(writes) {
			return engine.FiringStalled
		}
		return engine.FiringQuick
	})
	if len(picked.Batches) == 0 || err != nil {
		return nil, err
	}
	return picked.Batches[0].Fire(refuse), nil
}
