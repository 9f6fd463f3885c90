//go:build integration

package payouts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/client/firntest"
	"github.com/firndb/firn/client/typed"
)

const (
	ann   = "account-ann"
	funds = 1_000_000
	day   = 24 * time.Hour
)

func TestPayouts(t *testing.T) {
	if os.Getenv("FIRN_BIN") == "" {
		binary := filepath.Join(t.TempDir(), "firn")
		run(t, exec.CommandContext(t.Context(), "go", "build", "-o", binary, "github.com/firndb/firn/cmd/firn"))
		t.Setenv("FIRN_BIN", binary)
	}
	t.Run("a payout is refunded after 14 days", testRefund)
	t.Run("no payout is both paid and refunded", testOneOutcome)
	t.Run("a field is renamed under load", testRename)
}

func testRefund(t *testing.T) {
	server, provider, saga := start(t)
	startWorker(t, saga)

	provider.fail("payout-1", down, down, down, down, down)
	must(t, saga.Request(t.Context(), "payout-1", ann, 2500))
	server.Advance(13*day, "payouts")
	equal(t, server.WaitUntilIdle("payouts").Parked, 1)
	equal(t, spent(t, server), 2500)
	server.Advance(day, "payouts")
	equal(t, spent(t, server), 0)

	saga.Version = 2
	equal(t, errors.Is(saga.Request(t.Context(), "payout-1", ann, 2500), firn.ErrConflict), true)
	equal(t, errors.Is(saga.Request(t.Context(), "payout-2", ann, funds+1), firn.ErrInvalid), true)
}

func testOneOutcome(t *testing.T) {
	times := func(count int, f fault) []fault { return slices.Repeat([]fault{f}, count) }
	cases := []struct {
		payout   string
		faults   []fault
		statuses []string // after the retries, after the timeout, and after all is delivered again
	}{
		{"payout-retried", []fault{down, lost}, []string{"paid", "paid", "paid"}},
		{"payout-parked", times(5, down), []string{"open", "refunded", "refunded"}},
		{"payout-lost", times(5, lost), []string{"open", "paid", "paid"}},
		{"payout-stuck", []fault{stuck}, []string{"open", "refunded", "refunded"}},
		{"payout-late", []fault{late}, []string{"open", "paid", "paid"}},
		{"payout-unreachable", append([]fault{lost}, times(9, down)...), []string{"open", "open", "paid"}},
	}
	server, provider, saga := start(t)
	startWorker(t, saga)
	check := func(stage int, parked uint64) {
		t.Helper()
		equal(t, server.WaitUntilIdle("payouts"), firn.Idle{Parked: parked})
		for _, c := range cases {
			got := query(t, server, "SELECT _key, status FROM payouts WHERE _key = ?", c.payout)
			equal(t, got, fmt.Sprintf("[[%s %s]]", c.payout, c.statuses[stage]))
		}
	}

	for _, c := range cases {
		provider.fail(c.payout, c.faults...)
		must(t, saga.Request(t.Context(), c.payout, ann, 100))
	}
	server.Advance(day, "payouts")
	check(0, 3)
	server.Advance(14*day, "payouts")
	check(1, 4)
	_, err := server.DB.Redeliver(t.Context(), "payouts", firn.Redelivery{Types: []string{"PayoutRequested", "PayoutTimedOut"}})
	must(t, err)
	check(2, 0)
	equal(t, spent(t, server), 400)
	equal(t, provider.total(), 400)
}

func testRename(t *testing.T) {
	server, provider, saga := start(t)
	var sent atomic.Int64 // each payout is one cent
	startLoad := func(writer Saga) (stop func()) {
		return background(t, func(ctx context.Context) (err error) {
			for ; ctx.Err() == nil && err == nil; time.Sleep(time.Millisecond) {
				if sent.Load() < provider.total()+20 {
					err = writer.Request(context.WithoutCancel(ctx), fmt.Sprint("payout-", sent.Add(1)), ann, 1)
				}
			}
			return err
		})
	}
	awaitNewPayouts := func() {
		t.Helper()
		for want, end := sent.Load()+20, time.Now().Add(time.Minute); provider.total() < want; time.Sleep(time.Millisecond) {
			if time.Now().After(end) {
				t.Fatalf("payouts are not paid: %+v", server.WaitUntilIdle("payouts"))
			}
		}
	}

	old := saga
	old.Events = typed.MustSet[Event](typed.Declare[requestedV1]("PayoutRequested", 1), typed.Declare[timedOutV1]("PayoutTimedOut", 1))
	provider.fail("payout-old", stuck)
	must(t, old.Request(t.Context(), "payout-old", ann, 2500))
	oldFailures, stopOldWorker := startWorker(t, old)
	stopOldLoad := startLoad(old)
	awaitNewPayouts()

	// Step 1: workers that declare both versions replace the old ones.
	failures, _ := startWorker(t, saga)
	stopOldWorker()
	awaitNewPayouts()

	// Step 2. The environment may have the settings of another store.
	apply := exec.CommandContext(t.Context(), os.Getenv("FIRN_BIN"), "apply", "../rename", "--addr", server.Addr)
	apply.Env = []string{}
	run(t, apply)
	awaitNewPayouts()

	// Step 3.
	saga.Version = 2
	stopLoad := startLoad(saga)
	stopOldLoad()
	awaitNewPayouts()
	stopLoad()

	equal(t, server.WaitUntilIdle("payouts"), firn.Idle{})
	server.Advance(14*day, "payouts")
	equal(t, oldFailures.Load()+failures.Load(), 0)
	for e, err := range server.DB.Read(t.Context(), firn.Query{Stream: fmt.Sprint("payout-", sent.Load()), Raw: true, Limit: 1}) {
		must(t, err)
		equal(t, e.Schema, 2)
	}
	equal(t, spent(t, server), sent.Load())
	equal(t, provider.total(), sent.Load())
	totals := query(t, server, "SELECT status, sum(cents) FROM payouts GROUP BY status ORDER BY status")
	equal(t, totals, fmt.Sprintf("[[paid %d] [refunded 2500]]", sent.Load()))
}

func start(t *testing.T) (*firntest.Server, *fakeProvider, Saga) {
	server := firntest.Start(t, firntest.Options{Definitions: "../definitions", TestClock: true})
	_, err := server.DB.Append(t.Context(), firn.To(ann, firn.None, entry("Credited", funds)))
	must(t, err)
	provider := newFakeProvider()
	return server, provider, Saga{DB: server.DB, Provider: provider, Events: Events, Version: 1}
}

func startWorker(t *testing.T, saga Saga) (failures *atomic.Int64, stop func()) {
	failures = new(atomic.Int64)
	return failures, background(t, func(ctx context.Context) error {
		return client.Handle(ctx, saga.DB, "payouts", client.HandleOptions{Parallel: 4}, func(ctx context.Context, d firn.Delivery) error {
			err := saga.Handle(ctx, d)
			if err != nil {
				failures.Add(1)
			}
			return err
		})
	})
}

func background(t *testing.T, do func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := do(ctx); err != nil {
			t.Error(err)
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	t.Cleanup(stop)
	return stop
}

func spent(t *testing.T, server *firntest.Server) int64 {
	folded, err := server.DB.State(t.Context(), firn.StateQuery{Stream: ann})
	must(t, err)
	var account struct{ Balance int64 }
	must(t, json.Unmarshal(folded.State, &account))
	return funds - account.Balance
}

func query(t *testing.T, server *firntest.Server, sql string, args ...any) string {
	result, err := server.DB.SQL(t.Context(), firn.SQLQuery{SQL: sql, Args: args})
	must(t, err)
	return fmt.Sprint(result.Rows)
}

func run(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", cmd, err, out)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal[T comparable](t *testing.T, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("got %+v, want %+v", got, want)
	}
}
