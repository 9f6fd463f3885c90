package tcp

import (
	"context"
	"time"

	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/wire"
)

// followBytes is about the size of one step. A frame with less free space, or
// less credit left, is sent before the next step is requested.
const followBytes = 64 << 10

// subscribe answers Subscribe: with Events and Marks as far as the credit
// allows, until the client cancels or the node stops.
func (j job) subscribe(m *wire.Subscribe) (wire.Message, error) {
	m.Query.Began, m.Query.AcceptMissed = m.Began, m.AcceptMissed
	if err := m.Query.CheckSubscribe(); err != nil {
		return nil, err
	}
	j.call.grant(m.Credit)
	return nil, j.pass(j.call.ctx, m)
}

// pass forwards what the subscription yields until an error ends it.
func (j job) pass(ctx context.Context, m *wire.Subscribe) error {
	from, err := j.conn.server.backend.Follow(ctx, m.Query)
	if err != nil {
		return err
	}
	defer from.Close()
	out := &batches{job: j}
	defer out.drop()
	for {
		if out.frame == nil {
			if err := j.awaitCredit(from); err != nil {
				return err
			}
		}
		step, err := from.Next(ctx)
		if err != nil {
			// The client still gets what was read before the error.
			if flushErr := out.flush(); flushErr != nil {
				return flushErr
			}
			return err
		}
		if !m.Erasures {
			service.HideErasure(&step)
		}
		for i := range step.Events {
			if err := out.add(&step.Events[i], step.More || len(step.Events) > 1); err != nil {
				return err
			}
		}
		if step.Mark != nil || !step.More || out.bytes()+followBytes > int(min(batchBytes, j.call.credit.Load())) {
			if err := out.flush(); err != nil {
				return err
			}
		}
		if step.Mark != nil {
			if err := j.sendMark(step.Mark); err != nil {
				return err
			}
		}
	}
}

// restAfter is how long a client may take to grant credit before the
// subscription releases its memory.
const restAfter = 500 * time.Millisecond

// awaitCredit waits until the subscription may continue.
func (j job) awaitCredit(from service.Subscription) error {
	if j.call.credit.Load() > 0 {
		return nil
	}
	timer := time.NewTimer(restAfter)
	defer timer.Stop()
	for j.call.credit.Load() <= 0 {
		select {
		case <-j.call.wake:
		case <-timer.C:
			from.Rest()
		case <-j.call.ctx.Done():
			return j.call.ctx.Err()
		}
	}
	return nil
}
