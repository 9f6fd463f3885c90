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
	"github.com/firndb/firn/client"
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

const (
	accountPrefix = "account-"
	fundBatch     = 100 // accounts of one append
)

// firnLedger has a stream for each account.
type firnLedger struct {
	running
	figure      figure
	constrained bool
}

// firnLedgerOf starts a binary, and defines the fold unless that is "".
func firnLedgerOf(f figure, program, fold string) ledgerStarter {
	return func(ctx context.Context, at place) (ledger, error) {
		at.firn = program
		r, _, err := startFirn(ctx, at, false)
		if err != nil {
			return nil, err
		}
		if db, ok := r.store.(*client.Client); ok && fold != "" {
			if _, err := db.Define(ctx, firn.FoldDefinition, "account", []byte(fold), firn.Any); err != nil {
				return nil, errors.Join(err, r.stop())
			}
		}
		f.Synced, f.Version = true, firnVersion(at.options)
		return &firnLedger{running: r, figure: f, constrained: fold != ""}, nil
	}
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
				_, errs[i] = l.store.Append(ctx, writes...)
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
