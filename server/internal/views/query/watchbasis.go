package query

import (
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/schema"
)

// basis is what an answer depends on. A watch keeps it instead of the run, which refers to a state
// of the engine.
type basis struct {
	catalog       *schema.Catalog
	tables        []*table
	at            firn.Position
	events, clock bool
	made          time.Time
}

func newBasis(r *run) *basis {
	return &basis{catalog: r.catalog, tables: r.tables, at: r.at, events: r.events || len(r.lists.begun) > 0, clock: r.clock, made: time.Now()}
}

// outdated reports whether another run may give another answer.
func (b *basis) outdated(x *Executor) bool {
	s, c := x.engine.Sight(time.Time{}), x.catalogs.Latest()
	ages := b.clock || b.events && x.engine.MayHide()
	switch {
	case c.Opened != b.catalog.Opened, s.DefinedAt() != b.catalog.DefinedAt:
		return true
	case b.events && s.Head() > b.at, ages && time.Since(b.made) >= watchRecheck:
		return true
	}
	return slices.ContainsFunc(b.tables, func(t *table) bool {
		readInPast := t.Position > b.at // beside a view that lagged
		return t.used && (readInPast || c.ChangedSince(b.catalog, t.Name))
	})
}

// views returns the names of the views that the answer was read from.
func (b *basis) views() (names []string) {
	for _, t := range b.tables {
		if t.used {
			names = append(names, t.Name)
		}
	}
	return names
}
