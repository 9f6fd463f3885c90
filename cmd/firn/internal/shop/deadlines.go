package shop

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

func deadlineKey(order string) string { return order + "/payment" }

func deadlineAt(order string, due time.Time) firn.Write {
	return firn.ScheduleAt(deadlineKey(order), due,
		firn.To(order, firn.Any, firn.Draft{Type: "PaymentOverdue", Data: []byte("{}")}),
		firn.UnlessHas(order, "OrderPaid", "OrderCancelled"))
}

// schedule sets the deadlines of all unpaid orders atomically, unless they are set. It adds one
// schedule that fires, one that is skipped and one that is cancelled, so that each can be looked at.
func (p *past) schedule(ctx context.Context, db *client.Client, opened time.Time) error {
	var writes []firn.Write
	for _, d := range p.deadlines {
		writes = append(writes, deadlineAt(d.stream, opened.Add(d.due)))
	}
	paid, now := p.payments(), opened.Add(age)
	skipped, cancelled := paid[len(paid)-2].stream, paid[len(paid)-3].stream
	restocked := firn.Draft{Type: "ProductRestocked", Tags: []string{"product:teapot"}, Data: []byte(`{"sku":"teapot","quantity":48}`)}
	writes = append(writes, p.refund, deadlineAt(skipped, now), deadlineAt(cancelled, now.Add(paymentTerm)),
		firn.ScheduleAt("product-teapot/restock", now, firn.To("product-teapot", firn.Any, restocked)))

	_, err := db.Schedule(ctx, writes[0].Schedule.Key)
	if errors.Is(err, firn.ErrNotFound) {
		_, err = db.Append(ctx, writes...)
	}
	if err != nil {
		return err
	}
	_, err = db.Append(ctx, firn.CancelSchedule(deadlineKey(cancelled)))
	return err
}
