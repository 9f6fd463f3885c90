package shop

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/noevents"
)

const (
	orderPause     = time.Second // between two orders, at the usual demand
	ordersResumed  = 150         // after a restart; more than can be open at the highest demand
	ordersPerNew   = 20          // so many orders come with one new customer
	livePaymentDue = 45 * time.Second
)

// sell places orders, and follows each to its end.
func (l *live) sell(ctx context.Context) {
	var open sync.WaitGroup // stays small: orders come slowly, and follow ends within minutes
	defer open.Wait()
	follow := func(n int) { open.Go(func() { l.follow(ctx, n) }) }

	last, err := l.findLastOrder(ctx)
	for !l.succeeded(ctx, "find its last order", err) {
		if !l.pause(ctx, orderPause) {
			return
		}
		last, err = l.findLastOrder(ctx)
	}
	for n := max(orders, last-ordersResumed) + 1; n <= last; n++ {
		follow(n) // the last run may have left it open
	}
	for l.pause(ctx, byDemand(orderPause)) {
		l.lastOrder.Store(int64(last))
		if l.succeeded(ctx, "place an order", l.place(ctx, last+1)) {
			last++
			follow(last)
		}
	}
}

// isUsed reports whether a stream was ever written. Unlike an expectation, it knows deleted ones,
// which the shop must not bring back.
func (l *live) isUsed(ctx context.Context, stream string) (bool, error) {
	_, err := l.db.Stream(ctx, stream, firn.Point{})
	if errors.Is(err, firn.ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

// findLastOrder returns the number of an order whose successor is free. The shop leaves no gaps, so
// it can take growing steps.
func (l *live) findLastOrder(ctx context.Context) (int, error) {
	for last, step := orders, 1; ; {
		switch used, err := l.isUsed(ctx, orderStream(last+step)); {
		case err != nil:
			return 0, err
		case used:
			last, step = last+step, 2*step
		case step > 1:
			step = 1
		default:
			return last, nil
		}
	}
}

// place appends an order together with its deadline, unless its number is used.
func (l *live) place(ctx context.Context, n int) error {
	stream := orderStream(n)
	if used, err := l.isUsed(ctx, stream); used || err != nil {
		return err
	}
	customer, err := l.customerFor(ctx, n)
	if err != nil {
		return err
	}
	items, total := diceOf(n, 0).basket()
	tags := []string{customerTag(customer)}
	placed := firn.Draft{Type: "OrderPlaced", Schema: 2, CorrelationID: stream, Tags: tags, Data: fmt.Appendf(nil, placedFormat, customer, items, total)}
	overdue := firn.Draft{Type: "PaymentOverdue", CorrelationID: stream, Tags: tags, Data: []byte("{}")}
	_, err = l.db.Append(ctx, firn.To(stream, firn.None, placed), firn.ScheduleIn(deadlineKey(stream), livePaymentDue/l.speed,
		firn.To(stream, firn.Any, overdue), firn.UnlessHas(stream, "OrderPaid", "OrderCancelled")))
	return err
}

// customerFor returns who places an order: now and then a new customer, and never one who was
// erased or deleted.
func (l *live) customerFor(ctx context.Context, order int) (int, error) {
	newest := min(customers+(order-orders)/ordersPerNew, customersMax)
	if err := l.register(ctx, newest); err != nil {
		return 0, err
	}
	const triesMax = 20
	for range triesMax {
		customer := 1 + rand.IntN(newest)
		events, err := l.read(ctx, customerStream(customer))
		if err != nil {
			return 0, err
		}
		if len(events) > 0 && !events[0].Erased {
			return customer, nil
		}
	}
	return 0, firn.Errorf(firn.ErrNotFound, "nearly all customers were erased or deleted")
}

// register appends a customer's name once. No other event has it, so an erasure stays complete.
func (l *live) register(ctx context.Context, customer int) error {
	if used, err := l.isUsed(ctx, customerStream(customer)); used || err != nil {
		return err
	}
	_, err := l.db.Append(ctx, firn.To(customerStream(customer), firn.None, firn.Draft{
		Type: "CustomerRegistered", Tags: []string{customerTag(customer)},
		Data: fmt.Appendf(nil, registeredFormat, customerName(customer), diceOf(0, customer).country()),
	}))
	return err
}

// read returns the first events of a stream, and none if a visitor has removed it.
func (l *live) read(ctx context.Context, stream string) (events []firn.Event, _ error) {
	const eventsMax = 20
	for e, err := range l.db.Read(ctx, firn.Query{Stream: stream, Limit: eventsMax}) {
		if noevents.Is(err) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		events = append(events, e)
	}
	return events, nil
}
