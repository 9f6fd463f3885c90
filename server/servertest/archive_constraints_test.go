//go:build integration

package servertest_test

import (
	"errors"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// TestConstraintsOfArchivedAccount has an account whose state cannot be loaded without the bucket.
func TestConstraintsOfArchivedAccount(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		a, ctx := startArchived(t, 1), t.Context()
		define(t, a.db, firn.FoldDefinition, "account", accountFold)
		a.append(creditOf("account-old", 10))
		a.archive(a.pushOut())
		recent := debitOf("account-old", 1)
		a.append(recent)
		a.away()
		a.restart()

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
