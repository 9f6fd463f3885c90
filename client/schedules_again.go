package client

import (
	"context"

	"github.com/firndb/firn/internal/setagain"
)

// SetAgain is the result of [Client.RetrySchedules] and [Client.TakeOverSchedules]. Set counts
// the schedules that were set again and Left the others. Reasons has the Key and the Err of
// the first 100 that were left.
type SetAgain = setagain.Outcome

// RetrySchedules sets the failed schedules again whose keys begin with a prefix, in the
// caller's name. They keep their events, conditions and due times. It is not atomic: after
// an error the result says what was done, and calling it again continues.
func (c *Client) RetrySchedules(ctx context.Context, prefix string) (SetAgain, error) {
	return setagain.Store{Scheduler: c, Append: c.Append}.RetryAll(ctx, prefix)
}

// TakeOverSchedules is like [Client.RetrySchedules], for pending schedules too. Unless user is
// empty, it takes only those that this user has set, and the prefix may be empty.
func (c *Client) TakeOverSchedules(ctx context.Context, prefix, user string) (SetAgain, error) {
	return setagain.Store{Scheduler: c, Append: c.Append}.TakeOver(ctx, prefix, user)
}
