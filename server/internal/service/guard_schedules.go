package service

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/fixedtext"
	"github.com/firndb/firn/server/internal/security"
)

// scheduleCaller returns a user as the engine needs it to tell schedules with one key apart.
func scheduleCaller(a *security.Account) engine.ScheduleCaller {
	if a.Admin() {
		return engine.ScheduleCaller{Name: a.Name}
	}
	return engine.ScheduleCaller{Name: a.Name, Sees: func(streams []string) bool { return mayAppendToAll(a, streams) }}
}

// scheduleViewer is like scheduleCaller, for a call that changes nothing.
func scheduleViewer(a *security.Account) engine.ScheduleCaller {
	c := scheduleCaller(a)
	if c.Sees != nil {
		c.Sees = func(streams []string) bool { return seesSchedule(a, streams) }
	}
	return c
}

func mayAppendToAll(a *security.Account, streams []string) bool {
	return coversEach(a, firn.RightAppend, streams)
}

// seesSchedule also admits who may define and read, since a schema can refuse a schedule's events.
func seesSchedule(a *security.Account, streams []string) bool {
	return mayAppendToAll(a, streams) || a.Defines() && coversEach(a, firn.RightRead, streams)
}

func coversEach(a *security.Account, right firn.Rights, streams []string) bool {
	return !slices.ContainsFunc(streams, func(stream string) bool { return !a.Covers(right, stream) })
}

// requireScheduleOps finds the schedules that a user with limited rights means. It refuses
// to set a schedule again that the user has seen only in part, which would drop the rest.
func (g Guard) requireScheduleOps(a *security.Account, writes []command.Write) error {
	if !command.HasSchedules(writes) {
		return nil
	}
	r, err := g.s.current()
	if err != nil {
		return err
	}
	_, ops := command.SplitSchedules(writes)
	for _, op := range ops {
		if _, err := firn.ParseID(op.CausationID); err != nil || op.Action != firn.ScheduleSet {
			continue
		}
		if old, err := r.Engine.Schedule(scheduleCaller(a), op.CausationID); err == nil && old.Key == op.Key {
			if withhold(a, &old); old.Withheld {
				return firn.ScheduleWithheld(op.Key)
			}
		}
	}
	return r.Engine.FindSchedules(scheduleCaller(a), writes)
}

// withhold removes from a schedule what a user may not read, unless the user has set it:
// conditions on other streams, events, and a reason that could quote either.
func withhold(a *security.Account, info *firn.ScheduleInfo) {
	mayJudge := func(w firn.Write) bool {
		if w.Condition != nil {
			return requireCondition(a, w.Condition) == nil
		}
		return a.Covers(firn.RightRead, w.Stream) || a.Covers(firn.RightAppend, w.Stream)
	}
	hidesConditions := slices.ContainsFunc(info.Writes, func(w firn.Write) bool { return !mayJudge(w) })
	if info.Actor != a.Name {
		all := len(info.Writes)
		info.Writes = slices.DeleteFunc(info.Writes, func(w firn.Write) bool {
			return !mayJudge(w) || len(w.Drafts) > 0 && !a.Covers(firn.RightRead, w.Stream)
		})
		info.Withheld = len(info.Writes) < all
	}
	switch {
	case info.State == firn.ScheduleSkipped && hidesConditions:
		info.Reason.Message = "a condition or an expectation did not hold; users who may read the streams of all its conditions see which"
	case info.Reason != nil && info.Reason.Kind != firn.ErrConflict && info.Withheld:
		info.Reason.Message = info.Reason.Kind.String() + "; users who may read all of the schedule see the details"
	}
}

// seesListed reports whether a user may see a schedule of a list, and withholds its reason
// as Schedule would.
func seesListed(e *engine.Engine, a *security.Account, info *firn.ScheduleInfo) bool {
	if !seesSchedule(a, info.Streams) {
		return false
	}
	if info.Reason == nil || a.CoversAll(firn.RightRead, "") {
		return true
	}
	whole, err := e.Schedule(scheduleViewer(a), info.ID.String())
	if err != nil || whole.ID != info.ID { // it was replaced meanwhile
		info.Reason.Message = info.Reason.Kind.String()
		return true
	}
	withhold(a, &whole)
	info.Reason = whole.Reason
	return true
}

func (g Guard) requireSchedules(ctx context.Context, c *firn.Consistency) (principal, error) {
	who, err := g.identifyAt(ctx, c)
	if err == nil {
		err = g.refused(who, who.maySeeSchedules())
	}
	return who, err
}

func (who principal) maySeeSchedules() error {
	if who.Defines() {
		return nil
	}
	return who.Require(firn.RightAppend, "see schedules", "")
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
	return g.showSchedule(ctx, r, who, key)
}

func (g Guard) showSchedule(ctx context.Context, r *Replica, who principal, key string) (firn.ScheduleInfo, error) {
	info, err := r.Engine.Schedule(scheduleViewer(who.Account), key)
	withhold(who.Account, &info)
	g.s.addCause(ctx, r, &info, func(stream string) bool { return who.Covers(firn.RightRead, stream) })
	return info, err
}

// Schedules is [Service.Schedules], without those that the caller may not see.
func (g Guard) Schedules(ctx context.Context, q firn.ScheduleQuery) iter.Seq2[firn.ScheduleInfo, error] {
	who, err := g.requireSchedules(ctx, &q.Consistency)
	if err != nil {
		return failed[firn.ScheduleInfo](err)
	}
	r, err := g.s.current()
	if err != nil {
		return failed[firn.ScheduleInfo](err)
	}
	list := g.s.schedules(ctx, q, func(info *firn.ScheduleInfo) bool { return seesListed(r.Engine, who.Account, info) })
	return whileAllowed(g, who, withCauses(list, func(id string) (firn.ScheduleInfo, error) { return g.showSchedule(ctx, r, who, id) }))
}

// CancelSchedules is [Store.CancelSchedules], for those that the caller may change.
func (g Guard) CancelSchedules(ctx context.Context, prefix string) (uint64, error) {
	who, err := g.require(ctx, firn.RightAppend, "see schedules", "")
	if err != nil {
		return 0, err
	}
	own := func(ctx context.Context, q firn.ScheduleQuery) iter.Seq2[firn.ScheduleInfo, error] {
		return g.s.schedules(ctx, q, func(info *firn.ScheduleInfo) bool { return mayAppendToAll(who.Account, info.Streams) })
	}
	return cancelSchedules(ctx, own, g.AppendDrafts, prefix)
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
	action := "resume schedules"
	if paused {
		action = "pause schedules"
	}
	return g.auditAction(who, action, g.s.pauseSchedules(ctx, who.Name, paused))
}

// ScheduleStatus is [Service.ScheduleStatus]. Every user may know whether schedules fire.
func (g Guard) ScheduleStatus(ctx context.Context) (firn.ScheduleStatus, error) {
	status, failure := g.s.ScheduleStatus(ctx)
	who, err := g.identify(ctx)
	if err := cmp.Or(err, failure); err != nil {
		return firn.ScheduleStatus{}, err
	}
	if !countsSchedules(who) {
		status = firn.ScheduleStatus{Paused: status.Paused, Now: status.Now}
	}
	return status, nil
}

// countsSchedules reports whether a user may know the numbers of all users' schedules.
func countsSchedules(who principal) bool {
	return who.CoversSome(firn.RightMetrics, "") || who.CoversAll(firn.RightAppend, "")
}

// failedSchedulesWarnings is for the status, which must not wait for a leader. The count is stored.
func (s *Service) failedSchedulesWarnings() []string {
	r, err := s.current()
	if err != nil {
		return nil
	}
	status, err := r.Engine.ScheduleStatus()
	if err != nil || status.Failed == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s (%d): they do not fire until they are retried; see firn schedule list --state failed", fixedtext.SchedulesFailed, status.Failed)}
}
