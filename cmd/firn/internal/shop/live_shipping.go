package shop

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/firndb/firn"
)

// ship consumes the group shipping, and joins it again after any failure.
func (l *live) ship(ctx context.Context) {
	for {
		if err := l.consumeShipments(ctx); !errors.Is(err, firn.ErrNotFound) { // a visitor may delete the group
			l.succeeded(ctx, "consume the group "+shippingGroup, err)
		}
		if !l.pause(ctx, 2*time.Second) {
			return
		}
	}
}

func (l *live) consumeShipments(ctx context.Context) (err error) {
	consumer, err := l.db.Consume(ctx, shippingGroup, 1)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, consumer.Close()) }()
	for d, err := range consumer.Deliveries(ctx) {
		if err != nil {
			return err
		}
		answer := firn.Settlement{Token: d.Token, Outcome: firn.Ack}
		if err := l.shipOrRefund(ctx, &d.Event); err != nil {
			answer.Outcome, answer.Reason = firn.RetryLater, err.Error()
		}
		l.succeeded(ctx, "answer the group "+shippingGroup, consumer.Settle(ctx, answer))
	}
	return nil
}

// shipOrRefund ships an order for its request, or refunds it for its timeout, whichever is delivered first.
func (l *live) shipOrRefund(ctx context.Context, cause *firn.Event) error {
	events, err := l.read(ctx, cause.Stream)
	if err != nil {
		return err
	}
	amount, err := unshippedAmount(events)
	if err != nil || amount == "" {
		return err
	}
	next := firn.Draft{Type: "OrderShipped", Tags: cause.Tags, Data: cause.Data}
	if cause.Type == "ShipmentTimedOut" {
		next.Type, next.Data = "OrderRefunded", fmt.Appendf(nil, refundedFormat, amount, notShipped)
	}
	_, err = l.db.Append(firn.CausedBy(ctx, cause),
		firn.To(cause.Stream, firn.At(events[len(events)-1].Revision), next), firn.CancelSchedule(refundKey(cause.Stream)))
	return err
}

// unshippedAmount returns what was paid for an order, or "" if the order needs no shipment.
func unshippedAmount(events []firn.Event) (json.Number, error) {
	var paid struct{ Amount json.Number }
	for _, e := range events {
		switch e.Type {
		case "OrderShipped", "OrderRefunded", "OrderCancelled":
			return "", nil
		case "OrderPaid":
			if err := json.Unmarshal(e.Data, &paid); err != nil {
				return "", err
			}
		}
	}
	return paid.Amount, nil
}
