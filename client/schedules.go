package client

import (
	"cmp"
	"context"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/wire"
)

var _ firn.Scheduler = (*Client)(nil)

var needsSchedules = []string{wire.FeatureSchedules}

// Schedule returns the latest schedule with a key; see [firn.Scheduler].
func (c *Client) Schedule(ctx context.Context, key string) (firn.ScheduleInfo, error) {
	if err := firn.CheckScheduleKey(key); err != nil {
		return firn.ScheduleInfo{}, err
	}
	m, err := ask[*wire.ScheduleIs](ctx, c, &request{needs: needsSchedules}, &wire.Schedule{Key: key})
	if err != nil {
		return firn.ScheduleInfo{}, err
	}
	m.Info.Writes, err = command.DecodeScheduled(wire.CommandWrites(m.Writes))
	return m.Info, err
}

// Schedules yields the schedules that the query selects; see [firn.Scheduler]. If the
// connection is lost, it continues after the last one that it yielded.
func (c *Client) Schedules(ctx context.Context, q firn.ScheduleQuery) iter.Seq2[firn.ScheduleInfo, error] {
	return func(yield func(firn.ScheduleInfo, error) bool) {
		if err := cmp.Or(q.Check(), ctx.Err()); err != nil {
			yield(firn.ScheduleInfo{}, err)
			return
		}
		rest := wire.Schedules{Query: q, Credit: c.o.credit(wire.KindSchedules)}
		take := func(k wire.Kind, body []byte) error {
			var some wire.ScheduleList
			if k != wire.KindScheduleList {
				return unexpected(rest.Kind(), &wire.Plain{Is: k})
			}
			if err := wire.ParseInto(&some, body); err != nil {
				return err
			}
			for _, info := range some.Schedules {
				if !yield(info, nil) || rest.Query.Limit == 1 {
					return errEnough
				}
				rest.Query.After = info.Cursor()
				if q.Limit > 0 {
					rest.Query.Limit--
				}
			}
			return nil
		}
		t := c.newTries(local(q.Consistency), "")
		for {
			err := listOnce(ctx, &t, rest.Kind(), rest.AppendBody(nil), take, needsSchedules...)
			if err == nil || err == errEnough {
				return
			}
			if !t.again(ctx, err) {
				yield(firn.ScheduleInfo{}, t.failure(ctx, err, &request{}))
				return
			}
		}
	}
}

// CancelSchedules cancels schedules by the beginning of their keys; see
// [firn.Scheduler]. It takes as long as their number requires. If the leader changes
// meanwhile, it counts only those that the new leader cancels.
func (c *Client) CancelSchedules(ctx context.Context, prefix string) (uint64, error) {
	if err := firn.CheckCancelPrefix(prefix); err != nil {
		return 0, err
	}
	return c.counted(ctx, &request{changes: true, lasting: true, needs: needsSchedules}, &wire.CancelSchedules{Prefix: prefix})
}

// PauseSchedules keeps all schedules from firing; see [firn.Scheduler].
func (c *Client) PauseSchedules(ctx context.Context) error {
	return c.switchSchedules(ctx, wire.KindPauseSchedules)
}

// ResumeSchedules lets schedules fire again; see [firn.Scheduler].
func (c *Client) ResumeSchedules(ctx context.Context) error {
	return c.switchSchedules(ctx, wire.KindResumeSchedules)
}

func (c *Client) switchSchedules(ctx context.Context, k wire.Kind) error {
	_, err := ask[*wire.Plain](ctx, c, &request{changes: true, needs: needsSchedules}, &wire.Plain{Is: k})
	return err
}

// ScheduleStatus describes the schedules as a whole; see [firn.Scheduler].
func (c *Client) ScheduleStatus(ctx context.Context) (firn.ScheduleStatus, error) {
	m, err := ask[*wire.ScheduleStatusIs](ctx, c, &request{needs: needsSchedules}, &wire.Plain{Is: wire.KindScheduleStatus})
	if err != nil {
		return firn.ScheduleStatus{}, err
	}
	return m.Status, nil
}
