//go:build integration

package servertest_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
	"github.com/firndb/firn/snapshot"
)

// credits appends so many credits of 1 at once.
func (b bank) credits(account string, n int) {
	b.t.Helper()
	drafts := make([]firn.Draft, n)
	for i := range drafts {
		drafts[i] = firn.Draft{Type: "Credited", Tags: []string{"customer:1"}, Data: []byte(`{"amount":1}`)}
	}
	b.accepts(firn.To(account, firn.Any, drafts...))
}

// wantSnapshots needs virtual time. It also wants each snapshot to match its events.
func (b bank) wantSnapshots(account string, want ...firn.Revision) {
	b.t.Helper()
	time.Sleep(10 * time.Second)
	var got []firn.Revision
	for s, err := range b.Snapshots(b.t.Context(), account) {
		got = append(got, succeeds(s, err)(b.t).Revision)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		b.t.Errorf("%s has snapshots at %v, want %v", account, got, want)
	}
	if report := succeeds(b.Verify(b.t.Context(), "", nil))(b.t); len(report.Faults) > 0 {
		b.t.Errorf("%+v", report.Faults)
	}
}

func (b bank) redefine(class firn.DefinitionClass, name, source string) {
	b.t.Helper()
	succeeds(b.DefineWithOptions(b.t.Context(), firn.NewID(), class, name, []byte(source), firn.Any, firn.DefineOptions{Weaken: true}))(b.t)
}

func TestCheckedStatesBecomeSnapshots(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		b := bankOn(t, servertest.Start(t, 1), accountFold)
		b.credits("account-1", 250)
		b.wantSnapshots("account-1", 99, 199)
		b.cluster.Stop(0)
		b.cluster.Run(0)
		b.credits("account-1", 60)
		b.wantSnapshots("account-1", 99, 199, 299)

		b.change("account-1", firn.Truncate{Before: 300})
		b.credits("account-1", 100)
		b.wantSnapshots("account-1", 299, 399)
		b.wantBalance("account-1", 410)

		// The state in memory must not bring back what only the removed snapshots had.
		succeeds(b.RemoveSnapshots(t.Context(), wire.RemoveSnapshots{Stream: "account-1", Force: true}))(t)
		b.refuses(firn.ErrProgram, "truncated", creditOf("account-1", 1))

		b.credits("account-2", 100) // after saving it, the task rests
		b.credits("account-3", 100)
		b.change("account-3", firn.Delete{})
		b.credits("account-3", 100)
		b.wantSnapshots("account-3", 199)
		b.wantBalance("account-3", 100)
	})
}

func TestCheckedStateIsNotSavedAfterAnErasure(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		b := bankOn(t, servertest.Start(t, 1), accountFold)
		b.redefine(firn.UpcasterDefinition, "personal", `{upcaster: personal, personal: [{type: Credited, subject: customer, replace: {/amount: 0}}]}`)
		b.credits("account-0", 100) // after saving it, the task rests
		b.credits("account-1", 100)
		succeeds(b.Erase(t.Context(), firn.EraseRequest{Subject: "customer:1", Force: true}))(t)
		b.wantSnapshots("account-1")
		b.credits("account-1", 100)
		b.wantSnapshots("account-1", 99, 100)
		b.wantBalance("account-1", 100)
	})
}

// The verify of release 0.6 computes the mark again, and compares it.
func TestCheckedSnapshotRecordsLostDigits(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		const rules = `{fold: account, category: account, initial: {n: 0}, on: {Shared: .third = $event.data.amount / 3, Credited: .n += 1}%s}`
		b := bankOn(t, servertest.StartWith(t, 1, func(_ int, c *server.Config) { c.HoldVersion = 7 }), fmt.Sprintf(rules, ""))
		b.accepts(booking("Shared", "account-1", 10))
		constrained := fmt.Sprintf(rules, ", constraints: {positive: .n > 0}")
		b.redefine(firn.FoldDefinition, "account", constrained)
		b.credits("account-1", 99)
		b.wantSnapshots("account-1", 99)
		version := succeeds(snapshot.Parse([]byte(constrained), firn.DecimalNumbers))(t).Version(nil)
		loaded := succeeds(b.cluster.Node(0).Store().Load(t.Context(), firn.LoadQuery{Stream: "account-1", Fold: "account", Version: version}))(t)
		if loaded.Snapshot == nil || !loaded.Snapshot.LostDigits {
			t.Errorf("the snapshot is %+v", loaded.Snapshot)
		}
	})
}
