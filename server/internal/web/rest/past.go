package rest

import (
	"cmp"
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/snapshot/history"
)

func (c *Call) stateQuery() firn.StateQuery {
	return firn.StateQuery{Stream: c.required("stream"), Fold: c.Text("fold"), At: c.Point("at", true), Consistency: c.Consistency()}
}

func stateOf(s *firn.StreamState) jsonapi.State {
	state := jsonapi.State{
		Stream: s.Stream, Fold: s.Fold, State: s.State, Position: s.Position, Time: s.Time,
		AsOf: s.Past, Open: s.Open, Partial: s.Partial, Warnings: s.Warnings,
	}
	if !s.Empty {
		state.Revision = &s.Revision
	}
	return state
}

func operationOf(o *firn.PatchOperation) jsonapi.PatchOperation {
	return jsonapi.PatchOperation{Op: o.Op, Path: o.Path, Value: o.Is, Was: o.Was}
}

func eventInfoOf(e *firn.EventInfo) *firn.EventInfo {
	if e == nil {
		return nil
	}
	info := *e
	if e.Actor == e.ClaimedActor { // nobody was authenticated
		info.Actor = ""
	}
	return &info
}

// Get a stream's state, now or at a point in time.
//
//   - occurred {type: boolean}: Fold the events that had occurred by `at`, in the order in which they occurred
func getState(ctx context.Context, c *Call) (*jsonapi.State, error) {
	q := c.stateQuery()
	q.Occurred = c.Flag("occurred")
	if c.Err != nil {
		return nil, c.Err
	}
	state, err := c.Guard.State(ctx, q)
	if err != nil {
		return nil, err
	}
	answer := stateOf(&state)
	answer.AsOfTime, err = c.Guard.CheckpointTime(state.Past)
	return &answer, err
}

// List a stream's events, each with the change that it made to the state.
func getLog(ctx context.Context, c *Call) (*jsonapi.LogPage, error) {
	q, next, limit := c.stateQuery(), cmp.Or(c.Point("from", true), firn.StartPoint()), c.limit(pageItemsDefault)
	if c.Err != nil {
		return nil, c.Err
	}
	return nil, c.retryPage(func(bool) error { return c.writeLog(ctx, q, next, limit) })
}

func (c *Call) writeLog(ctx context.Context, q firn.StateQuery, next firn.Point, limit int) error {
	page, more := c.beginList("entries"), false
	var unwritten error
	err := c.Guard.Log(ctx, q, next, func(e *history.Entry) bool {
		if more = page.full(limit); more {
			return false
		}
		members := map[string]any{"change": mapped(e.Change, operationOf)}
		if claimed := history.ClaimedActor(&e.Event); claimed != "" {
			members["claimed_actor"] = claimed
		}
		if e.Partial {
			members["partial"] = true
		}
		next, unwritten = firn.RevisionPoint(e.Event.Revision+1), page.eventIn(&e.Event, members)
		return unwritten == nil
	})
	if err := cmp.Or(err, unwritten); err != nil {
		return err
	}
	return page.end(map[string]any{"next": next.String(), "more": more})
}

// Compare a stream's state at two points in time.
//
//   - from {$ref: Point, required: true}: The first point in time
//   - to {$ref: Point}: The second point in time. The default is now
func getDiff(ctx context.Context, c *Call) (*jsonapi.Diff, error) {
	of := c.stateQuery()
	c.required("from")
	q := firn.DiffQuery{Stream: of.Stream, Fold: of.Fold, From: c.Point("from", true), To: c.Point("to", true), Consistency: of.Consistency}
	if c.Err != nil {
		return nil, c.Err
	}
	d, err := c.Guard.Diff(ctx, q)
	return &jsonapi.Diff{From: stateOf(&d.From), To: stateOf(&d.To), Patch: mapped(d.Patch, operationOf)}, err
}

// Show which event set each field of the state.
//
//   - path: Only this field and the fields nested in it, as a JSON Pointer
func getBlame(ctx context.Context, c *Call) (*jsonapi.Blame, error) {
	q := firn.BlameQuery{StateQuery: c.stateQuery(), Path: c.Text("path")}
	if c.Err != nil {
		return nil, c.Err
	}
	b, err := c.Guard.Blame(ctx, q)
	return &jsonapi.Blame{At: stateOf(&b.State), Fields: mapped(b.Fields, func(f *firn.BlamedField) jsonapi.BlamedField {
		return jsonapi.BlamedField{Path: f.Path, Value: f.Value, Event: eventInfoOf(f.Event)}
	})}, err
}

// Find the first event after which a condition on the state holds.
//
//   - where {required: true}: A jq expression
func bisect(ctx context.Context, c *Call) (*jsonapi.Bisection, error) {
	q := firn.BisectQuery{StateQuery: c.stateQuery(), Where: c.required("where")}
	if c.Err != nil {
		return nil, c.Err
	}
	b, err := c.Guard.Bisection(ctx, q)
	return &jsonapi.Bisection{
		At: stateOf(&b.State), Found: b.Found, Event: eventInfoOf(b.Event), State: b.HasState, Had: b.Had,
		AtStart: b.AtStart, AtEnd: b.AtEnd, Exact: b.Exact, Skipped: b.Skipped, Changes: b.Changes,
		Turns: mapped(b.Turns, func(t *history.Turn) jsonapi.Turn { return jsonapi.Turn{Event: *eventInfoOf(t.Event), Holds: t.Holds} }),
	}, err
}
