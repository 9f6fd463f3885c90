package bench

import (
	"context"
	"math/rand/v2"

	"github.com/firndb/firn"
)

// search compares a view that has a search index with one that has none.
func (b *viewBench) search(ctx context.Context) error {
	all := invoices(b.o.Rows)
	if err := all.fill(ctx, b.store); err != nil {
		return err
	}
	var searches []Contender
	for _, view := range []struct{ name, search string }{{"indexed", "search: customer"}, {"scanned", ""}} {
		var built firn.View
		m, err := Time(func() (_ int, err error) {
			built, err = BuildView(ctx, b.store, view.name, "view: "+view.name+"\ncategory: invoice\n"+invoiceView+view.search, buildPoll)
			return int(all), err
		})
		if err != nil {
			return err
		}
		if err := b.Table.Add(ViewResult{Workload: "build-" + view.name, System: firnName, Events: int(all), EventsPerS: Round(m.Rate(), 1), Bytes: built.Bytes}); err != nil {
			return err
		}
		t := &table{system: b.systems[0], name: view.name}
		searches = append(searches, asking("search-"+view.name, t, func() question { return all.search(rand.IntN(int(all))) }))
	}
	return b.compareWorkloads(ctx, b.Plan, int(all), searches...)
}
