package views

import (
	"slices"
	"time"

	"github.com/firndb/firn"
)

// basis is what an answer depends on. A watch keeps it instead of the run, which refers to a state
// of the engine.
type basis struct {
	catalog       *catalog
	tables        []*table
	at            firn.Position
	events, clock bool
	made          time.Time
}

func newBasis(r *run) *basis {
	return &basis{catalog: r.catalog, tables: r.tables, at: r.at, events: r.events, clock: r.clock, made: time.Now()}
}

// outdated reports whether another run may give another answer.
func (b *basis) outdated(v *Views) bool {
	s, c := v.Engine.Sight(time.Time{}), v.catalog.Load()
	ages := b.clock || b.events && v.Engine.MayHide()
	switch {
	case c.opened != b.catalog.opened, s.DefinedAt() != b.catalog.definedAt:
		return true
	case b.events && s.Head() > b.at, ages && time.Since(b.made) >= watchRecheck:
		return true
	}
	return slices.ContainsFunc(b.tables, func(t *table) bool {
		readInPast := t.position > b.at // beside a view that lagged
		return t.used && (readInPast || c.changedSince(b.catalog, t.Name))
	})
}

// changedSince reports whether a view may answer differently than in an earlier catalog.
func (c *catalog) changedSince(earlier *catalog, view string) bool {
	before, now := earlier.find(view), c.find(view)
	if now == nil || now.serving == nil || before.serving == nil {
		return true
	}
	if now.paused != before.paused { // a reader must learn that no changes will come
		return true
	}
	return c.opened != earlier.opened || now.serving.id != before.serving.id || now.serving.changes != before.serving.changes
}
