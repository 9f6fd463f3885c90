// Package task runs a node's background work.
//
// A [Task] is a name and a step. The step does one piece of work, and returns when the [Next] one
// is due. The [Runner] calls it, waits in between, backs off after a failure, logs, and keeps the
// last error for the node's status. So a test needs no runner and no clock: it calls the step.
//
//	runner.Run(ctx, task.Replica, task.Task{
//		Name:    "index-ids",
//		Step:    task.Every(5*time.Second, indexIDs),
//		Retry:   sleep.Constant(time.Minute),
//		Warning: "the index of ids was not updated",
//	})
//
// [WhileLeading] starts and stops the tasks of a leader.
package task

import (
	"context"
	"log/slog"
	"time"

	"github.com/firndb/firn/internal/sleep"
)

// Task is one kind of background work. Name and Step are required. Its row in
// docs/generated/tasks.md is generated from a comment above the literal: "Term task: Fires
// schedules. If it fails: Schedules fire late."
type Task struct {
	Name  string // as operators see it, such as "index-ids"
	Step  Step
	Delay time.Duration // before the first step

	// Retry replaces the pause that a failed step has returned. The step's wake-ups still end the
	// pause early. Without Retry the step's own pause applies, or one second if it has none.
	Retry sleep.Backoff

	// Warning is the log message for a failure. It says what the failure means for users.
	Warning string
	Level   slog.Leveler // of that message; default: slog.LevelWarn

	// Report gets the result of each step that was neither cancelled nor skipped.
	Report func(error)

	// Close is called when the task ends, even if no step has run.
	Close func()
}

// Step does one piece of work. It must return soon after ctx has ended; its error is then ignored.
// The steps of one task never overlap.
type Step func(ctx context.Context) (Next, error)

// Every returns a step that does work, and then pauses.
func Every(pause time.Duration, work func(context.Context) error) Step {
	return func(ctx context.Context) (Next, error) { return After(pause), work(ctx) }
}

// Scope says how long a task lives.
type Scope string

const (
	Node    Scope = "node"    // until the node stops
	Replica Scope = "replica" // until the store is closed, which an image or a repair also does
	Term    Scope = "term"    // until this node stops leading
)
