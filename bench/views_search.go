package bench

import (
	"context"
	"math/rand/v2"
	"time"
)

// search compares a view that has a search index with one that has none.
func (b *viewBench) search(ctx context.Context) error {
	all := invoices(b.o.Rows)
	if err := all.fill(ctx, b.Store); err != nil {
		return err
	}
	tables := []*table{{b.systems[0], "indexed"}, {b.systems[0], "scanned"}}
	for i, search := range []string{"search: customer", ""} {
		began := time.Now()
		built, _, err := firnViews{b.Store}.define(ctx, tables[i].name, []byte("view: "+tables[i].name+"\ncategory: invoice\n"+invoiceView+search), 0)
		if err != nil {
			return err
		}
		rate := round(ratioOf(float64(all), time.Since(began).Seconds()), 1)
		if err := b.emit(ViewResult{Workload: "build-" + tables[i].name, System: "firn", Events: int(all), EventsPerS: rate, Bytes: built.Bytes}); err != nil {
			return err
		}
	}
	return b.compare(ctx, int(all), []string{"search-indexed", "search-scanned"}, func(ctx context.Context, i int) error {
		return tables[i].ask(ctx, all.search(rand.IntN(int(all))))
	})
}

// compare times some workloads in turns, and gives the later ones their ratio to the first.
func (b *viewBench) compare(ctx context.Context, events int, workloads []string, ask func(ctx context.Context, workload int) error) error {
	sums := make([]measured, len(workloads))
	for range b.o.Runs {
		for i := range workloads {
			if err := b.timeCalls(ctx, &sums[i], func(ctx context.Context) error { return ask(ctx, i) }); err != nil {
				return err
			}
		}
	}
	for i, workload := range workloads {
		r := latencyResult(workload, firnViews{}, &sums[i])
		if r.Events = events; i > 0 {
			r.Ratio = ratioOf(r.P50us, quantile(sums[0].latencies, 50))
		}
		if err := b.emit(r); err != nil {
			return err
		}
	}
	return nil
}
