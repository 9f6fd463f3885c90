package client

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// Clock reads the clock of firn up --temp --test-clock. Any other server answers [firn.ErrUnsupported].
func (c *Client) Clock(ctx context.Context) (firn.ClockStatus, error) {
	m, err := ask[wire.ClockIs](ctx, c, &request{local: true}, &wire.Plain{Is: wire.KindClock})
	return m.Status, err
}

// AdvanceClock moves that clock forward, and returns once every schedule that is due has fired.
func (c *Client) AdvanceClock(ctx context.Context, a firn.Advance) (firn.ClockStatus, error) {
	if a.By < 0 {
		return firn.ClockStatus{}, firn.Errorf(firn.ErrInvalid, "cannot advance the clock by %v: it only moves forward", a.By)
	}
	if a.ID.IsZero() {
		a.ID = firn.NewID()
	}
	m, err := ask[wire.ClockIs](ctx, c, &request{ids: []firn.ID{a.ID}}, &wire.AdvanceClock{Advance: a})
	return m.Status, err
}
