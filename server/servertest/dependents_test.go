//go:build integration

package servertest_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dependents"
	"github.com/firndb/firn/server/servertest"
)

// What is predicted of a change of a user must be what the node then does.
func TestSchedulesOfAChangedUser(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), servertest.Start(t, 1)
	boss := as(t, c.Address(0), defineUser(t, c.Dial(), "boss", firn.RoleAdmin))
	shop := as(t, c.Address(0), defineUser(t, boss, "shop", firn.RoleWrite, "order-", "pay-"))
	if err := boss.PauseSchedules(ctx); err != nil {
		t.Fatal(err)
	}
	if warnings := succeeds(boss.Status(ctx, ""))(t).Warnings; len(warnings) != 1 || !strings.Contains(warnings[0], "paused") {
		t.Errorf("while schedules are paused, the warnings are %q", warnings)
	}
	due := func(stream string) firn.Write { return firn.To(stream, firn.Any, firn.Draft{Type: "Due"}) }
	succeeds(shop.Append(ctx,
		firn.ScheduleIn("k/guarded", -3*time.Hour, due("order-1"), firn.UnlessHas("pay-1", "Paid")),
		firn.ScheduleIn("k/pay", -2*time.Hour, due("pay-1")),
		firn.ScheduleIn("k/stays", -time.Hour, due("order-2"), firn.UnlessHas("order-2", "Paid"))))(t)

	users := func() dependents.Users {
		return succeeds(dependents.UsersOf(succeeds(boss.Definitions(ctx, firn.UserDefinition, firn.Point{}))(t), nil))(t)
	}
	before, change := users(), firn.UserChange{Streams: &[]string{"order-"}}
	succeeds(boss.Define(ctx, firn.UserDefinition, "shop", change.Source(), firn.Exists))(t)
	notes, breaks, err := dependents.UserNotes(ctx, boss, before, users())
	if err != nil || !breaks || !slices.Contains(notes, `pending schedules of shop that will fail when they are due: 2 ("k/guarded", "k/pay")`) {
		t.Errorf("the notes are %q (breaks: %v, error: %v)", notes, breaks, err)
	}

	awaitEvent := func(stream string) firn.Event {
		for m, err := range boss.Subscribe(ctx, firn.Query{Stream: stream}) {
			if succeeds(m, err)(t).Mark == nil {
				return m.Event
			}
		}
		return firn.Event{}
	}
	if err := boss.ResumeSchedules(ctx); err != nil {
		t.Fatal(err)
	}
	awaitEvent("order-2")
	if done := succeeds(shop.RetrySchedules(ctx, "k/"))(t); done.Set != 0 || done.Left != 1 {
		t.Errorf("without the rights, the retry gave %+v", done)
	}
	if done := succeeds(boss.TakeOverSchedules(ctx, "", "shop"))(t); done.Set != 2 {
		t.Fatalf("taking over gave %+v", done)
	}
	if first, second := awaitEvent("order-1"), awaitEvent("pay-1"); first.Actor != "boss" || first.Position > second.Position {
		t.Errorf("the schedules appended %+v and %+v", first, second)
	}
}

func TestTakingOverRevivesNothing(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), servertest.Start(t, 1)
	boss := as(t, c.Address(0), defineUser(t, c.Dial(), "boss", firn.RoleAdmin))
	if err := boss.PauseSchedules(ctx); err != nil {
		t.Fatal(err)
	}
	for i, team := range []string{"paid", "open"} { // both use one key
		db, stream := as(t, c.Address(0), defineUser(t, boss, team, firn.RoleWrite, team+"-")), team+"-1"
		overdue := firn.To(stream, firn.Any, firn.Draft{Type: "Overdue"})
		succeeds(db.Append(ctx, firn.ScheduleIn("k", time.Duration(i-2)*time.Hour, overdue, firn.UnlessHas(stream, "Paid"))))(t)
	}
	succeeds(boss.Append(ctx, firn.To("paid-1", firn.Any, firn.Draft{Type: "Paid"}, firn.Draft{Type: "Closed"})))(t)
	succeeds(boss.Change(ctx, "paid-1", firn.Any, firn.Truncate{Before: 1}))(t)
	if done := succeeds(boss.TakeOverSchedules(ctx, "k", ""))(t); done.Set != 2 {
		t.Fatalf("taking over gave %+v", done)
	}
	if err := boss.ResumeSchedules(ctx); err != nil {
		t.Fatal(err)
	}
	first := follow(t, boss, firn.Query{All: true, Types: []string{"Overdue"}}).event(t)
	if first.Stream != "open-1" || first.Actor != "boss" {
		t.Errorf("the first overdue event is %+v", first)
	}
}
