package deploy

import (
	"context"
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

// CancelSchedules previews the cancellation of the schedules with some keys.
func (v *Previewer) CancelSchedules(ctx context.Context, ops []*firn.ScheduleOp) *Preview {
	p := &Preview{}
	v.step(ctx, p, "schedules", func(ctx context.Context) error {
		var c scheduleCount
		for _, op := range ops {
			info, err := v.Store.Schedule(ctx, op.Key)
			if err != nil && !errors.Is(err, firn.ErrNotFound) {
				return err
			}
			if err == nil {
				c.add(&info)
			}
			if isPending := err == nil && info.State == firn.SchedulePending; op.RequirePending && !isPending {
				p.refuse(firn.ErrConflict, "the schedule %q is not pending", op.Key)
			}
		}
		c.report(p)
		return nil
	})
	return p
}

// CancelPrefix previews the cancellation of the schedules whose keys have a prefix.
func (v *Previewer) CancelPrefix(ctx context.Context, prefix string) *Preview {
	p := &Preview{Refusal: firn.CheckCancelPrefix(prefix)}
	v.step(ctx, p, "schedules", func(ctx context.Context) error {
		var c scheduleCount
		for _, state := range []firn.ScheduleState{firn.SchedulePending, firn.ScheduleFailed} {
			for info, err := range v.Store.Schedules(ctx, firn.ScheduleQuery{State: state, Prefix: prefix, ByKey: true}) {
				if err != nil {
					return err
				}
				c.add(&info)
			}
		}
		c.report(p)
		return nil
	})
	return p
}

type scheduleCount struct{ schedules, events uint64 }

func (c *scheduleCount) add(s *firn.ScheduleInfo) {
	if s.State == firn.SchedulePending || s.State == firn.ScheduleFailed {
		c.schedules, c.events = c.schedules+1, c.events+uint64(s.Events)
	}
}

func (c *scheduleCount) report(p *Preview) {
	text := fmt.Sprintf("it cancels %s, with %s to append", dryrun.Count(c.schedules, "schedule"), dryrun.Count(c.events, "event"))
	p.add(dryrun.Finding{Kind: dryrun.Schedules, Subject: "schedules", Harmful: c.schedules > 0, Total: c.schedules, Changed: c.schedules, Text: text})
	if c.schedules > 0 {
		p.Undo = toUndo + "create the schedules again; firn schedule show prints their events until the next scavenge"
	}
}
