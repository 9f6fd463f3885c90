//go:build integration

package servertest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

func payment(typ string, amount int) firn.Draft {
	return firn.Draft{ID: firn.NewID(), Type: typ, Data: fmt.Appendf(nil, `{"amount":%d}`, amount)}
}

// answerNext answers a delivery for each outcome, and returns their types. A replay has a mark.
func answerNext(t *testing.T, db *client.Client, group string, outcomes ...firn.Outcome) string {
	t.Helper()
	consumer := succeeds(db.Consume(t.Context(), group, 1))(t)
	var types []string
	for d, err := range consumer.Deliveries(t.Context()) {
		if err == nil {
			err = consumer.Settle(t.Context(), firn.Settlement{Token: d.Token, Outcome: outcomes[len(types)], Reason: "no bank"})
		}
		types = append(types, succeeds(d.Event.Type, err)(t)+map[bool]string{true: "!"}[d.Replay])
		if len(types) == len(outcomes) {
			break
		}
	}
	return succeeds(strings.Join(types, " "), consumer.Close())(t)
}

func wantOutstanding(t *testing.T, db *client.Client, q firn.OutstandingQuery, want string) {
	t.Helper()
	found := succeeds(db.Outstanding(t.Context(), q))(t)
	var words []string
	for _, g := range found.Groups {
		words = append(words, g.Group+":")
		for _, e := range g.Events {
			words = append(words, e.Type, string(e.State), e.LastError)
		}
	}
	for _, s := range found.Schedules {
		words = append(words, s.Key)
	}
	if found.Restricted {
		words = append(words, "restricted")
	}
	if got := strings.Join(strings.Fields(strings.Join(words, " ")), " "); got != want {
		t.Errorf("outstanding is %q, want %q", got, want)
	}
}

func TestOutstandingShowsWhatTheCallerMaySee(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), servertest.Start(t, 1)
	boss := as(t, c.Address(0), defineUser(t, c.Dial(), "boss", firn.RoleAdmin))
	ann := as(t, c.Address(0), defineUser(t, boss, "ann", firn.RoleWrite, "pay-"))
	due := func(stream string) firn.Write {
		return firn.To(stream, firn.Any, firn.Draft{Type: "Due", Data: []byte("{}")})
	}
	succeeds(boss.Define(ctx, firn.UpcasterDefinition, "late", []byte(`{upcaster: late, steps: [{type: Late, from: 1, to: 1, renameType: TimedOut}]}`), firn.None))(t)
	succeeds(boss.Append(ctx,
		firn.To("pay-1", firn.None, payment("Requested", 1), payment("Noted", 2), payment("Late", 3)),
		firn.ScheduleIn("own", time.Hour, due("pay-1")), firn.ScheduleIn("both", 2*time.Hour, due("pay-1"), due("bank-1")), firn.ScheduleIn("other", time.Hour, due("pay-2")),
	))(t)
	succeeds(boss.CreateGroup(ctx, firn.Group{Name: "audit", All: true, From: firn.EndPoint()}))(t)
	succeeds(boss.CreateGroup(ctx, firn.Group{Name: "saga", Category: "pay", BypassTypes: []string{"TimedOut"}}))(t)
	succeeds(boss.UpdateGroup(ctx, firn.Group{Name: "saga", Category: "pay", MaxAttempts: 3}))(t)
	if kept := succeeds(boss.GroupInfo(ctx, "saga"))(t).Group.BypassTypes; !slices.Equal(kept, []string{"TimedOut"}) {
		t.Fatalf("after an update without them, the bypass types are %q", kept)
	}
	if got := answerNext(t, ann, "saga", firn.Park, firn.Ack); got != "Requested TimedOut" {
		t.Errorf("delivered %s", got)
	}
	q := firn.OutstandingQuery{Stream: "pay-1"}
	wantOutstanding(t, boss, q, "audit: saga: Requested parked no bank Noted waiting own both")
	wantOutstanding(t, ann, q, "saga: Requested parked no bank Noted waiting own restricted")
	succeeds(boss.Append(ctx, firn.CancelSchedule("own"), firn.CancelSchedule("both")))(t)
	wantOutstanding(t, boss, firn.OutstandingQuery{Stream: "pay-1", From: 2, Count: 9}, "audit: TimedOut passed saga: TimedOut handled")
	wantOutstanding(t, boss, firn.OutstandingQuery{Stream: "pay-2", Count: 9}, "audit: saga: other")
	succeeds(boss.Change(ctx, "pay-1", firn.Any, firn.Delete{}))(t)
	wantOutstanding(t, boss, q, "audit: saga: parked no bank waiting")
	wantOutstanding(t, ann, firn.OutstandingQuery{Stream: "pay-1", From: 1, Count: 9}, "saga: waiting restricted")
	succeeds(boss.UpdateGroup(ctx, firn.Group{Name: "saga", Category: "pay", SkipHidden: true}))(t)
	wantOutstanding(t, boss, q, "audit: saga: parked")

	succeeds(boss.Change(ctx, firn.CategoriesStream, firn.Any, firn.Limits{Category: "pay", MaxCount: 1}))(t)
	succeeds(boss.Append(ctx, firn.To("pay-3", firn.None, payment("Missed", 1), payment("Noted", 2))))(t)
	answerNext(t, ann, "saga", firn.Ack)
	succeeds(boss.Change(ctx, firn.CategoriesStream, firn.Any, firn.Limits{Category: "pay"}))(t)
	wantOutstanding(t, ann, firn.OutstandingQuery{Stream: "pay-3", Count: 1}, "saga: Missed passed restricted")
}

func TestRedeliverySelectsEvents(t *testing.T) {
	t.Parallel()
	ctx, db := t.Context(), servertest.Start(t, 1).Dial()
	small, note := payment("Paid", 5), payment("Noted", 7)
	last := succeeds(db.Append(ctx, firn.To("pay-1", firn.None, small, note, payment("Paid", 500))))(t).Position
	g := firn.Group{Name: "g", Category: "pay", Types: []string{"Paid"}}
	succeeds(db.CreateGroup(ctx, g))(t)
	answerNext(t, db, "g", firn.Ack, firn.Ack)
	for _, tc := range []struct {
		which   firn.Redelivery
		handled uint64
		refused firn.Kind
	}{
		{firn.Redelivery{IDs: []firn.ID{small.ID, small.ID}}, 1, 0},
		{firn.Redelivery{IDs: []firn.ID{small.ID}, From: firn.PositionPoint(last)}, 0, 0},
		{firn.Redelivery{Streams: []string{"pay-1"}}, 2, 0},
		{firn.Redelivery{Types: []string{"Paid", "Noted"}, Through: last - 1}, 1, 0},
		{firn.Redelivery{To: firn.PositionPoint(last - 1)}, 1, 0},
		{firn.Redelivery{To: firn.MomentPoint(time.Unix(1, 0))}, 0, 0},
		{firn.Redelivery{From: firn.MomentPoint(time.Unix(1, 0)), To: firn.MomentPoint(time.Now().Add(time.Hour))}, 2, 0},
		{firn.Redelivery{Where: `.amount > 100 and $event.stream == "pay-1"`}, 1, 0},
		{firn.Redelivery{}, 0, firn.ErrInvalid},
		{firn.Redelivery{IDs: []firn.ID{}, Types: g.Types}, 0, firn.ErrInvalid},
		{firn.Redelivery{IDs: []firn.ID{note.ID}}, 0, firn.ErrNotFound},
		{firn.Redelivery{Streams: []string{"pay-9"}}, 0, firn.ErrNotFound},
		{firn.Redelivery{Streams: []string{"bank-1"}}, 0, firn.ErrInvalid},
		{firn.Redelivery{Where: ".data.amount < 1"}, 0, firn.ErrInvalid},
		{firn.Redelivery{Where: ".amount.cents"}, 0, firn.ErrProgram},
	} {
		tc.which.DryRun = true
		got, err := db.Redeliver(ctx, "g", tc.which)
		if tc.refused != 0 {
			wantKind(t, fmt.Sprintf("%+v", tc.which), err, tc.refused)
		} else if err != nil || got.Handled != tc.handled || got.Count() != tc.handled {
			t.Errorf("%+v selects %+v, %v", tc.which, got, err)
		}
	}
	g.Types = nil
	succeeds(db.UpdateGroupFilter(ctx, g))(t)
	wantOutstanding(t, db, firn.OutstandingQuery{Stream: "pay-1", Count: 3}, "g: Paid handled Noted passed Paid handled")
	succeeds(db.Redeliver(ctx, "g", firn.Redelivery{Where: ".amount > 5"}))(t)
	if got := answerNext(t, db, "g", firn.Ack, firn.Ack); got != "Noted! Paid!" {
		t.Errorf("delivered %s", got)
	}

	many := make([]firn.Draft, firn.RedeliveryMax)
	for i := range many {
		many[i] = payment("Paid", i)
	}
	for part := range slices.Chunk(many, 4000) {
		succeeds(db.Append(ctx, firn.To("pay-2", firn.Any, part...)))(t)
	}
	succeeds(db.Rewind(ctx, "g", firn.EndPoint(), false))(t)
	_, err := db.Redeliver(ctx, "g", firn.Redelivery{From: firn.PositionPoint(last)})
	wantKind(t, "one event too many", err, firn.ErrTooLarge)
	if got := succeeds(db.Redeliver(ctx, "g", firn.Redelivery{Streams: []string{"pay-2"}}))(t); got.Handled != firn.RedeliveryMax {
		t.Errorf("at the limit: %+v", got)
	}
}
