package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"

	"github.com/firndb/firn"
)

const accountFold = `fold: account
category: account
permanent: true
initial: {balance: 0}
on:
  Credited: .balance += $event.data.amount
  Debited: .balance -= $event.data.amount
  "*": fail
constraints:
  no-overdraft: .balance >= 0 or .balance > $before.balance
  positive-amount: $event.data.amount > 0
`

// conservedFolds has a category without events too, whose index still follows the log.
var conservedFolds = []string{
	accountFold + "conserved: {money: .balance}",
	`fold: outside
category: outside
permanent: true
initial: {balance: 0}
on: {Booked: .balance += $event.data}
conserved: {money: .balance}`,
	memberFold,
}

const (
	accountPrefix = "account-"
	fundBatch     = 100 // accounts of one append
)

// firnLedger has a stream for each account.
type firnLedger struct {
	running
	figure      figure
	constrained bool
	conserved   bool
}

// firnLedgerOf starts a binary, and defines the folds.
func firnLedgerOf(f figure, program string, folds ...string) ledgerStarter {
	return func(ctx context.Context, at place) (ledger, error) {
		at.firn = program
		r, _, err := startFirn(ctx, at, false)
		if err != nil {
			return nil, err
		}
		if err := defineFolds(ctx, r.store, folds...); err != nil {
			return nil, errors.Join(err, r.stop())
		}
		f.Synced, f.Version = true, firnVersion(at.options)
		return &firnLedger{running: r, figure: f, constrained: len(folds) > 0, conserved: len(folds) > 1}, nil
	}
}

func defineFolds(ctx context.Context, store firn.Store, sources ...string) error {
	db, ok := store.(firn.Definitions)
	if !ok {
		return errors.New("the store has no definitions")
	}
	for _, source := range sources {
		name := strings.Fields(source)[1] // after "fold:"
		if _, err := db.Define(ctx, firn.FoldDefinition, name, []byte(source), firn.Any); err != nil {
			return err
		}
	}
	return nil
}

// balanced adds the other side of money that enters or leaves the accounts, if the ledger needs that.
func (l *firnLedger) balanced(writes []firn.Write, entering int64) []firn.Write {
	if !l.conserved {
		return writes
	}
	return append(writes, firn.To("outside-1", firn.Any, firn.Draft{Type: "Booked", Data: strconv.AppendInt(nil, -entering, 10)}))
}

func (l *firnLedger) stop() error { return l.running.stop() }

func (l *firnLedger) entrants() []entrant {
	e := entrant{figure: l.figure, book: l.book, store: l.store}
	if l.constrained {
		e.isOverdraft = func(err error) bool {
			refusal, ok := errors.AsType[*firn.ConstraintError](err)
			return ok && refusal.Name == "no-overdraft"
		}
	}
	return []entrant{e}
}

func entry(typ string, account int, amount int64) firn.Write {
	data := append(strconv.AppendInt([]byte(`{"amount":`), amount, 10), '}')
	return firn.To(accountPrefix+strconv.Itoa(account), firn.Any, firn.Draft{Type: typ, Data: data})
}

func (l *firnLedger) book(ctx context.Context, from, to int, amount int64) error {
	writes := []firn.Write{entry("Debited", from, amount)}
	if to != noAccount {
		writes = append(writes, entry("Credited", to, amount))
	} else {
		writes = l.balanced(writes, -amount)
	}
	_, err := l.store.Append(ctx, writes...)
	return err
}

func (l *firnLedger) fund(ctx context.Context, accounts int) error {
	errs := make([]error, fillClients)
	var clients sync.WaitGroup
	for i := range fillClients {
		clients.Go(func() {
			for first := i * fundBatch; first < accounts && errs[i] == nil; first += fillClients * fundBatch {
				var writes []firn.Write
				for account := first; account < min(first+fundBatch, accounts); account++ {
					writes = append(writes, entry("Credited", account, openingBalance))
				}
				_, errs[i] = l.store.Append(ctx, l.balanced(writes, int64(len(writes))*openingBalance)...)
			}
		})
	}
	clients.Wait()
	return errors.Join(errs...)
}

// balances adds up the events, without the fold.
func (l *firnLedger) balances(ctx context.Context, accounts int) ([]int64, error) {
	balances := make([]int64, accounts)
	for e, err := range l.store.Read(ctx, firn.Query{Category: "account"}) {
		if err != nil {
			return nil, err
		}
		account, err := strconv.Atoi(strings.TrimPrefix(e.Stream, accountPrefix))
		if err != nil || account >= accounts {
			return nil, fmt.Errorf("the stream %q is none of the accounts", e.Stream)
		}
		var data struct{ Amount int64 }
		if err := json.Unmarshal(e.Data, &data); err != nil {
			return nil, err
		}
		if e.Type == "Debited" {
			data.Amount = -data.Amount
		}
		balances[account] += data.Amount
	}
	return balances, nil
}
