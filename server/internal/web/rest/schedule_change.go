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

// Set a schedule, or replace the pending one with this key.
//
//   - Idempotency-Key
//
// OpenAPI: {body: SetScheduleRequest}
func setSchedule(ctx context.Context, c *Call) (*firn.ScheduleResult, error) {
	return c.changeSchedule(ctx, firn.ScheduleSet)
}

// Change a pending schedule's due time. If it was not moved, `state` shows why.
//
//   - Idempotency-Key
//
// OpenAPI: {body: MoveScheduleRequest}
func moveSchedule(ctx context.Context, c *Call) (*firn.ScheduleResult, error) {
	return c.changeSchedule(ctx, firn.ScheduleMove)
}

// Cancel a schedule. `state` shows whether it had already fired.
//
//   - Idempotency-Key
//
// OpenAPI: {body: CancelScheduleRequest}
func cancelSchedule(ctx context.Context, c *Call) (*firn.ScheduleResult, error) {
	return c.changeSchedule(ctx, firn.ScheduleCancel)
}

func (c *Call) changeSchedule(ctx context.Context, action firn.ScheduleAction) (*firn.ScheduleResult, error) {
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

func (c *Call) appendScheduleOp(ctx context.Context, op *firn.ScheduleOp) (*firn.ScheduleResult, error) {
	return firstScheduleResult(c.Guard.AppendDrafts(ctx, firn.Write{Schedule: op}))
}

func firstScheduleResult(done firn.Appended, err error) (*firn.ScheduleResult, error) {
	if err != nil {
		return nil, err
	}
	return &done.Schedules[0], nil
}

// Retry a failed or skipped schedule. By default it is due immediately.
func retrySchedule(ctx context.Context, c *Call, r *jsonapi.RetryScheduleRequest) (*firn.ScheduleResult, error) {
	op := &firn.ScheduleOp{Key: r.Key}
	if err := times.ParseDue("due", cmp.Or(r.Due, "now"), op); err != nil {
		return nil, err
	}
	if err := setagain.Retry(ctx, c.Guard, op); err != nil {
		return nil, err
	}
	return c.appendScheduleOp(ctx, op)
}

// Retry the failed schedules whose keys begin with a prefix.
//
// The schedules keep their events, conditions and due times. This is not atomic. After an error, send the
// request again to continue.
func retrySchedules(ctx context.Context, c *Call, r *jsonapi.RetrySchedulesRequest) (*jsonapi.SetAgain, error) {
	return setAgainOf(setagain.Store{Scheduler: c.Guard, Append: c.Guard.AppendDrafts}.RetryAll(ctx, r.Prefix))
}

// Transfer pending and failed schedules to the caller.
//
// The schedules keep their events, conditions and due times. This is not atomic. After an error, send the
// request again to continue.
func takeOverSchedules(ctx context.Context, c *Call, r *jsonapi.TakeOverSchedulesRequest) (*jsonapi.SetAgain, error) {
	return setAgainOf(setagain.Store{Scheduler: c.Guard, Append: c.Guard.AppendDrafts}.TakeOver(ctx, r.Prefix, r.User))
}

func setAgainOf(done setagain.Outcome, err error) (*jsonapi.SetAgain, error) {
	reasons := mapped(done.Reasons, func(r *setagain.Reason) jsonapi.LeftSchedule {
		return jsonapi.LeftSchedule{Key: r.Key, ReasonKind: r.Err.Kind.String(), Reason: r.Err.Message}
	})
	return &jsonapi.SetAgain{Set: done.Set, Left: done.Left, Reasons: reasons}, err
}

// Cancel the pending and failed schedules whose keys begin with a prefix. This is not atomic.
func cancelSchedules(ctx context.Context, c *Call, r *jsonapi.CancelSchedulesRequest) (*jsonapi.Count, error) {
	n, err := c.Guard.CancelSchedules(ctx, r.Prefix)
	return &jsonapi.Count{Count: n}, err
}

// Pause all schedules.
func pauseSchedules(ctx context.Context, c *Call) (*jsonapi.Paused, error) {
	return &jsonapi.Paused{Paused: true}, c.Guard.PauseSchedules(ctx)
}

// Resume all schedules.
func resumeSchedules(ctx context.Context, c *Call) (*jsonapi.Paused, error) {
	return &jsonapi.Paused{Paused: false}, c.Guard.ResumeSchedules(ctx)
}
