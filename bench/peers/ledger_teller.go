package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn/bench"
)

const (
	openingBalance = 1_000_000_000_000 // no run can spend it
	amountMax      = 1000
	noAccount      = -1
)

// booker debits one account and credits another, both or neither. The other may be noAccount.
type booker func(ctx context.Context, from, to int, amount int64) error

// teller keeps count of the bookings that a ledger has acknowledged.
type teller struct {
	ledger  ledger
	changes []atomic.Int64 // of each account's balance
}

func newTeller(l ledger, accounts int) *teller {
	return &teller{ledger: l, changes: make([]atomic.Int64, accounts)}
}

func (t *teller) name() string { return t.ledger.entrants()[0].column }

// bookRandom makes a transfer, or a debit if there is only one account.
func (t *teller) bookRandom(ctx context.Context, book booker) error {
	accounts := len(t.changes)
	from, to, amount := rand.IntN(accounts), noAccount, 1+rand.Int64N(amountMax)
	if accounts > 1 {
		to = (from + 1 + rand.IntN(accounts-1)) % accounts
	}
	if err := book(ctx, from, to, amount); err != nil {
		return err
	}
	t.changes[from].Add(-amount)
	if to != noAccount {
		t.changes[to].Add(amount)
	}
	return nil
}

// audit compares every balance with the acknowledged bookings, and then finds the limit of one account.
func (t *teller) audit(ctx context.Context) error {
	balances, err := t.ledger.balances(ctx, len(t.changes))
	if err != nil {
		return err
	}
	for i, got := range balances {
		if want := openingBalance + t.changes[i].Load(); got != want {
			return fmt.Errorf("account %d has %d, but the acknowledged bookings leave %d", i, got, want)
		}
	}
	e := t.ledger.entrants()[0]
	if e.isOverdraft == nil {
		return nil
	}
	if err := e.book(ctx, 0, noAccount, balances[0]+1); !e.isOverdraft(err) {
		return errors.Join(errors.New("an overdraft was not refused as one"), err)
	}
	if err := e.book(ctx, 0, noAccount, balances[0]); err != nil {
		return fmt.Errorf("debit a whole balance: %w", err)
	}
	return nil
}

// callDriver is a [bench.Driver] that counts each call as one event.
type callDriver func(context.Context) error

func (callDriver) Fill(context.Context, bench.Job) error { return nil }

func (d callDriver) Drive(ctx context.Context, job bench.Job) (bench.Driven, error) {
	latencies, errs := make([][]time.Duration, job.Clients), make([]error, job.Clients)
	began := time.Now()
	var clients sync.WaitGroup
	for i := range job.Clients {
		clients.Go(func() {
			for called := time.Now(); called.Sub(began) < job.Duration && errs[i] == nil; {
				errs[i] = d(ctx)
				answered := time.Now()
				latencies[i], called = append(latencies[i], answered.Sub(called)), answered
			}
		})
	}
	clients.Wait()
	done := bench.Driven{Elapsed: time.Since(began), Latencies: slices.Concat(latencies...)}
	done.Events = int64(len(done.Latencies))
	if i := slices.IndexFunc(errs, func(err error) bool { return err != nil }); i >= 0 {
		return done, errs[i]
	}
	return done, nil
}
