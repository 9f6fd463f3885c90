package rest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/appendline"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/tagjson"
	"github.com/firndb/firn/internal/setagain"
	"github.com/firndb/firn/server/internal/service"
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
	plan := ""
	if i := slices.IndexFunc(members, func(m jsonline.Member) bool { return m.Name == "plan" }); i >= 0 {
		if err := json.Unmarshal(members[i].Value, &plan); err != nil {
			return nil, invalid("plan is %.40s; it must be a string", members[i].Value)
		}
		members = slices.Delete(members, i, i+1)
	}
	l, err := appendline.ParseSchedule(members, action, "key", appendline.Line{})
	if err != nil {
		return nil, tagjson.Refusal("the body", err)
	}
	if err := c.identify(l.Write.Schedule); err != nil {
		return nil, err
	}
	if c.Key.IsZero() {
		return c.appendScheduleOp(ctx, l.Write.Schedule, plan)
	}
	return firstScheduleResult(c.Guard.AppendWithKey(ctx, service.AppendAsPlanned(c.Guard, plan), l.Write))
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

func (c *Call) appendScheduleOp(ctx context.Context, op *firn.ScheduleOp, plan string) (*firn.ScheduleResult, error) {
	return firstScheduleResult(service.AppendAsPlanned(c.Guard, plan)(ctx, firn.Write{Schedule: op}))
}

func firstScheduleResult(done firn.Appended, err error) (*firn.ScheduleResult, error) {
	if err != nil {
		return nil, err
	}
	return &done.Schedules[0], nil
}

// Retry a failed or skipped schedule. By default it is due immediately.
func retrySchedule(ctx context.Context, c *Call, r *jsonapi.RetryScheduleRequest) (*firn.ScheduleResult, error) {
	op, plan, err := c.scheduleOp(ctx, "retry", &jsonapi.EditScheduleRequest{Key: r.Key, Due: r.Due, Plan: r.Plan})
	if err != nil {
		return nil, err
	}
	return c.appendScheduleOp(ctx, op, plan)
}

// Change the times of a pending schedule that recurs. It keeps its events and conditions, and becomes the caller's.
func editSchedule(ctx context.Context, c *Call, r *jsonapi.EditScheduleRequest) (*firn.ScheduleResult, error) {
	op, plan, err := c.scheduleOp(ctx, "edit", r)
	if err != nil {
		return nil, err
	}
	return c.appendScheduleOp(ctx, op, plan)
}

// Get the times that a change would give a schedule, without changing anything.
//
//   - action {required: true}: `move`, `retry` or `edit`. Only an edit has a recurrence
func previewSchedule(ctx context.Context, c *Call, r *jsonapi.EditScheduleRequest) (*jsonapi.SchedulePreview, error) {
	op, plan, err := c.scheduleOp(ctx, c.Text("action"), r)
	if err != nil {
		return nil, err
	}
	op.ID = firn.ID{} // a new one, so that it repeats nothing
	f, err := service.ForeseeSchedule(ctx, c.Guard, firn.Write{Schedule: op}, plan)
	if err != nil {
		return nil, err
	}
	return &jsonapi.SchedulePreview{Schedule: c.plannedSchedule(&f.ScheduleInfo, f.AtOnce), AtOnce: f.AtOnce, Warning: f.Warning}, nil
}

// scheduleOp returns the operation that a request asks for, and its plan.
func (c *Call) scheduleOp(ctx context.Context, action string, r *jsonapi.EditScheduleRequest) (*firn.ScheduleOp, string, error) {
	op := &firn.ScheduleOp{Key: r.Key}
	if action == "retry" {
		r.Due = cmp.Or(r.Due, "now")
	}
	for _, field := range [][2]string{{"due", r.Due}, {"every", r.Every}, {"cron", r.Cron}, {"time_zone", r.TimeZone}, {"catch_up", r.CatchUp}, {"until", r.Until}} {
		if field[1] == "" {
			continue
		}
		if err := appendline.ParseScheduleField(field[0], field[1], op); err != nil {
			return nil, "", err
		}
	}
	switch {
	case action == "edit": // it always has a plan, or it could bring back the events of a schedule that was just replaced
		old, err := setagain.Edit(ctx, c.Guard, op)
		return op, cmp.Or(r.Plan, service.SchedulePlan(&old, true)), err
	case !op.Recurrence.IsZero():
		return nil, "", invalid("only an edit changes the recurrence; use the action edit, or give only due")
	case action == "retry":
		return op, r.Plan, setagain.Retry(ctx, c.Guard, op)
	case action == "move":
		op.Action, op.RequirePending = firn.ScheduleMove, true
		return op, r.Plan, op.Check()
	}
	return nil, "", invalid("the action %.20q is unknown; use move, retry or edit", action)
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
