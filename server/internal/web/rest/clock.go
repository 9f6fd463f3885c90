package rest

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/times"
)

// Read the test clock.
//
// Only `firn up --temp --test-clock` has one. Any other server responds with an `unsupported` problem.
func getClock(ctx context.Context, c *Call) (*firn.ClockStatus, error) {
	status, err := c.Guard.Clock(ctx)
	return &status, err
}

// Move the test clock forward.
//
// The clock stops at each due time on the way. The response comes when every schedule that is due has fired.
// A request that is repeated with the same `Idempotency-Key` completes the first one, and moves the clock no
// further.
//
//   - Idempotency-Key
func advanceClock(ctx context.Context, c *Call, r *jsonapi.AdvanceRequest) (*firn.ClockStatus, error) {
	by, err := times.ParseAdvance(r.By)
	if err != nil {
		return nil, err
	}
	status, err := c.Guard.AdvanceClock(ctx, firn.Advance{ID: c.changeID(), By: by, Jump: r.Jump, Groups: r.Groups})
	if err != nil && ctx.Err() != nil { // the clock may have moved a part of the way
		return nil, c.Unknown()
	}
	return &status, err
}
