package engine

import (
	"context"
	"iter"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/fair"
)

// ScheduleCaller is the user who names a schedule. The zero value sees all schedules.
type ScheduleCaller = schedules.Caller

// Schedule is [firn.Scheduler].Schedule, among the schedules that a caller sees. The zero caller sees all.
func (e *Engine) Schedule(c ScheduleCaller, key string) (info firn.ScheduleInfo, err error) {
	if err := firn.CheckScheduleKey(key); err != nil {
		return info, err
	}
	err = e.store.ReadSchedules(func(r *schedules.Reader) (err error) {
		info, err = r.Show(c, key)
		return err
	})
	return info, err
}

// FindSchedules notes in each operation among the writes which schedule the caller means.
// Another schedule may be in its place when the operation is applied, so for a caller who
// does not see all of them it also notes the streams for which that was checked.
func (e *Engine) FindSchedules(c ScheduleCaller, writes []command.Write) error {
	return e.store.ReadSchedules(func(r *schedules.Reader) error { return r.Address(c, writes, e.ClusterVersion()) })
}

// CheckScheduleID returns an ErrIDReused for the id of an operation on a schedule that the
// caller does not see.
func (e *Engine) CheckScheduleID(c ScheduleCaller, id firn.ID) error {
	return e.store.ReadSchedules(func(r *schedules.Reader) error { return r.CheckOwnID(c, id) })
}

// ScheduleReceipt is what is kept of an operation on a schedule for good.
type ScheduleReceipt = schedules.Receipt

// ScheduleReceipt returns that of the operation with an id, if it was made.
func (e *Engine) ScheduleReceipt(id firn.ID) (made ScheduleReceipt, known bool, err error) {
	err = e.store.ReadSchedules(func(r *schedules.Reader) (err error) {
		made, known, err = r.Receipt(id)
		return err
	})
	return made, known, err
}

// RepeatedScheduleOps returns what a repetition of the operations answers at a time. The
// result of one that was never made is zero.
func (e *Engine) RepeatedScheduleOps(ops []*command.ScheduleOp, now time.Time) (results []firn.ScheduleResult, err error) {
	err = e.store.ReadSchedules(func(r *schedules.Reader) (err error) {
		results, _, err = r.Repetitions(ops, record.Micros(now), e.ClusterVersion(), func(*schedules.Schedule) (bool, error) { return true, nil })
		return err
	})
	return results, err
}

// Schedules is [firn.Scheduler].Schedules. keep, unless it is nil, says which schedules
// are yielded, and may change them.
func (e *Engine) Schedules(ctx context.Context, q firn.ScheduleQuery, keep func(*firn.ScheduleInfo) bool) iter.Seq2[firn.ScheduleInfo, error] {
	return func(yield func(firn.ScheduleInfo, error) bool) {
		err, count := q.Check(), uint64(0)
		for list := e.applier.Schedules().List(q); err == nil && list.More(); {
			var page []firn.ScheduleInfo
			err = fair.Pass(ctx)
			if err == nil {
				err = e.store.ReadSchedules(func(r *schedules.Reader) (err error) {
					page, err = list.Next(r)
					return err
				})
			}
			for i := 0; err == nil && i < len(page); i++ {
				if keep != nil && !keep(&page[i]) {
					continue
				}
				count++
				if !yield(page[i], nil) || count == q.Limit {
					return
				}
			}
		}
		if err != nil {
			yield(firn.ScheduleInfo{}, err)
		}
	}
}

// PendingSchedules yields the schedules that were pending at a position, as they were then. Their Writes
// are there only withTypes, and have only the types of the events. It is meant for a recent position.
func (s Sight) PendingSchedules(ctx context.Context, at firn.Position, withTypes bool) iter.Seq2[firn.ScheduleInfo, error] {
	return func(yield func(firn.ScheduleInfo, error) bool) {
		var list *schedules.Pending
		read := s.engine.scheduleReading(ctx)
		err := read(func(r *schedules.Reader) (err error) {
			list, err = r.Pending(at, withTypes)
			return err
		})
		for err == nil && list.More() {
			var page []firn.ScheduleInfo
			err = read(func(r *schedules.Reader) (err error) {
				page, err = list.Next(r)
				return err
			})
			for _, info := range page {
				if !yield(info, nil) {
					return
				}
			}
			if err == nil && list.Needs > 0 {
				list.Moves[list.Needs], err = s.engine.idAt(ctx, list.Needs)
			}
		}
		if err != nil {
			yield(firn.ScheduleInfo{}, err)
		}
	}
}

// idAt returns the id of an event that is committed, and perhaps not yet shown to readers.
func (e *Engine) idAt(ctx context.Context, p firn.Position) (firn.ID, error) {
	if err := e.WaitHead(ctx, p-1); err != nil {
		return firn.ID{}, err
	}
	stored, err := e.RecordAt(ctx, p)
	if err != nil {
		return firn.ID{}, err
	}
	event, err := new(record.Decoder).Event(stored.Stream, stored.Bytes)
	return event.ID, err
}

// ScheduleStatus is [firn.Scheduler].ScheduleStatus, without Now. It costs one seek.
func (e *Engine) ScheduleStatus() (firn.ScheduleStatus, error) {
	if err := e.store.Enter(); err != nil {
		return firn.ScheduleStatus{}, err
	}
	defer e.store.Leave()
	return e.applier.Schedules().Status()
}

// ScheduledEarlier returns a channel, for one receiver, that gets a value when a schedule
// may fire earlier than ScheduleStatus has said.
func (e *Engine) ScheduledEarlier() <-chan struct{} { return e.applier.Schedules().Earlier() }

// ReviewingSchedules reports whether the leader is to propose a [command.ReviewSchedules].
// ScheduledEarlier signals when that becomes true.
func (e *Engine) ReviewingSchedules() bool { return e.applier.Schedules().Reviewing() }

// KeptSchedule is a schedule whose writes are stored, whether or not it has ended.
type KeptSchedule = schedules.Kept

// KeptSchedules yields all of them. One may come twice.
func (e *Engine) KeptSchedules(ctx context.Context) iter.Seq2[KeptSchedule, error] {
	return e.keptSchedules(ctx, func() (schedules.Pages, error) { return schedules.NewWalk(), nil })
}

// schedulesShare is the fraction of Options.CacheBytes that the index of schedules may take in addition.
const schedulesShare = 8

// ScheduleSearch selects schedules by their streams and tags.
type ScheduleSearch = schedules.Search

// SearchSchedules is like KeptSchedules, but leaves out nearly all that are not selected.
func (e *Engine) SearchSchedules(ctx context.Context, s ScheduleSearch) iter.Seq2[KeptSchedule, error] {
	return e.keptSchedules(ctx, func() (schedules.Pages, error) {
		if _, err := e.IndexSchedules(ctx); err != nil {
			return nil, err
		}
		return e.scheduled.Search(e.scheduleReading(ctx), &s)
	})
}

// OpenSchedules yields the pending and failed schedules that append to a stream, with their writes.
func (e *Engine) OpenSchedules(ctx context.Context, stream string) iter.Seq2[firn.ScheduleInfo, error] {
	return func(yield func(firn.ScheduleInfo, error) bool) {
		for kept, err := range e.SearchSchedules(ctx, ScheduleSearch{Rules: e.TagRules(), Stream: stream}) {
			var info firn.ScheduleInfo
			if kept.Open {
				err = e.store.ReadSchedules(func(r *schedules.Reader) (err error) {
					info, kept.Open, err = r.ShowKept(&kept)
					return err
				})
			}
			if err != nil {
				yield(firn.ScheduleInfo{}, err)
				return
			}
			if kept.Open && slices.Contains(info.Streams, stream) && !yield(info, nil) {
				return
			}
		}
	}
}

// IndexSchedules does in advance what SearchSchedules needs. It reports whether the condition of any
// schedule may name a tag.
func (e *Engine) IndexSchedules(ctx context.Context) (namesTag bool, _ error) {
	return e.scheduled.Update(e.scheduleReading(ctx), e.TagRules)
}

func (e *Engine) scheduleReading(ctx context.Context) schedules.Reading {
	return func(use func(*schedules.Reader) error) error {
		if err := e.store.Interrupted(ctx); err != nil {
			return err
		}
		return e.store.ReadSchedules(use)
	}
}

func (e *Engine) keptSchedules(ctx context.Context, open func() (schedules.Pages, error)) iter.Seq2[KeptSchedule, error] {
	return func(yield func(KeptSchedule, error) bool) {
		read := e.scheduleReading(ctx)
		pages, err := open()
		for err == nil && pages.More() {
			var page []KeptSchedule
			err = read(func(r *schedules.Reader) (err error) {
				page, err = pages.Next(r)
				return err
			})
			for i := 0; i < len(page) && err == nil; i++ {
				if !yield(page[i], nil) {
					return
				}
			}
		}
		if err != nil {
			yield(KeptSchedule{}, err)
		}
	}
}

// WritesSetBy returns the stored writes of the schedule that the operation with an id has set, if
// that was made. They are nil if a scavenge has removed them.
func (e *Engine) WritesSetBy(id firn.ID) (writes []command.Write, known bool, err error) {
	err = e.store.ReadSchedules(func(r *schedules.Reader) (err error) {
		writes, known, err = r.WritesSetBy(id)
		return err
	})
	return writes, known, err
}
