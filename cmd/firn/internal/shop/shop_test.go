//go:build integration

package shop

import (
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// TestFillCompletesAnInterruptedFill stops between steps, and fills again an hour later.
func TestFillCompletesAnInterruptedFill(t *testing.T) {
	t.Parallel()
	for _, steps := range []int{0, 1, 2, 3, 5} {
		t.Run(fmt.Sprint(steps, " steps"), func(t *testing.T) {
			t.Parallel()
			db := servertest.StartInMemory(t, 1, func(_ int, c *server.Config) { c.SlowQuery = time.Nanosecond }).Dial()
			ctx, now, p := t.Context(), time.Now(), generate()
			opened := now.Add(-age - time.Hour)
			for _, step := range []func() error{
				func() error { _, err := p.record(ctx, db, opened); return err },
				func() error { return define(ctx, db) },
				func() error { return p.schedule(ctx, db, opened) },
				func() error { return p.invoice(ctx, db) },
				func() error { return failShipment(ctx, db) },
			}[:steps] {
				if err := step(); err != nil {
					t.Fatal(err)
				}
			}
			if err := Fill(ctx, db, now); err != nil {
				t.Fatal(err)
			}
			if slow, err := db.SlowQueries(ctx, ""); err != nil || slow.Total > 0 {
				t.Errorf("on a slow machine, filling would warn of %d queries (%v)", slow.Total, err)
			}

			stored := 0
			for e, err := range db.Read(ctx, firn.Query{All: true, Bound: firn.MomentPoint(now)}) {
				if err != nil {
					t.Fatal(err)
				}
				if stored++; stored == 1 && now.Sub(e.Time) < age {
					t.Errorf("the first event was recorded at %s", e.Time)
				}
			}
			if stored != len(p.events) {
				t.Errorf("%d events are stored, want %d", stored, len(p.events))
			}
			// Old orders have a customer only through the upcaster, and a status through the fold.
			rows, err := db.SQL(ctx, firn.SQLQuery{SQL: "SELECT count(*) FROM orders WHERE customer > 0 AND status != ''"})
			if err != nil || fmt.Sprint(rows.Rows) != fmt.Sprintf("[[%d]]", orders) {
				t.Errorf("the view has %v orders: %v", rows.Rows, err)
			}
			// The lines add up to the revenue of the orders, and all but cancelled orders have them.
			rows, err = db.SQL(ctx, firn.SQLQuery{FailOnWarning: true, SQL: `SELECT
				(SELECT sum(amount) FROM order_lines WHERE paid NOT NULL AND NOT refunded) = (SELECT sum(total) FROM orders WHERE status IN ('paid', 'shipped', 'delivered')),
				(SELECT count(DISTINCT order_key) FROM order_lines) = (SELECT count(*) FROM orders WHERE status != 'cancelled'),
				(SELECT sum(revenue) FROM daily_revenue) = (SELECT sum(amount) FROM order_lines WHERE paid NOT NULL AND NOT refunded),
				(SELECT count(*) FROM daily_revenue WHERE day IS NULL),
				(SELECT name FROM customers WHERE matches(name, 'cafe olm'))`})
			if err != nil || fmt.Sprint(rows.Rows) != "[[1 1 1 0 Café Ölmühle]]" {
				t.Errorf("lines and search give %v: %v", rows.Rows, err)
			}
			if plan, err := db.Erase(ctx, firn.EraseRequest{Subject: "customer:78", DryRun: true}); err != nil || plan.Events != 1 || len(plan.Findings) > 0 {
				t.Errorf("erasing the subject of the guides would do %+v: %v", plan, err)
			}
			testenv.Await(t, "schedules in each state but failed, and a group with one parked event", func() bool {
				states := map[firn.ScheduleState]int{}
				for _, state := range []firn.ScheduleState{firn.SchedulePending, firn.ScheduleFired, firn.ScheduleSkipped, firn.ScheduleCancelled} {
					for _, err := range db.Schedules(ctx, firn.ScheduleQuery{State: state}) {
						if err != nil {
							t.Fatal(err)
						}
						states[state]++
					}
				}
				info, err := db.GroupInfo(ctx, group)
				return err == nil && info.Parked == 1 && info.Lag == 0 && len(states) == 4 && states[firn.SchedulePending] == len(p.deadlines)+1
			})
		})
	}
}
