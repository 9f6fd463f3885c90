package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

// ledgerRow is a row of --ledgers.
type ledgerRow struct {
	name, title string
	accounts    int   // 1: the calls are debits; more: transfers; 0: the workload append, to another category
	pools       []int // the numbers of connections with which PostgreSQL is measured
	members     int   // if it is set, the calls are sign-ups among so many members instead
}

func (o options) ledgerRows() []ledgerRow {
	return []ledgerRow{
		{"ledger-busy", "debits of one account", 1, []int{1, 2, 4, 64}, 0},
		{"ledger-transfers", "transfers among 10,000 accounts", 10_000, []int{8, 16, 32, 64}, 0},
		{"ledger-many", "… among " + bench.Grouped(float64(o.accounts)), o.accounts, []int{8, 16, 32, 64}, 0},
		{"ledger-sign-ups", "sign-ups among " + bench.Grouped(float64(o.accounts)) + " members", 0, []int{8, 16, 32, 64}, o.accounts},
		{"ledger-beside", "appends to a category without constraints", 0, nil, 0},
	}
}

const (
	ledgerClients = 64
	besideRuns    = 3 // times --runs, because that row looks for a difference of a few percent
)

// ledger is a running server with accounts, which are numbered from 0.
type ledger interface {
	// fund opens the accounts, each with openingBalance.
	fund(ctx context.Context, accounts int) error

	// entrants are the ways in which it is measured.
	entrants() []entrant

	// balances returns what each account has.
	balances(ctx context.Context, accounts int) ([]int64, error)

	stop() error
}

// entrant is one way to use a ledger, and gets one figure.
type entrant struct {
	figure
	book        booker
	isOverdraft func(error) bool // nil: it refuses none
	store       firn.Store       // for the workload append
}

// ledgerStarter starts a ledger in an empty directory.
type ledgerStarter func(ctx context.Context, at place) (ledger, error)

func (o options) ledgersOf(r ledgerRow) []ledgerStarter {
	all := []ledgerStarter{
		firnLedgerOf(figure{System: "firn", column: "Firn", About: "a fold with constraints"}, o.firn, accountFold),
		firnLedgerOf(figure{System: "firn-plain", column: "Firn, plain", About: "no fold"}, o.firn),
	}
	if r.accounts != 1 {
		all = append(all, firnLedgerOf(figure{System: "firn-conserved", column: "Firn, conserved", About: "constraints, conserved and unique"}, o.firn, conservedFolds...))
	}
	if r.accounts == 0 && o.otherFirn != "" {
		all = append(all, firnLedgerOf(figure{System: "firn-other", column: "other Firn", About: "--other-firn, no fold"}, o.otherFirn))
	}
	if r.accounts > 0 && o.otherFirn != "" {
		all = append(all, firnLedgerOf(figure{System: "firn-other", column: "other Firn", About: "--other-firn, a fold with constraints"}, o.otherFirn, accountFold))
	}
	if len(r.pools) > 0 {
		all = append(all, postgresLedgerOf(r.pools))
	}
	return all
}

// runLedgers measures the rows that are named, or all.
func (o options) runLedgers(ctx context.Context, names []string, emit func(figure) error) error {
	chosen, err := chooseRows(o.ledgerRows(), func(r ledgerRow) string { return r.name }, names)
	if err != nil {
		return err
	}
	for _, r := range chosen {
		figures, err := o.measureRow(ctx, r)
		if err != nil {
			return fmt.Errorf("%s: %w", r.name, err)
		}
		for _, f := range figures {
			if err := emit(f); err != nil {
				return err
			}
		}
	}
	return nil
}

// measureRow gives each server of a row a temporary directory.
func (o options) measureRow(ctx context.Context, r ledgerRow) (_ []figure, err error) {
	places, dir, err := o.temporaryPlaces()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if r.members > 0 {
		return o.measureSignUps(ctx, r, places, dir)
	}
	return o.measureLedgers(ctx, r, places, dir)
}

// measureLedgers starts and funds the ledgers of a row, lets their entrants take turns, and audits them.
func (o options) measureLedgers(ctx context.Context, r ledgerRow, places func() (place, error), dir string) (_ []figure, err error) {
	var tellers []*teller
	var turns []turn
	defer func() {
		for _, t := range tellers {
			err = errors.Join(err, t.ledger.stop())
		}
	}()
	for _, start := range o.ledgersOf(r) {
		at, err := places()
		if err != nil {
			return nil, err
		}
		l, err := start(ctx, at)
		if err != nil {
			return nil, err
		}
		t := newTeller(l, max(r.accounts, 1))
		tellers = append(tellers, t)
		if err := l.fund(ctx, len(t.changes)); err != nil {
			return nil, fmt.Errorf("fund the accounts of %s: %w", t.name(), err)
		}
		for _, e := range l.entrants() {
			next := turn{figure: e.figure, store: e.store}
			if r.accounts > 0 {
				next = turn{figure: e.figure, call: func(ctx context.Context) error { return t.bookRandom(ctx, e.book) }}
			}
			turns = append(turns, next)
		}
	}
	figures, err := o.takeTurns(ctx, r, turns, dir)
	if err != nil {
		return nil, err
	}
	for _, t := range tellers {
		if err := t.audit(ctx); err != nil {
			return nil, fmt.Errorf("audit %s: %w", t.name(), err)
		}
	}
	return figures, nil
}

// turn is what gets one figure: a call that clients repeat, or else the workload append on a store.
type turn struct {
	figure
	call  callDriver
	store firn.Store
}

func (o options) takeTurns(ctx context.Context, r ledgerRow, turns []turn, dir string) ([]figure, error) {
	figures, errs := make([]figure, len(turns)), make([]error, len(turns))
	appends := row{name: r.name, title: r.title, workload: "append", nodes: 1, clients: ledgerClients}
	var all sync.WaitGroup
	for i, t := range turns {
		b := o.benchOptions(appends, &checked{}, dir, nil)
		if t.call == nil {
			b.Runs *= besideRuns
		} else {
			b.Driver = t.call
		}
		all.Go(func() {
			errs[i] = bench.Run(ctx, t.store, b, func(result bench.Result) error {
				figures[i] = t.of(appends, result)
				return result.LastError // the audit could not tell what a failed call has done
			})
		})
	}
	all.Wait()
	return figures, errors.Join(errs...)
}

func printLedgerSummary(w io.Writer, _ options, figures []figure) {
	var columns []string
	for _, f := range figures {
		if !slices.Contains(columns, f.column) {
			columns = append(columns, f.column)
		}
	}
	lines := [][]string{slices.Concat([]string{""}, columns)}
	for _, block := range blocks(figures) {
		line := []string{block[0].title}
		for _, column := range columns {
			line = append(line, cell(block, column))
		}
		lines = append(lines, line)
	}
	printAligned(w, lines, true)
	fmt.Fprint(w, "\nCalls a second; for PostgreSQL, with its best number of connections. Only the last row has events of --size.\n\n")
}
