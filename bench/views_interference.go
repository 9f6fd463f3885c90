package bench

import (
	"context"
	"errors"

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
	appends := func(ctx context.Context, t Turn) (Measured, error) {
		m, err := Load{Duration: t.Duration, Clients: arrivalClients, Arrivals: b.o.Arrivals}.
			check(ctx, func(int) call { return newWriter(b.store, streams, data, 1).append })
		appended += m.Units
		return m, err
	}
	beside := func(ctx context.Context, turn Turn) (Measured, error) {
		return b.withTable(ctx, b.systems[0], &eventCounts, func(t *table) (m Measured, err error) {
			if err := Beside(ctx, b.askEndlessly, func() error { m, err = appends(ctx, turn); return err }); err != nil {
				return m, err
			}
			return m, t.ask(ctx, question{sql: "SELECT sum(events) FROM {t}", want: [][]any{{appended}}})
		})
	}
	if _, err := appends(ctx, Turn{Duration: b.Duration}); err != nil { // the warm-up
		return err
	}
	before, err := b.status(ctx, "")
	if err != nil {
		return err
	}
	all, err := b.Compare(ctx, Contender{"append-alone", appends}, Contender{"append-beside", beside})
	if err != nil {
		return err
	}
	after, err := b.status(ctx, "")
	if err != nil {
		return err
	}
	r := latencyResult("append-beside", firnName, all[1])
	r.Elections = new(after.Term - before.Term) // each election raises Raft's term
	return errors.Join(b.Table.Add(latencyResult("append-alone", firnName, all[0])), b.Table.Add(r))
}

// askEndlessly runs queries that only the time limit ends, until the context ends.
func (b *viewBench) askEndlessly(ctx context.Context) error {
	return InParallel(context.WithoutCancel(ctx), endlessQueries, endlessQueries, func(context.Context, int) error {
		for ctx.Err() == nil {
			if _, err := b.store.SQL(ctx, firn.SQLQuery{SQL: endlessSQL}); ctx.Err() == nil && !errors.Is(err, firn.ErrTimeout) {
				return firn.Errorf(firn.ErrInternal, "an endless query ended before the time limit: %v", err)
			}
		}
		return nil
	})
}
