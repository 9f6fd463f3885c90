package firn

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strings"
)

var _ Scheduler = (*memory)(nil)

// Schedule is [Scheduler].Schedule.
func (m *memory) Schedule(ctx context.Context, key string) (ScheduleInfo, error) {
	if err := CheckScheduleKey(key); err != nil {
		return ScheduleInfo{}, err
	}
	if err := m.lock(ctx, Consistency{}); err != nil {
		return ScheduleInfo{}, err
	}
	defer m.mu.Unlock()
	s := m.scheduleOf(&ScheduleOp{Key: key})
	if s == nil {
		return ScheduleInfo{}, ScheduleNotFound(key)
	}
	info := *s
	info.Streams, info.Writes = slices.Clone(s.Streams), complete(ctx, s.Writes)
	return info, nil
}

// Schedules is [Scheduler].Schedules.
func (m *memory) Schedules(ctx context.Context, q ScheduleQuery) iter.Seq2[ScheduleInfo, error] {
	return func(yield func(ScheduleInfo, error) bool) {
		err := q.Check()
		if err == nil {
			err = m.lock(ctx, q.Consistency)
		}
		if err != nil {
			yield(ScheduleInfo{}, err)
			return
		}
		var list []ScheduleInfo
		for _, s := range m.selectSchedules(q) {
			list = append(list, *s)
		}
		m.mu.Unlock()
		for _, info := range list {
			info.Streams, info.Writes = slices.Clone(info.Streams), nil
			if !yield(info, nil) {
				return
			}
		}
	}
}

func (m *memory) selectSchedules(q ScheduleQuery) (list []*ScheduleInfo) {
	state := cmp.Or(q.State, SchedulePending)
	compare := func(a, b ScheduleCursor) int {
		switch {
		case q.ByKey:
			return cmp.Compare(a.Key, b.Key)
		case state == SchedulePending:
			return cmp.Or(a.Due.Compare(b.Due), cmp.Compare(a.Key, b.Key))
		}
		return cmp.Compare(a.Position, b.Position)
	}
	for key, s := range m.schedules.latest {
		if s.State == state && strings.HasPrefix(key, q.Prefix) && (q.DueBy.IsZero() || !s.Due.After(q.DueBy)) && compare(s.Cursor(), q.After) > 0 {
			list = append(list, s)
		}
	}
	slices.SortFunc(list, func(a, b *ScheduleInfo) int { return compare(a.Cursor(), b.Cursor()) })
	if q.Limit > 0 {
		list = list[:min(q.Limit, uint64(len(list)))]
	}
	return list
}

// CancelSchedules is [Scheduler].CancelSchedules.
func (m *memory) CancelSchedules(ctx context.Context, prefix string) (uint64, error) {
	if err := CheckCancelPrefix(prefix); err != nil {
		return 0, err
	}
	if err := m.lock(ctx, Consistency{}); err != nil {
		return 0, err
	}
	defer m.mu.Unlock()
	open := m.selectSchedules(ScheduleQuery{Prefix: prefix, ByKey: true})
	open = append(open, m.selectSchedules(ScheduleQuery{Prefix: prefix, ByKey: true, State: ScheduleFailed})...)
	for _, s := range open {
		m.applyScheduleOp(&ScheduleOp{Action: ScheduleCancel, Key: s.Key, ID: NewID()})
	}
	return uint64(len(open)), nil
}

// PauseSchedules is [Scheduler].PauseSchedules.
func (m *memory) PauseSchedules(ctx context.Context) error { return m.pauseSchedules(ctx, true) }

// ResumeSchedules is [Scheduler].ResumeSchedules.
func (m *memory) ResumeSchedules(ctx context.Context) error { return m.pauseSchedules(ctx, false) }

func (m *memory) pauseSchedules(ctx context.Context, paused bool) error {
	if err := m.lock(ctx, Consistency{}); err != nil {
		return err
	}
	defer m.mu.Unlock()
	m.schedules.paused = paused
	m.fireDue()
	return nil
}

// ScheduleStatus is [Scheduler].ScheduleStatus.
func (m *memory) ScheduleStatus(ctx context.Context) (ScheduleStatus, error) {
	if err := m.lock(ctx, Consistency{}); err != nil {
		return ScheduleStatus{}, err
	}
	defer m.mu.Unlock()
	count := func(s ScheduleState) uint64 { return uint64(len(m.selectSchedules(ScheduleQuery{State: s}))) }
	status := ScheduleStatus{
		Paused: m.schedules.paused, Now: m.clock(),
		Pending: count(SchedulePending), Skipped: count(ScheduleSkipped), Failed: count(ScheduleFailed),
	}
	if status.Pending > 0 {
		status.Next = m.selectSchedules(ScheduleQuery{})[0].Due
	}
	return status, nil
}
