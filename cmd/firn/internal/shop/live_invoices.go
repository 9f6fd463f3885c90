package shop

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
)

// parkedMax is the number of parked events from which the shop parks no more.
const parkedMax = 5

// invoice consumes the group, and joins it again after any failure.
func (l *live) invoice(ctx context.Context) {
	for {
		l.succeeded(ctx, "consume the group "+group, l.consume(ctx))
		if !l.pause(ctx, 2*time.Second) {
			return
		}
	}
}

// consume handles one payment at a time, and is not much faster than they come. So a slow one
// causes a lag that takes a while to shrink.
func (l *live) consume(ctx context.Context) (err error) {
	consumer, err := l.db.Consume(ctx, group, 1)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, consumer.Close()) }()
	for delivery, err := range consumer.Deliveries(ctx) {
		if err != nil {
			return err
		}
		answer, work := handle(&delivery)
		if answer.Outcome == firn.Park && !l.mayPark(ctx) {
			answer = firn.Settlement{Token: delivery.Token, Outcome: firn.Ack}
		}
		answer.Delay /= l.speed
		if !l.pause(ctx, work) {
			return nil
		}
		l.succeeded(ctx, "answer the group "+group, consumer.Settle(ctx, answer))
	}
	return nil
}

// handle returns the answer to a delivery, and how long it takes. Only a first attempt fails, so
// a visitor's replay succeeds.
func handle(delivery *firn.Delivery) (answer firn.Settlement, work time.Duration) {
	d := diceOf(int(delivery.Event.Position), 3)
	answer = firn.Settlement{Token: delivery.Token, Outcome: firn.Ack}
	work = time.Duration(200+d.IntN(500)) * time.Millisecond
	if delivery.Replay {
		return answer, 0 // after a rewind there are thousands
	}
	switch luck := d.IntN(200); {
	case delivery.Attempt > 1:
	case luck == 0:
		answer.Outcome, answer.Reason = firn.Park, parkReason
	case luck < 4:
		work = d.between(8*time.Second, 20*time.Second) // within the lease
	case luck < 16:
		answer.Outcome, answer.Reason, answer.Delay = firn.RetryLater, "the tax service did not answer", 10*time.Second
	}
	return answer, work
}

func (l *live) mayPark(ctx context.Context) bool {
	info, err := l.db.GroupInfo(ctx, group)
	return l.succeeded(ctx, "look at the group "+group, err) && info.Parked < parkedMax
}
