package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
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
	fundClients   = 16
)

// firnLedger has a stream for each account.
type firnLedger struct{ *bench.Cluster }

// startFirnLedger starts a node, defines the fold unless that is "", and funds the accounts.
func startFirnLedger(ctx context.Context, r *bench.Runner, accounts int, fold string) (l firnLedger, err error) {
	if l.Cluster, err = r.StartFirn(ctx, bench.ClusterOptions{}); err != nil {
		return l, err
	}
	if fold != "" {
		if _, err := l.Define(ctx, firn.FoldDefinition, "account", []byte(fold), firn.None); err != nil {
			return l, err
		}
	}
	return l, bench.InParallel(ctx, (accounts+fundBatch-1)/fundBatch, fundClients, func(ctx context.Context, batch int) error {
		first := batch * fundBatch
		return bench.AppendEach(ctx, l, min(fundBatch, accounts-first), fundBatch, func(i int) firn.Write { return entry("Credited", first+i, openingBalance) })
	})
}

func (firnLedger) isOverdraft(err error) bool {
	refusal, ok := errors.AsType[*firn.ConstraintError](err)
	return ok && refusal.Name == "no-overdraft"
}

func entry(typ string, account int, amount int64) firn.Write {
	data := append(strconv.AppendInt([]byte(`{"amount":`), amount, 10), '}')
	return firn.To(accountPrefix+strconv.Itoa(account), firn.Any, firn.Draft{Type: typ, Data: data})
}

func (l firnLedger) book(ctx context.Context, from, to int, amount int64) error {
	writes := []firn.Write{entry("Debited", from, amount)}
	if to != noAccount {
		writes = append(writes, entry("Credited", to, amount))
	}
	_, err := l.Append(ctx, writes...)
	return err
}

// balances adds up the events, without the fold.
func (l firnLedger) balances(ctx context.Context, accounts int) ([]int64, error) {
	balances := make([]int64, accounts)
	for e, err := range l.Read(ctx, firn.Query{Category: "account"}) {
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
