package engine

import (
	"cmp"
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/record"
)

// applySchedules applies an item that concerns schedules. own is as in append.
func (a *applier) applySchedules(micros int64, own []int64, actor []byte, item command.Item) (command.Result, error) {
	if err := cmp.Or(a.needVersion3("a schedule"), checkActor(actor)); err != nil {
		return command.Result{}, err
	}
	if own != nil {
		return command.Result{}, firn.Errorf(firn.ErrInvalid, "an append with a time of its own cannot change schedules; send them in another append")
	}
	done, err := a.schedules.Apply(scheduleLog{a, micros}, a.batch, item)
	return command.Result{Appended: done}, err
}

// scheduleLog is the [schedules.Log] of an item whose events get the time micros.
type scheduleLog struct {
	a      *applier
	micros int64
}

func (l scheduleLog) Head() firn.Position { return l.a.progress.Head }
func (l scheduleLog) Clock() int64        { return l.a.proposed }
func (l scheduleLog) Time() int64         { return l.micros }
func (l scheduleLog) Defined() uint64     { return schedules.Fingerprint(l.a.definitions) }

func (l scheduleLog) Check(item *command.Append) error {
	_, item = l.a.takeConditions(nil, item)
	return l.a.check(item)
}

func (l scheduleLog) CheckCondition(c *firn.Condition) error {
	_, err := l.a.definitions.Rules().Compile(c.FailIfEventsMatch)
	return cmp.Or(c.CheckAfter(l.Head(), l.a.identity.History), err)
}

func (l scheduleLog) CheckOpen(stream string) error {
	if l.a.progress.Totals.Changes == 0 {
		return nil
	}
	s, err := l.a.state([]byte(stream))
	if err == nil && s.tombstoned() {
		return lookup.TombstonedError(stream, s.life.Tombstoned)
	}
	return err
}

func (l scheduleLog) Append(item *command.Append, accepted func() error) (firn.Appended, error) {
	result, err := l.a.appendEvents(l.micros, nil, item, accepted)
	return result.Appended, err
}

func (l scheduleLog) Record(actor []byte, own firn.Draft) error {
	system, err := l.a.state([]byte(firn.SchedulesStream))
	if err != nil {
		return err
	}
	return l.a.systemEvent(system, l.micros, actor, own)
}

func (e *Engine) readSchedules(use func(*schedules.Reader) error) error {
	if err := e.enter(); err != nil {
		return err
	}
	defer e.leave()
	return schedules.Read(e.db, use)
}

// Schedule is [firn.Scheduler].Schedule.
func (e *Engine) Schedule(key string) (info firn.ScheduleInfo, err error) {
	if err := firn.CheckScheduleKey(key); err != nil {
		return info, err
	}
	err = e.readSchedules(func(r *schedules.Reader) (err error) {
		info, err = r.Show(key)
		return err
	})
	return info, err
}

// ScheduleStreams returns the streams that an operation needs rights on because of the
// schedule that it would find now.
func (e *Engine) ScheduleStreams(op *command.ScheduleOp) (streams []string, err error) {
	err = e.readSchedules(func(r *schedules.Reader) error {
		s, err := r.Latest(op.Key)
		streams = s.Protected(op)
		return err
	})
	return streams, err
}

// RepeatedScheduleOps returns what a repetition of the operations answers at a time. The
// result of one that was never made is zero.
func (e *Engine) RepeatedScheduleOps(ops []*command.ScheduleOp, now time.Time) (results []firn.ScheduleResult, err error) {
	err = e.readSchedules(func(r *schedules.Reader) (err error) {
		results, _, err = r.Repetitions(ops, record.Micros(now))
		return err
	})
	return results, err
}

// Schedules is [firn.Scheduler].Schedules. keep, unless it is nil, says which schedules
// are yielded, and may change them.
func (e *Engine) Schedules(ctx context.Context, q firn.ScheduleQuery, keep func(*firn.ScheduleInfo) bool) iter.Seq2[firn.ScheduleInfo, error] {
	return func(yield func(firn.ScheduleInfo, error) bool) {
		err, count := q.Check(), uint64(0)
		for list := e.applier.schedules.Queue.List(q); err == nil && list.More(); {
			var page []firn.ScheduleInfo
			err = cmp.Or(ctx.Err(), e.readSchedules(func(r *schedules.Reader) (err error) {
				page, err = list.Next(r)
				return err
			}))
			for i := 0; err == nil && i < len(page); i++ {
				if keep != nil && !keep(&page[i]) {
					continue
				}
				if count++; !yield(page[i], nil) || count == q.Limit {
					return
				}
			}
		}
		if err != nil {
			yield(firn.ScheduleInfo{}, err)
		}
	}
}

// ScheduleStatus is [firn.Scheduler].ScheduleStatus, without Now. It costs one seek.
func (e *Engine) ScheduleStatus() (firn.ScheduleStatus, error) {
	if err := e.enter(); err != nil {
		return firn.ScheduleStatus{}, err
	}
	defer e.leave()
	return e.applier.schedules.Queue.Status()
}

// ScheduledEarlier returns a channel, for one receiver, that gets a value when a schedule
// may fire earlier than ScheduleStatus has said.
func (e *Engine) ScheduledEarlier() <-chan struct{} { return e.applier.schedules.Queue.Earlier() }

// DueSchedule is a pending schedule whose time has come.
type DueSchedule = schedules.Due

// Due returns the command that fires the first schedules that are due at a time, or nil
// if there are none. refuse returns why one must not be appended under the definitions
// in force, or nil. One that decides by derived tags waits until their rules are in force.
func (e *Engine) Due(now time.Time, refuse func(*DueSchedule) *firn.Error) (*command.Fire, error) {
	if err := e.enter(); err != nil {
		return nil, err
	}
	definitions := e.published.Load().Definitions
	due, err := e.applier.schedules.Queue.Due(now, func(c *firn.Condition) bool {
		_, err := definitions.Rules().Compile(c.FailIfEventsMatch)
		return err != nil
	})
	e.leave()
	if len(due) == 0 || err != nil {
		return nil, err
	}
	fire := &command.Fire{Defined: schedules.Fingerprint(definitions)}
	for i := range due {
		due[i].Refusal = refuse(&due[i])
		fire.Firings = append(fire.Firings, due[i].Firing)
	}
	return fire, nil
}

// eraseSchedules is the part of a sweep that concerns schedules.
func (e *Engine) eraseSchedules(ctx context.Context) (err error) {
	for eraser := schedules.NewEraser(); err == nil && eraser.More() && e.published.Load().MayHide(); {
		err = cmp.Or(e.interrupted(ctx), e.readSchedules(func(r *schedules.Reader) error {
			l := e.reader()
			defer l.Close()
			return eraser.Step(e.deleteBeside, r, &l)
		}))
	}
	return err
}
