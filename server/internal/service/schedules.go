package service

import (
	"context"
	"iter"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

var _, _ firn.Scheduler = Store{}, Guard{}

// findSchedules notes which schedules an actor with all rights means by the keys of its
// operations. For other users the guard has done that.
func (s *Service) findSchedules(actor string, writes []command.Write) error {
	i := slices.IndexFunc(writes, func(w command.Write) bool { return w.Schedule != nil })
	if i < 0 || writes[i].Schedule.Limited {
		return nil
	}
	r, err := s.current()
	if err != nil {
		return err
	}
	return r.Engine.FindSchedules(engine.ScheduleCaller{Name: actor}, writes)
}

// checkScheduling is checkAppend for an append with operations on schedules. What it
// schedules is checked like an append of its own.
func (s *Service) checkScheduling(ctx context.Context, writes []command.Write) (events int, err error) {
	others, ops := command.SplitSchedules(writes)
	if err := command.CheckScheduledSize(others, ops, s.options.AppendEventsMax, s.options.AppendBytesMax); err != nil {
		return 0, err
	}
	if err := command.CheckScheduleOps(ops); err != nil {
		return 0, err
	}
	r, err := s.current()
	if err != nil {
		return 0, err
	}
	for _, op := range ops {
		countsFromNow := op.Action != firn.ScheduleCancel && op.Due.IsZero()
		if countsFromNow {
			if err := r.Log.CheckNotBehind(); err != nil {
				return 0, err
			}
		}
		if op.Action == firn.ScheduleSet {
			if _, err := s.checkAppend(ctx, op.Writes); err != nil {
				return 0, err
			}
		}
		if err := planRecurrence(r, op); err != nil {
			return 0, err
		}
	}
	if len(others) == 0 {
		return 0, nil
	}
	return s.checkAppend(ctx, others)
}

// planRecurrence completes an operation with what Apply cannot compute.
func planRecurrence(r *Replica, op *command.ScheduleOp) error {
	if op.Recurrence.IsZero() && !op.DueIsDate {
		return nil
	}
	if _, _, err := r.Log.Leadership(); err != nil { // another node may not know the latest setting
		return err
	}
	now, _ := r.Log.AgreedTime() // the log refuses the entry if the clock is off
	return r.Engine.PlanRecurrence(op, now)
}

// refuseSchedule returns why the events of a schedule must not be appended now, or nil.
func (b *background) refuseSchedule(due *engine.DueSchedule, now time.Time) *firn.Error {
	s, e := b.service, b.replica.Engine
	account, err := s.Callers.table(e).ResolveActor(due.Actor, due.SetAt, now.Add(-s.options.TestClock.Ahead()))
	if err == nil {
		err = requireWrites(account, due.Writes)
	}
	if err == nil {
		err = s.shapes.schemas.of(e).fitAll(context.Background(), due.Writes)
	}
	if refused := asError(err); refused != nil {
		return firn.Errorf(refused.Kind, "%.1024s", refused.Message) // many of them must fit into one entry
	}
	return nil
}

// Schedule is [firn.Scheduler].Schedule.
func (s *Service) Schedule(ctx context.Context, key string) (firn.ScheduleInfo, error) {
	r, err := s.consistent(ctx, firn.Consistency{})
	if err != nil {
		return firn.ScheduleInfo{}, err
	}
	info, err := r.Engine.Schedule(engine.ScheduleCaller{}, key)
	s.addCause(ctx, r, &info, func(string) bool { return true })
	return info, err
}

// Schedules is [firn.Scheduler].Schedules.
func (s *Service) Schedules(ctx context.Context, q firn.ScheduleQuery) iter.Seq2[firn.ScheduleInfo, error] {
	return withCauses(s.schedules(ctx, q, nil), func(id string) (firn.ScheduleInfo, error) { return s.Schedule(ctx, id) })
}

func (s *Service) schedules(ctx context.Context, q firn.ScheduleQuery, keep func(*firn.ScheduleInfo) bool) iter.Seq2[firn.ScheduleInfo, error] {
	return func(yield func(firn.ScheduleInfo, error) bool) {
		r, err := s.consistent(ctx, q.Consistency)
		if err != nil {
			yield(firn.ScheduleInfo{}, err)
			return
		}
		r.Engine.Schedules(ctx, q, keep)(yield)
	}
}

// ScheduleStatus is [firn.Scheduler].ScheduleStatus.
func (s *Service) ScheduleStatus(ctx context.Context) (firn.ScheduleStatus, error) {
	r, err := s.consistent(ctx, firn.Consistency{})
	if err != nil {
		return firn.ScheduleStatus{}, err
	}
	status, err := r.Engine.ScheduleStatus()
	status.Now, _ = r.Log.AgreedTime()
	return status, err
}

// PauseSchedules is [firn.Scheduler].PauseSchedules.
func (s Store) PauseSchedules(ctx context.Context) error { return s.pauseSchedules(ctx, s.actor, true) }

// ResumeSchedules is [firn.Scheduler].ResumeSchedules.
func (s Store) ResumeSchedules(ctx context.Context) error {
	return s.pauseSchedules(ctx, s.actor, false)
}

func (s *Service) pauseSchedules(ctx context.Context, actor string, paused bool) error {
	_, err := s.propose(ctx, command.AppendItem(nil, &command.PauseSchedules{Paused: paused}))
	if err == nil {
		s.options.Logger.Info("schedules were paused or resumed", "paused", paused, "user", actor)
	}
	return err
}

// CancelSchedules is [firn.Scheduler].CancelSchedules.
func (s Store) CancelSchedules(ctx context.Context, prefix string) (uint64, error) {
	return cancelSchedules(ctx, s.Schedules, s.Append, prefix)
}

// cancelAtOnce is the number of schedules that one append of CancelSchedules cancels.
const cancelAtOnce = 512

// cancelSchedules cancels what a caller can list, with that caller's appends.
func cancelSchedules(ctx context.Context, list func(context.Context, firn.ScheduleQuery) iter.Seq2[firn.ScheduleInfo, error], send func(context.Context, ...firn.Write) (firn.Appended, error), prefix string) (cancelled uint64, err error) {
	if err := firn.CheckCancelPrefix(prefix); err != nil {
		return 0, err
	}
	for _, state := range []firn.ScheduleState{firn.SchedulePending, firn.ScheduleFailed} {
		for q := (firn.ScheduleQuery{State: state, Prefix: prefix, ByKey: true, Limit: cancelAtOnce}); ; {
			var writes []firn.Write
			for info, err := range list(ctx, q) {
				if err != nil {
					return cancelled, err
				}
				writes, q.After = append(writes, firn.CancelSchedule(info.ID.String())), info.Cursor() // others may have its key
			}
			if len(writes) == 0 {
				break
			}
			done, err := send(ctx, writes...)
			if err != nil {
				return cancelled, err
			}
			for _, r := range done.Schedules {
				if r.State == firn.ScheduleCancelled {
					cancelled++
				}
			}
		}
	}
	return cancelled, nil
}
