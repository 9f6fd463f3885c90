package aggregate_test

import (
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
	"github.com/firndb/firn/client/aggregate/aggregatetest"
)

const day = 24 * time.Hour

// The state of an invoice is the type of its last event.
type invoice = aggregate.Aggregate[string]

var (
	invoices = aggregate.Type[string]{Category: "invoice", Apply: func(_ string, e firn.Event) (string, error) { return e.Type, nil }}

	invoiceSent    = firn.Draft{Type: "Sent"}
	invoicePaid    = firn.Draft{Type: "Paid", Tags: []string{"invoice:1"}}
	invoiceOverdue = firn.Draft{Type: "Overdue"}

	paymentDeadline = firn.ScheduleIn("payment", 14*day,
		firn.To("invoice-1", firn.Any, invoiceOverdue), firn.Unless(firn.Match{{Types: []string{"Paid"}, Tags: invoicePaid.Tags}}))
)

func planOf(d *firn.Draft, schedules ...firn.Write) aggregate.Planner[string] {
	return func(invoice) (aggregate.Plan, error) {
		plan := aggregate.Plan{Schedules: schedules}
		if d != nil {
			plan.Drafts = []firn.Draft{*d}
		}
		return plan, nil
	}
}

func TestDeadlines(t *testing.T) {
	type timeline = *aggregatetest.Timeline[string]
	for name, story := range map[string]func(timeline){
		"fires once": func(l timeline) {
			l.After(14*day - time.Microsecond).Then()
			l.After(time.Microsecond).Then(invoiceOverdue)
		},
		"moved": func(l timeline) {
			l.When(planOf(nil, firn.RescheduleIn("payment", 20*day))).Then()
			l.After(19 * day).Then()
			l.After(day).Then(invoiceOverdue)
		},
		"cancelled":              func(l timeline) { l.When(planOf(nil, firn.CancelSchedule("payment"))).Then() },
		"cancellation forgotten": func(l timeline) { l.When(planOf(&invoicePaid)).Then(invoicePaid) },
		"monthly until paid": func(l timeline) {
			l.When(planOf(nil, firn.ScheduleCron("payment", "@monthly", "UTC", paymentDeadline.Schedule.Writes...))).Then()
			l.After(60*day).Then(invoiceOverdue, invoiceOverdue)
			l.When(planOf(&invoicePaid)).Then(invoicePaid)
		},
		"too late": func(l timeline) {
			l.After(15 * day).Then(invoiceOverdue)
			l.When(planOf(&invoicePaid, firn.CancelSchedule("payment").RequirePending())).ThenError(firn.ErrConflict)
			l.When(planOf(&invoicePaid, firn.CancelSchedule("payment"))).Then(invoicePaid)
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := aggregatetest.NewTimeline(t, invoices)
			l.When(planOf(&invoiceSent, paymentDeadline)).Then(invoiceSent)
			story(l)
			l.After(100 * day).Then()
		})
	}
}

func TestRepeatedCommandLeavesScheduleCancelled(t *testing.T) {
	ctx, command := t.Context(), firn.NewID()
	byStream := func(d *firn.Draft) func(firn.Store) (firn.Appended, error) {
		return func(db firn.Store) (firn.Appended, error) {
			_, done, err := aggregate.New(db, invoices, aggregate.Options{}).DecidePlan(ctx, "1", command, planOf(d, paymentDeadline))
			return done, err
		}
	}
	byQuery := func(db firn.Store) (firn.Appended, error) {
		query := aggregate.Query[string]{Match: firn.Match{{Tags: invoicePaid.Tags}}, Apply: invoices.Apply}
		return query.Decide(ctx, db, command, func(string) ([]firn.Write, error) { return []firn.Write{paymentDeadline}, nil })
	}
	for i, handle := range []func(firn.Store) (firn.Appended, error){byStream(&invoiceSent), byStream(nil), byQuery} {
		db := firn.Memory()
		for _, want := range []firn.ScheduleState{firn.SchedulePending, firn.ScheduleCancelled} {
			if done, err := handle(db); err != nil || done.Schedules[0].State != want {
				t.Fatalf("case %d: %+v, %v; want %v", i, done, err, want)
			}
			if _, err := db.Append(ctx, firn.CancelSchedule("payment")); err != nil {
				t.Fatal(err)
			}
		}
	}
}
