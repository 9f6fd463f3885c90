// Package tasks has the background work that needs only a replica's engine and log: firing
// schedules, indexing, and putting rules for tags into force. A method of [Replica] returns each
// task, and service/tasks.go runs them.
package tasks

import (
	"context"
	"log/slog"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/task"
)

// Replica is what the tasks work on.
type Replica struct {
	Proposer
	Logger *slog.Logger

	HasTestClock bool // then no schedule passes another

	// Refuse returns why the events of a schedule must not be appended at a time, or nil.
	Refuse func(*engine.DueSchedule, time.Time) *firn.Error
}

// OnDefinition asks for the next step when a definition has changed after a position.
func OnDefinition(e *engine.Engine, after firn.Position) task.Next {
	return task.When(func(ctx context.Context) error { return e.WaitDefined(ctx, after) })
}
