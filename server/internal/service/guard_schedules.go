package service

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/internal/security"
)

// requireScheduleOps checks that a user may append to the streams of the schedules that
// the operations find. Another schedule may have the key when they are applied, so it
// notes in each operation which streams it has checked.
func (g Guard) requireScheduleOps(a *security.Account, writes []command.Write) error {
	for i := range writes {
		op := writes[i].Schedule
		if op == nil {
			continue
		}
		r, err := g.s.current()
		if err != nil {
			return err
		}
		streams, err := r.Engine.ScheduleStreams(op)
		if err != nil {
			return err
		}
		if !mayAppendToAll(a, streams) {
			return firn.Errorf(firn.ErrForbidden, "the user %s may not change the schedule %.128q: that needs the right append on all its streams", a.Name, op.Key)
		}
		for _, w := range op.Writes {
			if len(w.Records) > 0 {
				streams = append(streams, string(w.Stream))
			}
		}
		slices.Sort(streams)
		op.Limited, op.Allowed = true, slices.Compact(streams)
	}
	return nil
}

func mayAppendToAll(a *security.Account, streams []string) bool {
	return !slices.ContainsFunc(streams, func(stream string) bool { return !a.Covers(firn.RightAppend, stream) })
}

// seesSchedule reports whether the caller may see a schedule. It removes the details of a
// conflict if they may be about a stream that the caller must not read.
func (who principal) seesSchedule(info *firn.ScheduleInfo) bool {
	if info.State == firn.ScheduleSkipped && !who.CoversAll(firn.RightRead, "") {
		info.Reason.Message = "a condition or an expectation did not hold; users who may read every stream see which"
	}
	return mayAppendToAll(who.Account, info.Streams)
}

func (g Guard) requireSchedules(ctx context.Context, c *firn.Consistency) (principal, error) {
	who, err := g.identifyAt(ctx, c)
	if err == nil {
		err = g.refused(who, who.Require(firn.RightAppend, "see schedules", ""))
	}
	return who, err
}

// Schedule is [Service.Schedule]. One that the caller may not see is not found.
func (g Guard) Schedule(ctx context.Context, key string) (firn.ScheduleInfo, error) {
	who, err := g.requireSchedules(ctx, &firn.Consistency{})
	if err != nil {
		return firn.ScheduleInfo{}, err
	}
	r, err := g.s.current()
	if err != nil {
		return firn.ScheduleInfo{}, err
	}
	info, err := r.Engine.Schedule(key)
	if err == nil && !who.seesSchedule(&info) {
		return firn.ScheduleInfo{}, firn.ScheduleNotFound(key)
	}
	return info, err
}

// Schedules is [Service.Schedules], without those that the caller may not see.
func (g Guard) Schedules(ctx context.Context, q firn.ScheduleQuery) iter.Seq2[firn.ScheduleInfo, error] {
	who, err := g.requireSchedules(ctx, &q.Consistency)
	if err != nil {
		return failed[firn.ScheduleInfo](err)
	}
	return g.s.schedules(ctx, q, who.seesSchedule)
}

// CancelSchedules is [Store.CancelSchedules], for those that the caller may see.
func (g Guard) CancelSchedules(ctx context.Context, prefix string) (uint64, error) {
	return cancelSchedules(ctx, g, g.AppendDrafts, prefix)
}

// PauseSchedules is [Store.PauseSchedules].
func (g Guard) PauseSchedules(ctx context.Context) error { return g.pauseSchedules(ctx, true) }

// ResumeSchedules is [Store.ResumeSchedules].
func (g Guard) ResumeSchedules(ctx context.Context) error { return g.pauseSchedules(ctx, false) }

func (g Guard) pauseSchedules(ctx context.Context, paused bool) error {
	who, err := g.require(ctx, firn.RightOperate, "pause or resume schedules", "")
	if err != nil {
		return err
	}
	return g.s.pauseSchedules(ctx, who.Name, paused)
}

// ScheduleStatus is [Service.ScheduleStatus]. Every user may know whether schedules fire.
func (g Guard) ScheduleStatus(ctx context.Context) (firn.ScheduleStatus, error) {
	status, failure := g.s.ScheduleStatus(ctx)
	who, err := g.identify(ctx)
	if err := cmp.Or(err, failure); err != nil {
		return firn.ScheduleStatus{}, err
	}
	if !who.CoversSome(firn.RightMetrics, "") && !who.CoversAll(firn.RightAppend, "") {
		status = firn.ScheduleStatus{Paused: status.Paused, Now: status.Now}
	}
	return status, nil
}
