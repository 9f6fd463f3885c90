//go:build integration

package servertest_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

func TestACertainRefusalIsReportedAtCreation(t *testing.T) {
	b := newBank(t, accountFold)
	misspelt := firn.To("account-1", firn.Any, firn.Draft{Type: "Debited", Data: []byte(`{"amuont":5}`)})
	b.refuses(firn.ErrInvalid, `does not allow events of type "Debit"`, firn.ScheduleIn("type", time.Hour, booking("Debit", "account-1", 5)))
	b.refuses(firn.ErrInvalid, "$event.data.amount is missing", firn.ScheduleEvery("field", time.Hour, creditOf("account-2", 5), misspelt))
	setting := []firn.Write{
		creditOf("account-1", 1),
		firn.ScheduleIn("may be covered by then", time.Hour, debitOf("account-1", 5)),
		firn.ScheduleIn("no constraints", time.Hour, booking("Debit", "other-1", 5)),
	}
	b.accepts(setting...)
	noDebits := strings.Replace(accountFold, "Debited: .balance -= $event.data.amount", "Debited: fail", 1)
	succeeds(b.DefineWithOptions(t.Context(), firn.NewID(), firn.FoldDefinition, "account", []byte(noDebits), firn.Any, firn.DefineOptions{Weaken: true}))(t)
	if !b.accepts(setting...).Repeated {
		t.Error("the retry is not recognised")
	}
}

func TestConstraintsSeeWhenAScheduledEventOccurred(t *testing.T) {
	b := newBank(t, "fold: account\ncategory: account\ninitial: {}\non: {Credited: '.balance = $event.occurred[:10]'}\nconstraints: {any: 'true'}")
	due := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	monthly, own := firn.ScheduleCron("monthly", "0 6 30L * *", "UTC", creditOf("account-1", 1)), creditOf("account-3", 1)
	monthly.Schedule.Due, monthly.Schedule.Recurrence.Until, own.Drafts[0].Occurred = due, due.AddDate(0, 2, 0), due.AddDate(-1, 0, 0)
	for _, r := range b.accepts(monthly, firn.ScheduleAt("once", due, creditOf("account-2", 1), own)).Schedules {
		if got := b.awaitSchedule(r.Key); got.State != firn.ScheduleFired || r.Warning != "" {
			t.Errorf("the schedule is %+v, after the warning %q", got, r.Warning)
		}
	}
	b.wantBalance("account-1", `"2020-02-29"`)
	b.wantBalance("account-2", `"2020-01-01"`)
	b.wantBalance("account-3", `"2019-01-01"`)
}

func TestWhoLearnsOfAFailedSchedule(t *testing.T) {
	b := newBank(t, accountRules+`constraints: {small: '.balance < 100 or error("the balance is \(.balance)")'}`)
	b.accepts(creditOf("account-1", 34))
	b.Client = as(t, b.cluster.Addresses, defineUser(t, b.Client, "ann", firn.RoleAdmin))
	blind := as(t, b.cluster.Addresses, defineBlindWriter(t, b.Client))
	other := as(t, b.cluster.Addresses, defineUser(t, b.Client, "bob", firn.RoleWrite, "order-"))
	succeeds(blind.Append(t.Context(), firn.ScheduleIn("k", 0, creditOf("account-9", 1), creditOf("account-1", 1), creditOf("account-1", 1200))))(t)
	b.awaitSchedule("k")
	b.accepts(creditOf("account-1", 1))
	for db, reads := range map[*client.Client]bool{b.Client: true, blind: false} {
		reasons := []string{succeeds(db.Schedule(t.Context(), "k"))(t).Reason.Message}
		for info, err := range db.Schedules(t.Context(), firn.ScheduleQuery{State: firn.ScheduleFailed}) {
			reasons = append(reasons, succeeds(info, err)(t).Reason.Message)
		}
		if len(reasons) != 2 || reasons[0] != reasons[1] || strings.Contains(reasons[0], "the balance is 1235") != reads {
			t.Errorf("the reasons are %q for a user who may read: %v", reasons, reads)
		}
	}
	counts := func(db *client.Client) bool {
		return slices.ContainsFunc(succeeds(db.Status(t.Context(), ""))(t).Warnings, func(w string) bool { return strings.HasPrefix(w, "schedules have failed (1)") })
	}
	if !counts(b.Client) || counts(other) {
		t.Errorf("the status counts it for an admin: %v, and for another team: %v", counts(b.Client), counts(other))
	}
	b.accepts(firn.CancelSchedule("k"))
	if counts(b.Client) {
		t.Error("the status counts a cancelled schedule")
	}
}
