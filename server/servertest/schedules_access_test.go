//go:build integration

package servertest_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

// Rights and schemas count when a schedule is set, seen or changed, and again when it fires.
func TestAccessToSchedules(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), servertest.Start(t, 1)
	boss := as(t, c.Address(0), defineUser(t, c.Dial(), "boss", firn.RoleAdmin))
	writer := func(name string, streams ...string) *client.Client {
		return as(t, c.Address(0), defineUser(t, boss, name, firn.RoleWrite, streams...))
	}
	to := func(stream, typ string) firn.Write {
		return firn.To(stream, firn.Any, firn.Draft{Type: typ, Data: []byte("{}")})
	}
	order, pay := to("order-1", "Due"), to("pay-1", "Due")
	if err := boss.PauseSchedules(ctx); err != nil {
		t.Fatal(err)
	}
	ann := writer("ann", "order-")
	succeeds(boss.Append(ctx, firn.ScheduleIn("both", time.Hour, order, pay)))(t)
	succeeds(boss.Append(ctx, firn.ScheduleIn("boss", 0, order, firn.Check("pay-1", firn.Exists))))(t)
	for what, w := range map[string]firn.Write{
		"set for another stream": firn.ScheduleIn("new", 0, order, pay),
		"check another stream":   firn.ScheduleIn("new", 0, order, firn.Check("pay-1", firn.None)),
		"a condition on all":     firn.ScheduleIn("new", 0, order, firn.Unless(firn.Match{{All: true}})),
	} {
		_, err := ann.Append(ctx, w)
		wantKind(t, what, err, firn.ErrForbidden)
	}
	for _, w := range []firn.Write{firn.RescheduleIn("both", 0), firn.CancelSchedule("both")} {
		if r := succeeds(ann.Append(ctx, w))(t).Schedules[0]; r.State != firn.ScheduleNone {
			t.Errorf("ann changes a schedule that she may not see: %+v", r)
		}
	}
	_, err := ann.Schedule(ctx, "both")
	wantKind(t, "show", err, firn.ErrNotFound)
	wantKind(t, "resume", ann.ResumeSchedules(ctx), firn.ErrForbidden)
	var seen []string
	for info, err := range ann.Schedules(ctx, firn.ScheduleQuery{}) {
		seen = append(seen, succeeds(info.Key, err)(t))
	}
	if !slices.Equal(seen, []string{"boss"}) || succeeds(ann.CancelSchedules(ctx, "bot"))(t) != 0 || succeeds(ann.ScheduleStatus(ctx))(t).Pending != 0 {
		t.Errorf("ann lists %q, or cancels or counts what she may not see", seen)
	}
	for _, db := range []*client.Client{ann, as(t, c.Address(0), defineUser(t, boss, "reader", firn.RoleRead))} {
		for _, err := range db.Read(ctx, firn.Query{Stream: firn.SchedulesStream}) {
			wantKind(t, "read the changes", err, firn.ErrForbidden)
		}
	}
	succeeds(ann.Append(ctx, firn.RescheduleIn("boss", 0).RequirePending()))(t)
	succeeds(boss.Append(ctx, firn.CancelSchedule("both")))(t)
	succeeds(ann.Append(ctx, firn.ScheduleIn("both", time.Hour, order)))(t)

	gone := []string{"removed", "created-again", "narrowed", "suspended"}
	for _, name := range gone {
		succeeds(writer(name, "order-").Append(ctx, firn.ScheduleIn(name, 0, order)))(t)
	}
	typed := firn.ScheduleIn("schema", 0, to("order-1", "Typed"))
	succeeds(ann.Append(ctx, typed, firn.ScheduleIn("the last", 0, order)))(t)
	removeUser(t, boss, "removed")
	removeUser(t, boss, "created-again")
	writer("created-again", "order-")
	writer("narrowed", "pay-")
	define(t, boss, firn.UserDefinition, "suspended", `{"suspended":true}`)
	define(t, boss, firn.SchemaDefinition, "typed", `{"type":"Typed","version":1,"schema":{"required":["n"]}}`)
	_, err = ann.Append(ctx, typed)
	wantKind(t, "set against the schema", err, firn.ErrInvalid)

	failures := follow(t, writer("monitor"), firn.Query{Stream: firn.SchedulesStream, Types: []string{firn.TypeScheduleFailed}})
	events := follow(t, ann, firn.Query{Stream: "order-1"})
	if err := boss.ResumeSchedules(ctx); err != nil {
		t.Fatal(err)
	}
	if e := events.event(t); e.Actor != "ann" || e.Type != "Due" {
		t.Fatalf("the first event is %+v", e)
	}
	for _, name := range gone {
		wantKind(t, name, succeeds(ann.Schedule(ctx, name))(t).Reason, firn.ErrForbidden)
		if data := string(failures.event(t).Data); !strings.Contains(data, name) || !strings.Contains(data, `"reason":"forbidden"`) {
			t.Errorf("the failure of %s is recorded as %s", name, data)
		}
	}
	wantKind(t, "fire against the schema", succeeds(ann.Schedule(ctx, "schema"))(t).Reason, firn.ErrInvalid)
	if reason := succeeds(ann.Schedule(ctx, "boss"))(t).Reason; strings.Contains(reason.Message, "pay-1") {
		t.Errorf("ann learns about a stream that she may not read: %v", reason)
	}
	succeeds(boss.Append(ctx, firn.ScheduleIn("removed", 0, succeeds(boss.Schedule(ctx, "removed"))(t).Writes...)))(t)
	if e := events.event(t); e.Actor != "boss" {
		t.Errorf("set again, it appends %+v", e)
	}
}
