package service

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/internal/security"
	"github.com/firndb/firn/server/internal/usage"
)

// Meter returns what a door adds the caller's load to, and then releases. It is nil for an unknown
// caller.
func (g Guard) Meter(ctx context.Context) *usage.Meter {
	table, err := g.s.Callers.currentTable()
	if err != nil {
		return nil
	}
	caller, _ := security.CallerOf(ctx)
	account, err := table.Resolve(caller, g.s.machineNow())
	if err != nil {
		return nil
	}
	return g.s.usage.Meter(usage.NameOf(account.Name))
}

// UsageTask collects the load by user. A node with doors must run it.
func (s *Service) UsageTask() task.Task { return s.usage.Task() }

// Usage returns this node's load by user. It has names only for a caller that may also list the
// connections and their users. It needs no leader.
func (g Guard) Usage(ctx context.Context) (*usage.Report, error) {
	if err := g.SeeFigures(ctx); err != nil {
		return nil, err
	}
	return g.s.usage.Report(g.Allowed(ctx, firn.RightOperate, "")), nil
}
