package rest

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/times"
)

func getClock(ctx context.Context, c *Call) (any, error) {
	status, err := c.Guard.Clock(ctx)
	return jsonapi.ClockOf(status), err
}

func advanceClock(ctx context.Context, c *Call, r *jsonapi.AdvanceRequest) (any, error) {
	by, err := times.ParseAdvance(r.By)
	if err != nil {
		return nil, err
	}
	status, err := c.Guard.AdvanceClock(ctx, firn.Advance{ID: c.changeID(), By: by, Jump: r.Jump, Groups: r.Groups})
	if err != nil && ctx.Err() != nil { // the clock may have moved a part of the way
		return nil, c.Unknown()
	}
	return jsonapi.ClockOf(status), err
}
