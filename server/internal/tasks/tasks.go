// Package tasks has the background work that needs only a replica's engine and log: firing
// schedules, indexing, and putting rules for tags into force. Each task is a method of
// [Replica] that runs until its context ends. The table in service/tasks.go starts them.
package tasks

import (
	"log/slog"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/replication"
)

// Replica is what the tasks work on.
type Replica struct {
	Engine *engine.Engine
	Log    *replication.Node
	Logger *slog.Logger

	// Leading returns the term in which the node leads, 0 for none, and a channel that is
	// closed when that changes.
	Leading func() (term uint64, changed <-chan struct{})

	// Refuse returns why the events of a schedule must not be appended at a time, or nil.
	Refuse func(*engine.DueSchedule, time.Time) *firn.Error
}
