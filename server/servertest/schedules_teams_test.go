//go:build integration

package servertest_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/setagain"
	"github.com/firndb/firn/server/servertest"
)

func secretEvent(stream string) firn.Write {
	return firn.To(stream, firn.Any, firn.Draft{Type: "Due", Data: []byte(`"secret"`)})
}

func TestTeamsShareScheduleKeys(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), servertest.Start(t, 1)
	boss := as(t, c.Address(0), defineUser(t, c.Dial(), "boss", firn.RoleAdmin))
	team := func(name, prefix string) *client.Client {
		return as(t, c.Address(0), defineUser(t, boss, name, firn.RoleWrite, prefix))
	}
	shop, pay, payToo, stock := team("shop", "order-"), team("pay", "payroll-"), team("pay2", "payroll-"), team("stock", "stock-")
	const key = "42/reminder"
	due := time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)
	change := func(db *client.Client, writes ...firn.Write) firn.ScheduleResult {
		t.Helper()
		return succeeds(db.Append(ctx, writes...))(t).Schedules[0]
	}
	ofShop := change(shop, firn.ScheduleAt(key, due, secretEvent("order-1")))
	if r := change(pay, secretEvent("payroll-8"), firn.CancelSchedule(key)); r.State != firn.ScheduleNone {
		t.Errorf("cancelling another team's key gives %+v", r)
	}
	ofPay := change(pay, secretEvent("payroll-8"), firn.ScheduleAt(key, due, secretEvent("payroll-8")))
	ofStock := change(stock, firn.ScheduleAt(key, due, secretEvent("stock-1")))
	for db, want := range map[*client.Client]firn.ID{shop: ofShop.ID, pay: ofPay.ID, payToo: ofPay.ID, stock: ofStock.ID} {
		if info := succeeds(db.Schedule(ctx, key))(t); info.ID != want || info.Key != key {
			t.Errorf("a team sees %+v, want the schedule %s", info, want)
		}
	}
	_, err := shop.Schedule(ctx, ofPay.ID.String())
	wantKind(t, "show another team's by its id", err, firn.ErrNotFound)
	if r := change(shop, firn.CancelSchedule(ofPay.ID.String())); r.State != firn.ScheduleNone {
		t.Errorf("cancelling another team's id gives %+v", r)
	}

	for _, byKey := range []bool{false, true} {
		var listed []firn.ID
		for q, before := (firn.ScheduleQuery{ByKey: byKey, Limit: 1}), -1; before < len(listed) && len(listed) < 9; {
			before = len(listed)
			for info, err := range boss.Schedules(ctx, q) {
				listed, q.After = append(listed, succeeds(info.ID, err)(t)), info.Cursor()
			}
		}
		if want := []firn.ID{ofShop.ID, ofPay.ID, ofStock.ID}; !slices.Equal(listed, want) {
			t.Errorf("page by page, an admin lists %v, want %v", listed, want)
		}
	}
	_, err = boss.Append(ctx, firn.CancelSchedule(key))
	wantKind(t, "an admin cancels one of three", err, firn.ErrInvalid)
	if r := change(boss, secretEvent("stock-1"), firn.CancelSchedule(key)); r.ID != ofStock.ID || r.State != firn.ScheduleCancelled {
		t.Errorf("cancelling in an append to its stream gives %+v", r)
	}

	events := follow(t, pay, firn.Query{Stream: "payroll-8", From: firn.RevisionPoint(2)})
	change(boss, firn.RescheduleIn(ofPay.ID.String(), 0).RequirePending())
	if e := events.event(t); e.CausationID != ofPay.ID.String() || e.Actor != "pay" {
		t.Errorf("moved by its id, the schedule appends %+v", e)
	}
	change(shop, firn.ScheduleAt(key, due, secretEvent("order-2")).RequirePending())
	if info := succeeds(pay.Schedule(ctx, key))(t); info.ID != ofPay.ID || info.State != firn.ScheduleFired {
		t.Errorf("after another team has used the key again, the schedule is %+v", info)
	}
	change(payToo, firn.ScheduleAt(key, due, secretEvent("payroll-9")))
	if n := succeeds(boss.CancelSchedules(ctx, "42/"))(t); n != 2 {
		t.Errorf("an admin cancels %d by prefix, want 2", n)
	}
}

func TestScheduleShowsOnlyWhatMayBeRead(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), servertest.Start(t, 1)
	boss := as(t, c.Address(0), defineUser(t, c.Dial(), "boss", firn.RoleAdmin))
	shop := as(t, c.Address(0), defineUser(t, boss, "shop", firn.RoleWrite, "order-"))
	token := defineUser(t, boss, "blind", firn.RoleWrite, "order-")
	define(t, boss, firn.UserDefinition, "blind", `{"deny":["read:order-"]}`)
	blind := as(t, c.Address(0), token)

	skips := follow(t, boss, firn.Query{Stream: firn.SchedulesStream, Types: []string{firn.TypeScheduleSkipped}})
	succeeds(boss.Append(ctx, secretEvent("payroll-1"),
		firn.ScheduleIn("boss", 0, secretEvent("order-1"), firn.Check("payroll-2", firn.None), firn.UnlessHas("payroll-1", "Due"))))(t)
	succeeds(shop.Append(ctx, secretEvent("order-1"), firn.ScheduleIn("shop", 0, secretEvent("order-1"), firn.UnlessHas("order-1", "Due"))))(t)
	succeeds(blind.Append(ctx, firn.ScheduleIn("blind", time.Hour, secretEvent("order-1"))))(t)
	skips.event(t)
	skips.event(t)
	for _, want := range []struct {
		db               *client.Client
		key              string
		writes           int
		withheld, reason bool
	}{
		{boss, "boss", 3, false, true}, {shop, "boss", 1, true, false}, {blind, "boss", 0, true, false},
		{shop, "shop", 2, false, true}, {blind, "shop", 0, true, false}, {blind, "blind", 1, false, false},
	} {
		info := succeeds(want.db.Schedule(ctx, want.key))(t)
		detailed := info.Reason != nil && strings.Contains(info.Reason.Message, "position")
		if len(info.Writes) != want.writes || info.Withheld != want.withheld || detailed != want.reason {
			t.Errorf("%+v (%v), want %+v", info, info.Reason, want)
		}
		for listed, err := range want.db.Schedules(ctx, firn.ScheduleQuery{State: firn.ScheduleSkipped, Prefix: want.key}) {
			if succeeds(listed, err)(t).Reason.Message != info.Reason.Message {
				t.Errorf("the list has the reason %q, and the schedule %q", listed.Reason, info.Reason)
			}
		}
	}

	wantKind(t, "retry what is seen in part", setagain.Retry(ctx, shop, &firn.ScheduleOp{Key: "boss"}), firn.ErrForbidden)
	seen := succeeds(shop.Schedule(ctx, "boss"))(t)
	again := firn.ScheduleIn("boss", 0, seen.Writes...)
	again.Schedule.CausationID = seen.ID.String()
	_, err := shop.Append(ctx, again)
	wantKind(t, "the retry of a client that does not know that", err, firn.ErrForbidden)
}
