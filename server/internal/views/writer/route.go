package writer

import (
	"context"

	"github.com/firndb/firn/server/internal/views/definition"
)

// routesOf upcasts events and returns their routes. It records the events that fail or have no key.
func (b *build) routesOf(ctx context.Context, entries []*definition.Entry) ([]definition.Route, error) {
	if b.Remembers() {
		if err := b.remember(ctx, entries); err != nil {
			return nil, err
		}
	}
	routes, targets := make([]definition.Route, len(entries)), make([]definition.Target, len(entries))
	err := b.inParallel(len(entries), func(i int) (err error) {
		if !b.Remembers() { // else remember has done it
			err = b.Upcast(ctx, entries[i])
		}
		if err == nil {
			routes[i], err = b.RouteOf(ctx, entries[i], targets[i:i:i+1])
		}
		return err
	})
	if err == nil && b.Replaces() {
		err = b.advanceLists(entries, routes)
	}
	if err == nil {
		err = b.storeRouteMarks(entries)
	}
	for i := 0; i < len(entries) && err == nil && b.HasKey(); i++ {
		if e := &entries[i].Event; routes[i].Failure != nil {
			err = b.recordFailure(nil, e, routes[i].Failure)
		} else if routes[i].Keyless {
			err = b.recordKeyless(e)
		}
	}
	return routes, err
}

// workOf groups the targets of some events by their rows.
func workOf(p *definition.Plan, routes []definition.Route) (work []rowWork) {
	places := make(map[string]int, len(routes))
	for _, r := range routes {
		for i := range r.Targets {
			t := &r.Targets[i]
			place, found := places[t.Key]
			if !found {
				place, places[t.Key] = len(work), len(work)
				work = append(work, rowWork{key: t.Key, isNew: !p.HasKey() && t.Revision == 0})
			}
			work[place].targets = append(work[place].targets, t)
		}
	}
	return work
}
