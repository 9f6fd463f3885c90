//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

const accountRules = `fold: account
category: account
initial: {balance: 0}
on:
  Credited: .balance += $event.data.amount
  Debited: .balance -= $event.data.amount
  Noted: ignore
  "*": fail
`

const accountFold = accountRules + `constraints:
  no-overdraft: .balance >= 0 or .balance > $before.balance
`

func booking(typ, account string, amount any) firn.Write {
	return firn.To(account, firn.Any, firn.Draft{ID: firn.NewID(), Type: typ, Data: fmt.Appendf(nil, `{"amount":%v}`, amount)})
}

func creditOf(account string, amount any) firn.Write { return booking("Credited", account, amount) }
func debitOf(account string, amount any) firn.Write  { return booking("Debited", account, amount) }

// bank is a cluster for accounts.
type bank struct {
	*client.Client
	cluster *servertest.Cluster
	t       *testing.T
}

func newBank(t *testing.T, fold string) bank {
	t.Parallel()
	return bankOn(t, servertest.Start(t, 1), fold)
}

func bankOn(t *testing.T, c *servertest.Cluster, fold string) bank {
	b := bank{c.Dial(), c, t}
	define(t, b.Client, firn.FoldDefinition, "account", fold)
	return b
}

func (b bank) accepts(writes ...firn.Write) firn.Appended {
	b.t.Helper()
	done, err := b.Append(b.t.Context(), writes...)
	if err != nil {
		b.t.Fatal(err)
	}
	return done
}

// refuses wants an error of a kind with a text, and that nothing is stored.
func (b bank) refuses(kind firn.Kind, text string, writes ...firn.Write) {
	b.t.Helper()
	before := b.accepts(firn.Check("other-0", firn.Any)).Position
	_, err := b.Append(b.t.Context(), writes...)
	if !errors.Is(err, kind) || !strings.Contains(err.Error(), text) {
		b.t.Errorf("got %v, want an error of the kind %v with %q", err, kind, text)
	}
	if after := b.accepts(firn.Check("other-0", firn.Any)).Position; after != before {
		b.t.Errorf("the head has moved from %d to %d", before, after)
	}
}

func (b bank) refusesOverdraft(writes ...firn.Write) {
	b.t.Helper()
	b.refuses(firn.ErrInvalid, "the constraint no-overdraft of the fold account refuses", writes...)
}

func (b bank) wantBalance(account string, want any) {
	b.t.Helper()
	got := succeeds(b.State(b.t.Context(), firn.StateQuery{Stream: account}))(b.t)
	if string(got.State) != fmt.Sprintf(`{"balance":%v}`, want) {
		b.t.Errorf("%s has the state %s, want a balance of %v", account, got.State, want)
	}
}

func (b bank) change(stream string, life firn.Life) {
	b.t.Helper()
	succeeds(b.Change(b.t.Context(), stream, firn.Any, life))(b.t)
}

func (b bank) awaitSchedule(key string) (info firn.ScheduleInfo) {
	b.t.Helper()
	testenv.Await(b.t, "the schedule "+key+" has ended", func() bool {
		info = succeeds(b.Schedule(b.t.Context(), key))(b.t)
		return info.State != firn.SchedulePending
	})
	return info
}

func TestConstraintRefusesTheWholeAppend(t *testing.T) {
	b := newBank(t, accountFold)
	b.refusesOverdraft(debitOf("account-1", 0.01))
	b.accepts(creditOf("account-1", 10))
	b.refuses(firn.ErrInvalid, `refuses event 3 of the append, for stream "account-1"`,
		creditOf("account-2", 11), firn.To("transfer-1", firn.None, draft()), debitOf("account-1", 11),
		firn.ScheduleIn("later", time.Hour, creditOf("account-2", 1)))
	b.refusesOverdraft(debitOf("account-1", 11), creditOf("account-1", 5)) // after each event, not at the end
	b.accepts(creditOf("account-1", 5), creditOf("account-2", 15), debitOf("account-1", 15))
	b.refuses(firn.ErrInvalid, `"amount" occurs twice`, creditOf("account-1", `500,"amount":1`))
	b.refuses(firn.ErrInvalid, "does not allow", booking("Stolen", "account-1", 1))
	b.refuses(firn.ErrInvalid, "the fold account refuses event 1", creditOf("account-1", "null"))
	b.refuses(firn.ErrConflict, "expected revision 0", firn.To("account-1", firn.At(0), debitOf("", 99).Drafts...))
	b.wantBalance("account-1", 0)
	b.wantBalance("account-2", 15)

	_, err := b.AppendAt(t.Context(), time.Now(), debitOf("account-2", 16))
	wantKind(t, "an append with a time", err, firn.ErrInvalid)
	_, err = b.AppendHistory(t.Context(), []time.Time{time.Now()}, debitOf("account-2", 16))
	wantKind(t, "an import", err, firn.ErrInvalid)
	succeeds(b.AppendHistory(t.Context(), []time.Time{time.Now()}, debitOf("account-2", 15)))(t)
	b.refusesOverdraft(debitOf("account-2", 1))

	const counted = `firn_constraint_refusals_total{constraint="no-overdraft",fold="account"} 6`
	if _, metrics := answered(t, "http://"+b.cluster.HTTP(0)+"/metrics", ""); !strings.Contains(metrics, counted) {
		t.Errorf("the metrics lack %s", counted)
	}
}

func TestRetryIsNotJudgedAgain(t *testing.T) {
	b := newBank(t, accountFold)
	b.accepts(creditOf("account-1", 10))
	all, small := debitOf("account-1", 9), debitOf("account-1", 0.5)
	first := b.accepts(all)
	b.accepts(small)
	for _, w := range []firn.Write{small, all} { // the constraint would accept one, and refuse the other
		if again := b.accepts(w); !again.Repeated {
			t.Errorf("the retry has the result %+v", again)
		}
	}
	if again := b.accepts(all); again.Position != first.Position {
		t.Errorf("the retry is at %d, the first attempt at %d", again.Position, first.Position)
	}
	b.accepts(debitOf("account-1", 0.5))
	b.wantBalance("account-1", 0)
}

// TestBusyAccountIsNeverOverdrawn has retries and failing conditions between the debits, which the
// leader expects to be stored and apply does not store.
func TestBusyAccountIsNeverOverdrawn(t *testing.T) {
	const funds, clients, each = 500, 32, 20
	b := newBank(t, accountFold)
	funding := creditOf("account-1", funds)
	b.accepts(funding)
	var accepted atomic.Int64
	var all sync.WaitGroup
	for c := range clients {
		all.Go(func() {
			for range each {
				_, err := b.Append(t.Context(), debitOf("account-1", 1), creditOf(fmt.Sprint("account-to", c), 1))
				if err == nil {
					accepted.Add(1)
				} else if !errors.Is(err, firn.ErrInvalid) {
					t.Error(err)
				}
				if c%4 == 0 {
					succeeds(b.Append(t.Context(), funding))(t)
				} else if c%4 == 1 {
					_, err := b.Append(t.Context(), creditOf("account-1", 1000), firn.UnlessHas("account-1", "Credited"))
					wantKind(t, "a credit with a failing condition", err, firn.ErrConflict)
				}
			}
		})
	}
	all.Wait()
	if accepted.Load() != funds {
		t.Errorf("%d debits were accepted, want %d", accepted.Load(), funds)
	}
	b.wantBalance("account-1", 0)
}

func TestConstraintsFollowDeployments(t *testing.T) {
	b := newBank(t, accountRules)
	b.accepts(debitOf("account-1", 5))
	b.accepts(booking("Unknown", "account-2", 1))
	kept := creditOf("account-3", 1)
	b.accepts(kept)
	b.change("account-3", firn.Limits{MaxCount: 5})
	b.accepts(creditOf("account-4", 1), creditOf("account-4", 1))
	b.change("account-4", firn.Truncate{Before: 1})
	define(t, b.Client, firn.FoldDefinition, "account", accountFold)

	b.refusesOverdraft(debitOf("account-1", 1))
	b.accepts(creditOf("account-1", 1)) // an overdrawn account may recover
	b.refuses(firn.ErrProgram, "the fold's rule for this type is", creditOf("account-2", 1))
	b.refuses(firn.ErrInvalid, "has a retention policy", creditOf("account-3", 1))
	b.accepts(kept)
	b.change("account-3", firn.Limits{})
	b.accepts(creditOf("account-3", 1))
	b.refuses(firn.ErrProgram, "truncated", creditOf("account-4", 1))

	tenfold := []byte(`{upcaster: accounts, category: account, steps: [{type: Credited, from: 1, to: 2, jq: ".amount *= 10"}]}`)
	if _, err := b.DefineWithOptions(t.Context(), firn.NewID(), firn.UpcasterDefinition, "accounts", tenfold, firn.Any, firn.DefineOptions{Weaken: true}); err != nil {
		t.Fatal(err)
	}
	b.accepts(debitOf("account-3", 20))
	b.refusesOverdraft(debitOf("account-3", 1))
	b.accepts(creditOf("account-3", 1), debitOf("account-3", 10))
	b.wantBalance("account-3", 0)
}

func TestConstraintsSeeDeletesAndErasures(t *testing.T) {
	b := newBank(t, accountFold)
	b.accepts(creditOf("account-1", 10))
	b.change("account-1", firn.Delete{})
	b.refusesOverdraft(debitOf("account-1", 1))
	b.accepts(firn.To("account-1", firn.None, creditOf("", 1).Drafts...))
	b.change("account-1", firn.Metadata{Data: []byte(`{}`)})
	b.accepts(debitOf("account-1", 1))
	b.change("account-1", firn.Tombstone{})
	b.refuses(firn.ErrTombstoned, "tombstoned", creditOf("account-1", 1))

	b.accepts(creditOf("account-2", 10))
	succeeds(b.Erase(t.Context(), firn.EraseRequest{Stream: "account-2"}))(t)
	b.refuses(firn.ErrTombstoned, "tombstoned", debitOf("account-2", 1))
}

func TestSchedulesAreJudgedWhenTheyFire(t *testing.T) {
	b := newBank(t, accountFold)
	if err := b.PauseSchedules(t.Context()); err != nil {
		t.Fatal(err)
	}
	at := func(n int) time.Time { return time.Date(2020, 1, 1, 0, 0, n, 0, time.UTC) }
	b.accepts(
		firn.ScheduleAt("too-early", at(1), debitOf("account-1", 5)),
		firn.ScheduleAt("not-needed", at(2), creditOf("account-1", 100), firn.UnlessHas("account-1", "Noted")),
		firn.ScheduleAt("salary", at(3), creditOf("account-1", 5)),
		firn.ScheduleAt("elsewhere", at(4), firn.To("other-1", firn.Any, draft())),
		firn.ScheduleAt("rent", at(5), debitOf("account-1", 5), creditOf("account-2", 5)),
		firn.ScheduleAt("too-late", at(6), debitOf("account-1", 1)),
		firn.ScheduleAt("settled", at(7), debitOf("account-1", 1), firn.UnlessHas("account-1", "Noted")),
		booking("Noted", "account-1", 0),
	)
	if err := b.ResumeSchedules(t.Context()); err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]firn.ScheduleState{
		"too-early": firn.ScheduleFailed, "not-needed": firn.ScheduleSkipped, "salary": firn.ScheduleFired, "elsewhere": firn.ScheduleFired,
		"rent": firn.ScheduleFired, "too-late": firn.ScheduleFailed, "settled": firn.ScheduleSkipped,
	} {
		got := b.awaitSchedule(key)
		if got.State != want || want == firn.ScheduleFailed && !strings.Contains(got.Reason.Message, "the constraint no-overdraft") {
			t.Errorf("the schedule %s is %v (%v), want %v", key, got.State, got.Reason, want)
		}
	}
	b.wantBalance("account-1", 0)
	b.accepts(debitOf("account-2", 5))
	b.refusesOverdraft(debitOf("account-2", 1))
}

func TestRefusedOccurrenceIsKeptForARetry(t *testing.T) {
	b := newBank(t, accountFold)
	fee := firn.ScheduleCron("fee", "@monthly", "Europe/Zurich", debitOf("account-1", 5))
	fee.Schedule.Due = time.Date(2019, 12, 15, 0, 0, 0, 0, time.UTC)
	fee.Schedule.Recurrence.CatchUp, fee.Schedule.Recurrence.Until = firn.CatchUpAll, fee.Schedule.Due.AddDate(1, 0, 0)
	b.accepts(creditOf("account-1", 12), fee)
	if got := b.awaitSchedule("fee"); got.State != firn.ScheduleFailed || got.Fired != 2 {
		t.Fatalf("with money for two fees, the schedule is %+v", got)
	}
	b.accepts(creditOf("account-1", 100))
	if _, err := b.RetrySchedules(t.Context(), "fee"); err != nil {
		t.Fatal(err)
	}
	if got := b.awaitSchedule("fee"); got.State != firn.ScheduleFired || got.Fired != 12 {
		t.Errorf("after the retry, the schedule is %+v", got)
	}
	b.wantBalance("account-1", 112-12*5)
}

func TestFormerLeaderChecksFreshStates(t *testing.T) {
	t.Parallel()
	b := bankOn(t, calm(t), accountFold)
	b.accepts(creditOf("account-1", 3))
	for range 3 { // each node leads once, and the first again at the end
		next := fmt.Sprint("n", (b.cluster.AwaitLeader()+1)%3+1)
		testenv.Await(t, next+" leads", func() bool { return b.Transfer(t.Context(), next) == nil })
		b.accepts(debitOf("account-1", 1))
	}
	if _, err := b.Append(t.Context(), debitOf("account-1", 1)); !isOneOf(err, firn.ErrInvalid, firn.ErrUnknown) { // unknown after an election
		t.Errorf("the overdraft has ended with %v", err)
	}
	b.wantBalance("account-1", 0)
}

func TestChangingARuleUnderConstraintsMustBeAskedFor(t *testing.T) {
	b := newBank(t, accountFold)
	for old, next := range map[string]string{"-=": "+=", "balance: 0": "balance: 1000", "  Noted: ignore\n": "", "fail": "ignore"} {
		_, err := b.Define(t.Context(), firn.FoldDefinition, "account", []byte(strings.Replace(accountFold, old, next, 1)), firn.Any)
		wantKind(t, "replacing "+old, err, firn.ErrInvalid)
	}
	define(t, b.Client, firn.FoldDefinition, "account", strings.Replace(accountFold, "  Noted:", "  Opened: ignore\n  Noted:", 1))
}

func TestOnlyReadersAreToldValues(t *testing.T) {
	b := newBank(t, accountRules+`constraints: {small: '.balance < 100 or error("the balance is \(.balance)")'}`)
	admin := as(t, b.cluster.Addresses, defineUser(t, b.Client, "ann", firn.RoleAdmin))
	_, err := admin.Append(t.Context(), creditOf("account-1", 1234))
	if !errors.Is(err, firn.ErrInvalid) || !strings.Contains(err.Error(), "the balance is 1234") {
		t.Errorf("a reader gets %v", err)
	}
	blind := as(t, b.cluster.Addresses, defineBlindWriter(t, admin))
	_, err = blind.Append(t.Context(), creditOf("account-1", 1234))
	if !errors.Is(err, firn.ErrInvalid) || !strings.Contains(err.Error(), "constraint small") || strings.Contains(err.Error(), "1234") {
		t.Errorf("a user who may only append gets %v", err)
	}
}

// TestSlowRuleIsCheckedAsAJob has an append whose evaluation does not fit into a round.
func TestSlowRuleIsCheckedAsAJob(t *testing.T) {
	b := newBank(t, accountFold+`  slow: '[range(20000)] | length > 0'`)
	many := creditOf("account-1", 1)
	for range 30 {
		many.Drafts = append(many.Drafts, creditOf("", 1).Drafts...)
	}
	var all sync.WaitGroup
	all.Go(func() { succeeds(b.Append(t.Context(), many))(t) })
	all.Go(func() { succeeds(b.Append(t.Context(), creditOf("account-2", 1)))(t) })
	all.Wait()
	b.accepts(debitOf("account-1", 31))
	b.refusesOverdraft(debitOf("account-1", 1))
}

func defineBlindWriter(t *testing.T, db *client.Client) (token string) {
	token = firn.NewToken()
	change := firn.UserChange{Role: firn.RoleWrite, Deny: &[]firn.Rule{{Rights: firn.RightRead, Prefix: "account-"}}, Token: new(firn.TokenHash(token))}
	define(t, db, firn.UserDefinition, "blind", string(change.Source()))
	return token
}

func TestDeploymentWeakensAFoldOnlyIfItSaysSo(t *testing.T) {
	b := newBank(t, "{fold: account, category: account, permanent: true, on: {'*': merge}}")
	d := firn.Deployment{
		Planned:     b.accepts(creditOf("account-1", 1)).Position,
		Definitions: []firn.Definition{{Class: firn.FoldDefinition, Name: "account"}},
	}
	if _, err := b.Deploy(t.Context(), d); !errors.Is(err, firn.ErrInvalid) {
		t.Fatalf("got %v, want a refusal", err)
	}
	d.Weaken = true
	succeeds(b.Deploy(t.Context(), d))(t)
}
