package group

import (
	"context"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/planned"
)

// CheckPlan is [planned.Check] for a change of a group. Each new definition and each rewind makes a
// new version of the group. effect says which kinds of effect the change has.
func CheckPlan(ctx context.Context, e *engine.Engine, name string, effect ...any) error {
	d, _ := e.Definition(command.ClassGroup, name)
	progress, _ := e.GroupProgress(name)
	return planned.Check(ctx, planned.Of(name, d.Position, progress.RewoundAt, effect), "the group "+name+" has changed or moved")
}
