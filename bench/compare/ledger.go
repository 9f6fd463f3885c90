package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"

	"github.com/firndb/firn/bench"
)

const (
	ledgerClients = 64
	besideRuns    = 3 // times --runs, because that workload looks for a difference of a few percent

	openingBalance = 1_000_000_000_000 // no run can spend it
	amountMax      = 1000
	noAccount      = -1
)

type ledgerWorkload struct {
	name     string
	accounts int   // 1: the calls are debits; more: transfers
	pools    []int // the numbers of connections with which PostgreSQL is measured; nil: the calls are appends to another category
}

func (w ledgerWorkload) String() string { return w.name }

func compareLedgers(ctx context.Context, r *bench.Runner, o options) error {
	faults := r.Faults()
	faults.Add(o.accounts < 2, "--accounts %d is out of range; use 2 or more", o.accounts)
	workloads := bench.Choose(&faults, "workload", []ledgerWorkload{
		{"ledger-busy", 1, []int{1, 2, 4, 64}},
		{"ledger-transfers", 10_000, []int{8, 16, 32, 64}},
		{"ledger-many", o.accounts, []int{8, 16, 32, 64}},
		{"ledger-beside", 1, nil},
	}, o.workloads)
	err := faults.Err()
	for i := 0; err == nil && i < len(workloads); i++ {
		err = r.Scope(ctx, workloads[i].name, workloads[i].run)
	}
	return err
}

// run starts and funds the ledgers, lets them take turns, and audits them.
func (w ledgerWorkload) run(ctx context.Context, r *bench.Runner) error {
	constrained, err := startFirnLedger(ctx, r, w.accounts, accountFold)
	if err != nil {
		return err
	}
	plain, err := startFirnLedger(ctx, r, w.accounts, "")
	if err != nil {
		return err
	}
	r.WarmUps, r.WarmUp = 1, r.Duration/2
	if w.pools == nil {
		subjects := []bench.Subject{{Name: "firn", Store: constrained}, {Name: "firn-plain", Store: plain}}
		o := bench.Options{
			Workloads: []string{"append"}, Clients: []int{ledgerClients}, Dir: r.Dir, Nodes: 1,
			Runs: besideRuns * r.Runs, Duration: r.Duration, WarmUp: r.WarmUp, Floor: r.Duration / 10,
		}
		return bench.RunEach(ctx, subjects, o, func(result bench.Result) error {
			result.Workload = w.name
			return errors.Join(r.Table.Add(result), result.LastError)
		})
	}
	pools, err := startPostgresLedger(ctx, r, w.accounts, w.pools)
	if err != nil {
		return err
	}
	tellers := []teller{newTeller("firn", constrained, w.accounts), newTeller("firn-plain", plain, w.accounts), newTeller("postgres", pools[0], w.accounts)}
	contenders := []bench.Contender{tellers[0].contender(), tellers[1].contender()}
	for i, pool := range pools {
		contenders = append(contenders, teller{fmt.Sprint("postgres-", w.pools[i]), pool, tellers[2].changes}.contender())
	}
	if err := r.Race(ctx, w.name, contenders...); err != nil {
		return err
	}
	for _, t := range tellers {
		if err := t.audit(ctx, t.ledger != plain); err != nil {
			return fmt.Errorf("audit %s: %w", t.name, err)
		}
	}
	return nil
}

// ledger is a running server with accounts, which are numbered from 0 and begin with openingBalance.
type ledger interface {
	// book debits one account and credits another, both or neither. The other may be noAccount.
	book(ctx context.Context, from, to int, amount int64) error
	isOverdraft(error) bool
	balances(ctx context.Context, accounts int) ([]int64, error)
}

// teller keeps count of the bookings that a ledger has acknowledged.
type teller struct {
	name    string
	ledger  ledger
	changes []atomic.Int64 // of each account's balance
}

func newTeller(name string, l ledger, accounts int) teller {
	return teller{name, l, make([]atomic.Int64, accounts)}
}

// contender fails with a call, because the audit could not tell what that has done.
func (t teller) contender() bench.Contender {
	return bench.Contender{Name: t.name, Run: func(ctx context.Context, turn bench.Turn) (bench.Measured, error) {
		return bench.Load{Clients: ledgerClients, Duration: turn.Duration}.Repeat(ctx, t.bookRandom)
	}}
}

// bookRandom makes a transfer, or a debit if there is only one account.
func (t teller) bookRandom(ctx context.Context, _ int) (calls int, _ error) {
	accounts := len(t.changes)
	from, to, amount := rand.IntN(accounts), noAccount, 1+rand.Int64N(amountMax)
	if accounts > 1 {
		to = (from + 1 + rand.IntN(accounts-1)) % accounts
		t.changes[to].Add(amount)
	}
	t.changes[from].Add(-amount)
	return 1, t.ledger.book(ctx, from, to, amount)
}

// audit compares every balance with the acknowledged bookings, and then finds the limit of one account.
func (t teller) audit(ctx context.Context, constrained bool) error {
	balances, err := t.ledger.balances(ctx, len(t.changes))
	if err != nil {
		return err
	}
	for i, got := range balances {
		if want := openingBalance + t.changes[i].Load(); got != want {
			return fmt.Errorf("account %d has %d, but the acknowledged bookings leave %d", i, got, want)
		}
	}
	if !constrained {
		return nil
	}
	if err := t.ledger.book(ctx, 0, noAccount, balances[0]+1); !t.ledger.isOverdraft(err) {
		return errors.Join(errors.New("an overdraft was not refused as one"), err)
	}
	if err := t.ledger.book(ctx, 0, noAccount, balances[0]); err != nil {
		return fmt.Errorf("debit a whole balance: %w", err)
	}
	return nil
}
