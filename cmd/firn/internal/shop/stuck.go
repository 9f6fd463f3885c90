package shop

import (
	"context"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

const (
	shippingGroup = "shipping"
	carrierError  = "book the courier: POST https://api.courier.example/v2/labels: 503 Service Unavailable (down for maintenance)"
	notShipped    = "not shipped"
)

// stuckOrder is paid but not shipped: its request is parked, and its timeout waits for the request.
var stuckOrder = orderStream(orders)

func refundKey(order string) string { return order + "/refund" }

func (p *past) addStuckOrder() {
	const customer = 17
	at, draft := age-3*time.Hour, firn.Draft{Schema: 2, CorrelationID: stuckOrder, Tags: []string{customerTag(customer)}}
	next := func(after time.Duration, typ, format string, args ...any) {
		at, draft.Type = at+after, typ
		draft.CausationID, draft.Schema = p.add(at, stuckOrder, draft, format, args...).String(), 0
	}
	items, total := p.basket()
	next(0, "OrderPlaced", placedFormat, customer, items, total)
	next(12*time.Minute, "OrderPaid", paidFormat, total, "card")
	next(2*time.Second, "ShipmentRequested", shippedFormat, "courier")
	next(2*time.Hour, "ShipmentTimedOut", `{"after":"2h"}`)

	refunded := firn.Draft{Type: "OrderRefunded", CorrelationID: stuckOrder, Tags: draft.Tags, Data: fmt.Appendf(nil, refundedFormat, total, notShipped)}
	p.refund = firn.ScheduleIn(refundKey(stuckOrder), 30*day,
		firn.To(stuckOrder, firn.Any, refunded), firn.UnlessHas(stuckOrder, "OrderShipped", "OrderRefunded"))
}

// failShipment fails every attempt at the stuck order's request, so that the group parks it.
func failShipment(ctx context.Context, db *client.Client) error {
	return catchUp(ctx, db, shippingGroup, func(d *firn.Delivery) firn.Settlement {
		return firn.Settlement{Token: d.Token, Outcome: firn.RetryLater, Reason: carrierError, Delay: time.Millisecond}
	})
}
