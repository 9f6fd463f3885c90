//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// TestConstraintsOfArchivedAccount has an account whose state cannot be loaded without the bucket.
func TestConstraintsOfArchivedAccount(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		a, ctx := startArchived(t, 1), t.Context()
		a.append(creditOf("account-old", 10))
		a.archive(a.pushOut())
		recent := debitOf("account-old", 1)
		a.append(recent)
		a.away()
		a.restart()
		define(t, a.db, firn.FoldDefinition, "account", accountFold)

		a.wantCold("a debit", func(db server.Store) error { _, err := db.Append(ctx, debitOf("account-old", 1)); return err })
		a.wantCold("a retry", func(db server.Store) error { _, err := db.Append(ctx, recent); return err })
		a.append(firn.ScheduleIn("old", time.Second, debitOf("account-old", 4)), firn.ScheduleIn("new", 2*time.Second, creditOf("account-new", 1)))
		time.Sleep(10 * time.Second)
		a.append(debitOf("account-new", 1)) // its schedule has not waited for the other

		a.back()
		time.Sleep(10 * time.Second)
		if _, err := a.db.Append(ctx, debitOf("account-old", 6)); !errors.As(err, new(*firn.ConstraintError)) {
			t.Errorf("an overdraft after the schedule has fired: %v", err)
		}
		a.append(debitOf("account-old", 5))
	})
}

func TestArchivedAccountsTakeAppendsWithoutTheBucket(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		a := startArchived(t, 1)
		b := bank{a.db, a.Cluster, t}
		const accounts = 40 // in more than one layer
		debitWithoutBucket := func(amount int) {
			t.Helper()
			a.away()
			a.restart()
			for i := range accounts {
				b.accepts(debitOf(fmt.Sprint("account-", i), amount))
			}
		}
		define(t, a.db, firn.FoldDefinition, "account", accountFold)
		for i := range accounts {
			write := creditOf(fmt.Sprint("account-", i), 10)
			write.Drafts[0].Tags = []string{fmt.Sprint("customer:", i)}
			b.accepts(write)
		}
		b.accepts(creditOf("account-deleted", 1))
		b.change("account-deleted", firn.Delete{})
		time.Sleep(10 * time.Second) // the task has nothing to do, so the archiver must save the snapshots
		a.archive(a.pushOut())
		debitWithoutBucket(1)

		a.back()
		b.redefine(firn.FoldDefinition, "account", strings.Replace(accountFold, "balance: 0", "balance: 5", 1))
		time.Sleep(10 * time.Second)
		debitWithoutBucket(10)
		b.wantBalance("account-7", 4)

		a.back()
		b.redefine(firn.UpcasterDefinition, "personal", `{upcaster: personal, personal: [{type: Credited, subject: customer, replace: {/amount: 20}}]}`)
		succeeds(b.Erase(t.Context(), firn.EraseRequest{Subject: "customer:7", Force: true}))(t)
		time.Sleep(30 * time.Second)
		debitWithoutBucket(4)
		b.wantBalance("account-7", 10)
	})
}

func TestAppendDoesNotWaitForAFrozenBucket(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		a := startArchived(t, 2)
		followerWarns := func() bool {
			follower := a.Address(1 - a.AwaitLeader())
			return slices.ContainsFunc(succeeds(a.db.Status(t.Context(), follower))(t).Warnings, func(w string) bool { return strings.Contains(w, "streams with constraints") })
		}
		a.append(creditOf("account-old", 10))
		a.archive(a.pushOut())
		a.restart() // first, because a node that stops waits for its calls to this bucket
		_, resume := a.hang()
		defer resume()
		define(t, a.db, firn.FoldDefinition, "account", accountFold)
		go func() { _, _ = a.db.State(t.Context(), firn.StateQuery{Stream: "account-old"}) }() // it must not hide the wait
		time.Sleep(time.Second)

		_, err := a.db.Append(t.Context(), debitOf("account-old", 1))
		if !errors.Is(err, firn.ErrUnavailable) || !strings.Contains(err.Error(), "the bucket does not answer") || !followerWarns() {
			t.Errorf("got %v, and the status warns: %v", err, followerWarns())
		}
		resume()
		a.append(debitOf("account-old", 10))
		testenv.Await(t, "the warning to end", func() bool { return !followerWarns() })
	})
}

func TestAFailingUniqueIndexSaysWhy(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		a, ctx := startArchived(t, 1), t.Context()
		warning := func(db *client.Client) string {
			warnings := succeeds(db.Status(ctx, ""))(t).Warnings
			return strings.Join(slices.DeleteFunc(warnings, func(w string) bool { return !strings.Contains(w, "unique values") }), "\n")
		}
		a.append(addressOf("member-old", "ada@x"))
		a.archive(a.pushOut())
		a.away()
		a.restart()
		define(t, a.db, firn.FoldDefinition, "member", memberFold)
		time.Sleep(time.Minute)

		const cause = "the bucket is away"
		claim := func(db server.Store) error {
			_, err := db.Append(ctx, firn.To("member-new", firn.None, addressOf("", "bob@x").Drafts...))
			return err
		}
		a.wantCold("a claim", claim)
		if text := fmt.Sprint(a.atLeader(claim)); !strings.Contains(text, cause) || strings.Contains(text, "member-old") {
			t.Errorf("a claim gets %s", text)
		}
		if text := warning(a.db); !strings.Contains(text, cause) || strings.Contains(text, "being built") {
			t.Errorf("the status warns %q", text)
		}
		admin := as(t, a.Addresses, defineUser(t, a.db, "ann", firn.RoleAdmin))
		writer := as(t, a.Addresses, defineBlindWriter(t, admin))
		if text := warning(writer); !strings.Contains(text, "is failing") || strings.Contains(text, cause) {
			t.Errorf("the status warns a user who may not operate: %q", text)
		}

		a.bucket.SetFault(nil)
		testenv.Await(t, "the warning to end", func() bool { return warning(admin) == "" })
		succeeds(admin.Append(ctx, addressOf("member-new", "bob@x")))(t)
	})
}
