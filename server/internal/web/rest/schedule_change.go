package rest

import (
	"cmp"
	"context"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/appendline"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/tagjson"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/setagain"
)

// changeSchedule returns the handler that sets, moves or cancels one schedule.
func changeSchedule(action firn.ScheduleAction) func(context.Context, *Call) (any, error) {
	return func(ctx context.Context, c *Call) (any, error) {
		members, err := c.members()
		if err != nil {
			return nil, err
		}
		l, err := appendline.ParseSchedule(members, action, "key", appendline.Line{})
		if err != nil {
			return nil, tagjson.Refusal("the body", err)
		}
		if err := c.identify(l.Write.Schedule); err != nil {
			return nil, err
		}
		var all appendline.Append
		if err := all.Add(&l); err != nil {
			return nil, err
		}
		return firstScheduleResult(c.store(ctx, &all, c.Guard.AppendDrafts))
	}
}

// identify gives an operation the same id in every attempt.
func (c *Call) identify(op *firn.ScheduleOp) error {
	switch {
	case op.ID.IsZero():
		op.ID = firn.NameID(c.changeID(), fmt.Sprintf("schedule\x00%d\x00%s", op.Action, op.Key))
	case !c.Key.IsZero():
		return invalid("the request has an Idempotency-Key, and a schedule has the id %s; ids derive from the key, so leave out one or the other", op.ID)
	}
	return nil
}

func (c *Call) appendScheduleOp(ctx context.Context, op *firn.ScheduleOp) (any, error) {
	return firstScheduleResult(c.Guard.AppendDrafts(ctx, firn.Write{Schedule: op}))
}

func firstScheduleResult(done firn.Appended, err error) (any, error) {
	if err != nil {
		return nil, err
	}
	return jsonapi.ScheduleResultOf(&done.Schedules[0]), nil
}

func retrySchedule(ctx context.Context, c *Call, r *jsonapi.RetryScheduleRequest) (any, error) {
	op := &firn.ScheduleOp{Key: r.Key}
	if err := times.ParseDue("due", cmp.Or(r.Due, "now"), op); err != nil {
		return nil, err
	}
	if err := setagain.Retry(ctx, c.Guard, op); err != nil {
		return nil, err
	}
	return c.appendScheduleOp(ctx, op)
}

func retrySchedules(ctx context.Context, c *Call, r *jsonapi.RetrySchedulesRequest) (any, error) {
	return setAgainOf(setagain.Store{Scheduler: c.Guard, Append: c.Guard.AppendDrafts}.RetryAll(ctx, r.Prefix))
}

func takeOverSchedules(ctx context.Context, c *Call, r *jsonapi.TakeOverSchedulesRequest) (any, error) {
	return setAgainOf(setagain.Store{Scheduler: c.Guard, Append: c.Guard.AppendDrafts}.TakeOver(ctx, r.Prefix, r.User))
}

func setAgainOf(done setagain.Outcome, err error) (any, error) {
	reasons := mapped(done.Reasons, func(r *setagain.Reason) jsonapi.LeftSchedule {
		return jsonapi.LeftSchedule{Key: r.Key, ReasonKind: r.Err.Kind.String(), Reason: r.Err.Message}
	})
	return jsonapi.SetAgain{Set: done.Set, Left: done.Left, Reasons: reasons}, err
}

func cancelSchedules(ctx context.Context, c *Call, r *jsonapi.CancelSchedulesRequest) (any, error) {
	n, err := c.Guard.CancelSchedules(ctx, r.Prefix)
	return jsonapi.Count{Count: n}, err
}

func pauseSchedules(ctx context.Context, c *Call) (any, error) {
	return map[string]bool{"paused": true}, c.Guard.PauseSchedules(ctx)
}

func resumeSchedules(ctx context.Context, c *Call) (any, error) {
	return map[string]bool{"paused": false}, c.Guard.ResumeSchedules(ctx)
}
