package bench

import (
	"context"
	"errors"
	"sync"

	"github.com/firndb/firn"
)

const (
	endlessQueries = 8 // as many as a node runs at once
	endlessSQL     = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n"
	arrivalClients = 64
)

// eventCounts follows what the workload append writes.
var eventCounts = model{
	category: "[" + category + ", " + rareCategory + "]",
	view: `initial: {events: 0}
on: {"*": .customer = $event.data.customer | .changed = $event.time | .events += 1}
columns: {customer: integer, changed: time, events: integer}`,
}

// interference measures appends that arrive at a rate: alone, and in turns with that beside a
// view and endless queries.
func (b *viewBench) interference(ctx context.Context) error {
	const size = 256
	streams, data := newPool(sort{size: size, length: StreamEvents}), NewSamples(size)
	var appended int64
	appends := func(sum *measured) error {
		run := drive(ctx, stretch{duration: b.o.Duration, clients: arrivalClients, arrivals: b.o.Arrivals},
			func(int) call { return newWriter(b.Store, streams, data, 1).append })
		sum.add(run)
		appended += run.events
		return errors.Join(run.lastError, ctx.Err())
	}
	if err := appends(new(measured)); err != nil { // the warm-up
		return err
	}
	before, err := b.Term(ctx)
	if err != nil {
		return err
	}
	var alone, beside measured
	for range b.o.Runs {
		if err := appends(&alone); err != nil {
			return err
		}
		if err := b.withTable(ctx, b.systems[0], &eventCounts, func(t *table) error {
			if err := b.besideEndlessQueries(ctx, func() error { return appends(&beside) }); err != nil {
				return err
			}
			return t.ask(ctx, question{sql: "SELECT sum(events) FROM {t}", want: [][]any{{appended}}})
		}); err != nil {
			return err
		}
	}
	after, err := b.Term(ctx)
	if err != nil {
		return err
	}
	r := latencyResult("append-beside", b.systems[0], &beside)
	r.Elections = new(after - before)
	return errors.Join(b.emit(latencyResult("append-alone", b.systems[0], &alone)), b.emit(r))
}

// besideEndlessQueries calls do while queries run that only the time limit ends.
func (b *viewBench) besideEndlessQueries(ctx context.Context, do func() error) error {
	asking, stop := context.WithCancel(ctx)
	defer stop()
	var askers sync.WaitGroup
	failures := make([]error, endlessQueries)
	for i := range failures {
		askers.Go(func() {
			for asking.Err() == nil && failures[i] == nil {
				_, err := b.Store.SQL(asking, firn.SQLQuery{SQL: endlessSQL})
				if asking.Err() == nil && !errors.Is(err, firn.ErrTimeout) {
					failures[i] = firn.Errorf(firn.ErrInternal, "an endless query ended before the time limit: %v", err)
				}
			}
		})
	}
	err := do()
	stop()
	askers.Wait()
	return errors.Join(append(failures, err)...)
}
