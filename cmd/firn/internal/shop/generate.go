package shop

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/firndb/firn"
)

const (
	day = 24 * time.Hour

	age         = 180 * day // of the shop's first event, when the store is filled
	newShapeAt  = 60 * day  // from here on, OrderPlaced has schema version 2
	paymentTerm = 14 * day

	// The whole past is one append, which has at most 4,096 events.
	customers = 120
	orders    = 600
)

// ids is the id from which all others are derived, so that a repeated step is recognised.
var ids = firn.ID{'s', 'h', 'o', 'p'}

func orderStream(n int) string    { return fmt.Sprint("order-", n) }
func customerStream(n int) string { return fmt.Sprint("customer-", n) }
func customerTag(n int) string    { return fmt.Sprint("customer:", n) }

// event is an event of the shop. Its time counts from the shop's first event.
type event struct {
	at     time.Duration
	stream string
	draft  firn.Draft
}

// deadline is the end of the time in which an order must be paid.
type deadline struct {
	due    time.Duration
	stream string
}

// past is all that has happened in the shop. It is the same each time.
type past struct {
	dice
	events    []event // sorted by time
	deadlines []deadline
	refund    firn.Write // the schedule of the stuck order
}

func generate() *past {
	p := &past{dice: dice{rand.New(rand.NewPCG(1, 2))}}
	for _, product := range products {
		p.add(0, "product-"+product.sku, firn.Draft{Type: "ProductListed", Tags: []string{"product:" + product.sku}},
			`{"sku":%q,"price":%s}`, product.sku, money(product.cents))
	}
	registered := 0
	for n := 1; n < orders; n++ {
		at := age/orders*time.Duration(n) - p.between(time.Minute, age/orders/2)
		customer := 1 + p.IntN(max(registered, 1))
		if registered*orders < n*customers {
			registered++
			customer = registered
			p.add(at-p.between(time.Minute, time.Hour), customerStream(customer),
				firn.Draft{Type: "CustomerRegistered", Tags: []string{customerTag(customer)}},
				registeredFormat, customerName(customer), p.country())
		}
		p.order(orderStream(n), customer, at)
	}
	p.addStuckOrder()
	slices.SortStableFunc(p.events, func(a, b event) int { return cmp.Compare(a.at, b.at) })
	return p
}

// order adds the events of one order, each caused by the one before it.
func (p *past) order(stream string, customer int, at time.Duration) {
	draft := firn.Draft{Schema: 2, CorrelationID: stream, Tags: []string{customerTag(customer)}}
	next := func(after time.Duration, typ, format string, args ...any) {
		at, draft.Type = at+after, typ
		draft.CausationID, draft.Schema = p.add(at, stream, draft, format, args...).String(), 0
	}
	items, total := p.basket()
	if at < newShapeAt {
		draft.Schema = 1
		next(0, "OrderPlaced", `{"cust":%d,"items":[%s],"total":%s}`, customer, items, total)
	} else {
		next(0, "OrderPlaced", placedFormat, customer, items, total)
	}
	payment, pays := p.between(time.Minute, 5*day), p.IntN(10) > 0
	if unpaid := !pays || at+payment >= age; unpaid && at+paymentTerm >= age {
		p.deadlines = append(p.deadlines, deadline{at + paymentTerm, stream})
		return
	}
	if !pays {
		next(paymentTerm, "PaymentOverdue", `{}`)
		next(7*day, "OrderCancelled", cancelledData)
		return
	}
	next(payment, "OrderPaid", paidFormat, total, p.method())
	next(p.between(2*time.Hour, 2*day), "OrderShipped", shippedFormat, p.carrier())
	next(p.between(day, 4*day), "OrderDelivered", `{}`)
	if p.IntN(15) == 0 {
		next(p.between(day, 10*day), "OrderRefunded", refundedFormat, total, p.complaint())
	}
}

// add adds an event, unless its time has not come yet, and returns its id.
func (p *past) add(at time.Duration, stream string, d firn.Draft, format string, args ...any) firn.ID {
	d.ID, d.Data = firn.DeriveID(ids, len(p.events)), fmt.Appendf(nil, format, args...)
	if at < age {
		p.events = append(p.events, event{at, stream, d})
	}
	return d.ID
}

// payments returns the events OrderPaid, except that of the stuck order.
func (p *past) payments() []event {
	return slices.DeleteFunc(slices.Clone(p.events), func(e event) bool { return e.draft.Type != "OrderPaid" || e.stream == stuckOrder })
}
