package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

// ledgerRow is a row of --ledgers.
type ledgerRow struct {
	name, title string
	accounts    int   // 1: the calls are debits; more: transfers; 0: the workload append, to another category
	pools       []int // the numbers of connections with which PostgreSQL is measured
}

func (o options) ledgerRows() []ledgerRow {
	return []ledgerRow{
		{"ledger-busy", "debits of one account", 1, []int{1, 2, 4, 64}},
		{"ledger-transfers", "transfers among 10,000 accounts", 10_000, []int{8, 16, 32, 64}},
		{"ledger-many", "… among " + bench.Grouped(float64(o.accounts)), o.accounts, []int{8, 16, 32, 64}},
		{"ledger-beside", "appends to a category without constraints", 0, nil},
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
		firnLedgerOf(figure{System: "firn-plain", column: "Firn, plain", About: "no fold"}, o.firn, ""),
	}
	if r.accounts == 0 && o.otherFirn != "" {
		all = append(all, firnLedgerOf(figure{System: "firn-other", column: "other Firn", About: "--other-firn, no fold"}, o.otherFirn, ""))
	}
	if len(r.pools) > 0 {
		all = append(all, postgresLedgerOf(r.pools))
	}
	return all
}

// runLedgers measures the rows that are named, or all.
func (o options) runLedgers(ctx context.Context, names []string, emit func(figure) error) error {
	var known []string
	for _, r := range o.ledgerRows() {
		known = append(known, r.name)
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return fmt.Errorf("there is no row %q; --ledgers has %s", name, strings.Join(known, ", "))
		}
	}
	for _, r := range o.ledgerRows() {
		if len(names) > 0 && !slices.Contains(names, r.name) {
			continue
		}
		figures, err := o.measureLedgers(ctx, r)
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

// measureLedgers starts and funds the ledgers of a row, lets their entrants take turns, and audits them.
func (o options) measureLedgers(ctx context.Context, r ledgerRow) (_ []figure, err error) {
	dir, err := os.MkdirTemp(o.dir, "firn-peers-*")
	if err != nil {
		return nil, err
	}
	var tellers []*teller
	defer func() {
		for _, t := range tellers {
			err = errors.Join(err, t.ledger.stop())
		}
		err = errors.Join(err, os.RemoveAll(dir))
	}()
	if err := os.Chmod(dir, 0o755); err != nil { // another user may have to pass
		return nil, err
	}
	for i, start := range o.ledgersOf(r) {
		at := place{options: o, dir: filepath.Join(dir, fmt.Sprint(i)), nodes: 1, clients: ledgerClients}
		if err := os.Mkdir(at.dir, 0o755); err != nil {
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
	}
	figures, err := o.takeTurns(ctx, r, tellers, dir)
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

func (o options) takeTurns(ctx context.Context, r ledgerRow, tellers []*teller, dir string) ([]figure, error) {
	var entrants []entrant
	var drivers []bench.Driver
	for _, t := range tellers {
		for _, e := range t.ledger.entrants() {
			entrants, drivers = append(entrants, e), append(drivers, bookingDriver{t, e.book})
		}
	}
	figures, errs := make([]figure, len(entrants)), make([]error, len(entrants))
	appends := row{name: r.name, title: r.title, workload: "append", nodes: 1, clients: ledgerClients}
	var all sync.WaitGroup
	for i, e := range entrants {
		b := o.benchOptions(appends, &checked{}, dir, nil)
		if r.accounts == 0 {
			b.Runs *= besideRuns
		} else {
			b.Driver, e.store = drivers[i], nil
		}
		all.Go(func() {
			errs[i] = bench.Run(ctx, e.store, b, func(result bench.Result) error {
				figures[i] = e.of(appends, result)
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
