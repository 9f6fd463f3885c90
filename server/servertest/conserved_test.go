//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

const (
	conservedAccounts = accountFold + "permanent: true\nconserved: {money: .balance}\n"
	conservedOutside  = `{fold: outside, category: outside, permanent: true, initial: {paid: 0}, conserved: {money: -.paid}, on: {Debited: .paid += $event.data.amount}}`
)

// refusal returns the typed error of an append that a constraint must refuse.
func refusal(t *testing.T, db firn.Store, writes ...firn.Write) firn.ConstraintError {
	t.Helper()
	_, err := db.Append(t.Context(), writes...)
	refused, ok := errors.AsType[*firn.ConstraintError](err)
	if !ok || !errors.Is(err, firn.ErrInvalid) || !strings.HasPrefix(err.Error(), refused.Error()) {
		t.Fatalf("got %v, want the refusal of a constraint", err)
	}
	return *refused
}

func TestMoneyIsConserved(t *testing.T) {
	b := newBank(t, conservedAccounts)
	define(t, b.Client, firn.FoldDefinition, "outside", conservedOutside)
	deposit := []firn.Write{debitOf("outside-1", 0.3), creditOf("account-1", 0.1), creditOf("account-1", 0.2)}
	first := b.accepts(deposit...)
	b.accepts(booking("Noted", "account-1", 5))

	got := refusal(t, b, debitOf("account-1", 0.25), creditOf("acount-2", 0.25), booking("Noted", "account-3", 1))
	want := firn.ConstraintError{Type: firn.ConservedConstraint, Name: "money", Fold: "account", Stream: "account-1", Difference: "-0.25"}
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	b.refuses(firn.ErrInvalid, "the changes sum to 5, not to 0", creditOf("account-1", 5))
	b.refuses(firn.ErrInvalid, "sum to 1e-20", debitOf("outside-1", 1), creditOf("account-1", "1.00000000000000000001"))
	b.refusesOverdraft(debitOf("account-1", 1), creditOf("account-2", 1))
	if again := b.accepts(deposit...); again.Position != first.Position {
		t.Errorf("the retry is at %d, and the first attempt at %d", again.Position, first.Position)
	}

	b.accepts(firn.ScheduleAt("half", time.Unix(1, 0), creditOf("account-2", 7)), firn.ScheduleAt("whole", time.Unix(2, 0), debitOf("outside-1", 7), creditOf("account-2", 7)))
	if half := b.awaitSchedule("half"); half.State != firn.ScheduleFailed || !strings.Contains(half.Reason.Message, "the conserved quantity money") {
		t.Errorf("half of a transfer is %v: %v", half.State, half.Reason)
	}
	b.awaitSchedule("whole")
	b.wantBalance("account-2", 7)
	const counted = `firn_constraint_refusals_total{constraint="money",fold="account"} 4`
	if _, metrics := answered(t, "http://"+b.cluster.HTTP(0)+"/metrics", ""); !strings.Contains(metrics, counted) {
		t.Errorf("the metrics lack %s", counted)
	}
}

func TestEachCurrencyIsConserved(t *testing.T) {
	b := newBank(t, `{fold: account, category: account, permanent: true, initial: {cash: {}}, conserved: {money: .cash},
		on: {Booked: '.cash[$event.data.currency] += $event.data.amount'}}`)
	book := func(stream, currency string, amount int) firn.Write {
		return booking("Booked", stream, fmt.Sprintf(`%d,"currency":%q`, amount, currency))
	}
	b.accepts(book("account-1", "EUR", -5), book("account-2", "EUR", 5), book("account-1", "USD", 6), book("account-2", "USD", -6))
	if got := refusal(t, b, book("account-1", "USD", -5), book("account-2", "EUR", 5)); got.Currency != "EUR" || got.Difference != "5" || got.Index != 1 {
		t.Errorf("an exchange without a counterparty gets %+v", got)
	}

	admin := as(t, b.cluster.Addresses, defineUser(t, b.Client, "ann", firn.RoleAdmin))
	blind := as(t, b.cluster.Addresses, defineBlindWriter(t, admin))
	if got := refusal(t, blind, book("account-1", "USD", -5)); got.Type != firn.ConservedConstraint || got.Currency+got.Difference != "" {
		t.Errorf("a user who may only append gets %+v", got)
	}
}
