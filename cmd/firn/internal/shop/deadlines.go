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
	const teapot, sale = "product-teapot", "product-teapot/sale"
	head, _, err := db.Head(ctx, firn.Consistency{})
	if err != nil {
		return err
	}
	now, unlessRestocked := opened.Add(age), firn.UnlessHas(teapot, "ProductRestocked")
	unlessRestocked.Condition.After = head
	restocked := firn.Draft{Type: "ProductRestocked", Tags: []string{"product:teapot"}, Data: []byte(`{"sku":"teapot","quantity":48}`)}
	writes = append(writes, p.refund,
		firn.ScheduleAt(teapot+"/restock", now.Add(-time.Second), firn.To(teapot, firn.Any, restocked)),
		firn.ScheduleAt(teapot+"/reminder", now, firn.To(teapot, firn.Any, firn.Draft{Type: "DeliveryOverdue", Data: []byte("{}")}), unlessRestocked),
		firn.ScheduleAt(sale, now.Add(paymentTerm), firn.To(teapot, firn.Any, firn.Draft{Type: "SaleStarted", Data: []byte("{}")})))

	_, err = db.Schedule(ctx, writes[0].Schedule.Key)
	if errors.Is(err, firn.ErrNotFound) {
		_, err = db.Append(ctx, writes...)
	}
	if err != nil {
		return err
	}
	_, err = db.Append(ctx, firn.CancelSchedule(sale))
	return err
}
