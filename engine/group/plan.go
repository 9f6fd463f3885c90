package group

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/planned"
)

// CheckPlan is [planned.Check] for a change of a group. Each new definition and each rewind makes a
// new version of the group. effect says which kinds of effect the change has.
func CheckPlan(ctx context.Context, e *engine.Engine, name string, effect ...any) error {
	d, _ := e.Definition(command.ClassGroup, name)
	progress, _ := e.GroupProgress(name)
	return planned.Check(ctx, "the group "+name+" has changed or moved", name, d.Position, progress.RewoundAt, effect)
}

// checkRewindPlan also refuses a skip that begins earlier than the plan's, whose limit is where that began.
func (c *Coordinator) checkRewindPlan(ctx context.Context, from, to firn.Position) error {
	if began, ok := planned.Limit(ctx); ok && from < to && uint64(from) < began {
		return planned.Outdated("the group " + c.name + " has moved back")
	}
	return CheckPlan(ctx, c.o.Engine, c.name, to, from < to)
}

// isInPlan leaves out an event that was parked after the plan's limit.
func isInPlan(ctx context.Context, a *command.Aside) bool {
	parkedBy, ok := planned.Limit(ctx)
	return !ok || a.Parked <= parkedBy
}
