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
