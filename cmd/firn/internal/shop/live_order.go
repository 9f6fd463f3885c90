package shop

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/firndb/firn"
)

// follow moves an order through its life. It gives up on one that does not move, as when
// schedules are paused, so that open orders cannot pile up.
func (l *live) follow(ctx context.Context, n int) {
	const looksMax = 12
	pauses := diceOf(n, 1)
	for range looksMax {
		if !l.pause(ctx, pauses.between(2*time.Second, 18*time.Second)) {
			return
		}
		events, err := l.read(ctx, orderStream(n))
		if !l.succeeded(ctx, "read an order", err) {
			continue
		}
		writes, open := nextStep(events, diceOf(n, 2))
		if len(writes) > 0 {
			_, err := l.db.Append(ctx, writes...)
			open = !l.succeeded(ctx, "append "+writes[0].Drafts[0].Type, err) || open
		}
		if !open {
			return
		}
	}
}

// nextStep returns what happens next to an order with these events, and whether more follows.
// An order that a visitor has taken over, by an event or a truncation, is left alone.
func nextStep(events []firn.Event, d dice) (writes []firn.Write, open bool) {
	var placed struct{ Total json.Number }
	if len(events) == 0 || events[0].Type != "OrderPlaced" || json.Unmarshal(events[0].Data, &placed) != nil || placed.Total == "" {
		return nil, false
	}
	pays, returns := d.IntN(10) > 0, d.IntN(15) == 0
	last := &events[len(events)-1]
	next := func(typ, format string, args ...any) []firn.Write {
		return []firn.Write{firn.To(last.Stream, firn.At(last.Revision), firn.Draft{
			Type: typ, Tags: events[0].Tags, CorrelationID: last.Stream, CausationID: last.ID.String(), Data: fmt.Appendf(nil, format, args...),
		})}
	}
	switch {
	case last.Type == "OrderPlaced" && pays:
		return append(next("OrderPaid", paidFormat, placed.Total, d.method()), firn.CancelSchedule(deadlineKey(last.Stream))), true
	case last.Type == "OrderPlaced":
		return nil, true // its deadline will fire
	case last.Type == "PaymentOverdue":
		return next("OrderCancelled", cancelledData), false
	case last.Type == "OrderPaid":
		return next("OrderShipped", shippedFormat, d.carrier()), true
	case last.Type == "OrderShipped":
		return next("OrderDelivered", `{}`), returns
	case last.Type == "OrderDelivered" && returns:
		return next("OrderRefunded", refundedFormat, placed.Total, d.complaint()), false
	}
	return nil, false
}
