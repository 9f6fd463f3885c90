//go:build integration

package main

import (
	"testing"
	"time"

	"github.com/firndb/firn"
)

// shop is one order in a store whose clock the test moves. The test also decides when the
// process hears of an event.
type shop struct {
	*testing.T
	db  firn.Store
	now time.Time
}

func (s *shop) wait(d time.Duration) { s.now = s.now.Add(d) }

func (s *shop) append(typ string) firn.Event {
	s.Helper()
	if _, err := s.db.Append(s.Context(), firn.To("order-1", firn.Any, firn.Draft{Type: typ, Data: []byte(`{}`)})); err != nil {
		s.Fatal(err)
	}
	return await(s.T, s.db, "order-1", typ)
}

func (s *shop) deliver(e firn.Event) {
	s.Helper()
	if err := (&process{s.db}).handle(s.Context(), firn.Delivery{Event: e}); err != nil {
		s.Fatal(err)
	}
}

func (s *shop) want(events string, state firn.ScheduleState) {
	s.Helper()
	deadline, err := s.db.(firn.Scheduler).Schedule(s.Context(), paymentKey("order-1"))
	if got := types(s.T, s.db, "order-1"); err != nil || got != events || deadline.State != state {
		s.Errorf("the order has %s, its deadline is %v (error: %v); want %s and %v", got, deadline.State, err, events, state)
	}
}

func TestPaymentDeadline(t *testing.T) {
	for name, story := range map[string]func(s *shop, placed firn.Event){
		"not paid": func(s *shop, placed firn.Event) {
			s.deliver(placed)
			s.wait(paymentTime - time.Second)
			s.want("OrderPlaced", firn.SchedulePending)
			s.wait(time.Second)
			s.want("OrderPlaced OrderCancelled", firn.ScheduleFired)
		},
		"paid, and the first delivery comes again": func(s *shop, placed firn.Event) {
			s.deliver(placed)
			s.deliver(s.append("OrderPaid"))
			s.deliver(placed)
			s.wait(paymentTime)
			s.want("OrderPlaced OrderPaid", firn.ScheduleCancelled)
		},
		"paid while the process is down": func(s *shop, placed firn.Event) {
			s.deliver(placed)
			paid := s.append("OrderPaid")
			s.wait(paymentTime)
			s.deliver(paid)
			s.want("OrderPlaced OrderPaid", firn.ScheduleSkipped)
		},
		"placed while the process is down": func(s *shop, placed firn.Event) {
			s.wait(paymentTime)
			s.deliver(placed)
			s.want("OrderPlaced OrderCancelled", firn.ScheduleFired)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := &shop{T: t, now: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)}
			s.db = firn.NewMemory(firn.MemoryOptions{Now: func() time.Time { return s.now }})
			story(s, s.append("OrderPlaced"))
		})
	}
}
