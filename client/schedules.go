package client

import (
	"context"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/wire"
)

var _ firn.Scheduler = (*Client)(nil)

// Schedule returns the latest schedule with a key; see [firn.Scheduler].
func (c *Client) Schedule(ctx context.Context, key string) (firn.ScheduleInfo, error) {
	if err := firn.CheckScheduleKey(key); err != nil {
		return firn.ScheduleInfo{}, err
	}
	m, err := ask[wire.ScheduleIs](ctx, c, &request{}, &wire.Schedule{Key: key})
	if err != nil {
		return firn.ScheduleInfo{}, err
	}
	m.Info.Writes, err = command.DecodeScheduled(wire.CommandWrites(m.Writes))
	return m.Info, err
}

// Schedules yields the schedules that the query selects; see [firn.Scheduler]. If the
// connection is lost, it continues after the last one that it yielded.
func (c *Client) Schedules(ctx context.Context, q firn.ScheduleQuery) iter.Seq2[firn.ScheduleInfo, error] {
	if err := q.Check(); err != nil {
		return failed[firn.ScheduleInfo](err)
	}
	m := wire.Schedules{Query: q, Credit: c.o.credit(wire.KindSchedules)}
	return list[*wire.ScheduleList, firn.ScheduleInfo]{
		request:  request{local: local(q.Consistency)},
		question: &m,
		items:    func(l *wire.ScheduleList) []firn.ScheduleInfo { return l.Schedules },
		rest: func(last firn.ScheduleInfo, n uint64) wire.Message {
			rest := m
			rest.Query.After = last.Cursor()
			if q.Limit > 0 {
				if n >= q.Limit {
					return nil
				}
				rest.Query.Limit -= n
			}
			return &rest
		},
	}.each(ctx, c)
}

// CancelSchedules cancels schedules by the beginning of their keys; see
// [firn.Scheduler]. It takes as long as their number requires. If the leader changes
// meanwhile, it counts only those that the new leader cancels.
func (c *Client) CancelSchedules(ctx context.Context, prefix string) (uint64, error) {
	if err := firn.CheckCancelPrefix(prefix); err != nil {
		return 0, err
	}
	return c.counted(ctx, &wire.CancelSchedules{Prefix: prefix})
}

// PauseSchedules keeps all schedules from firing; see [firn.Scheduler].
func (c *Client) PauseSchedules(ctx context.Context) error {
	return c.do(ctx, &request{}, &wire.Plain{Is: wire.KindPauseSchedules})
}

// ResumeSchedules lets schedules fire again; see [firn.Scheduler].
func (c *Client) ResumeSchedules(ctx context.Context) error {
	return c.do(ctx, &request{}, &wire.Plain{Is: wire.KindResumeSchedules})
}

// ScheduleStatus describes the schedules as a whole; see [firn.Scheduler].
func (c *Client) ScheduleStatus(ctx context.Context) (firn.ScheduleStatus, error) {
	m, err := ask[wire.ScheduleStatusIs](ctx, c, &request{}, &wire.Plain{Is: wire.KindScheduleStatus})
	return m.Status, err
}
