package writer

import (
	"slices"

	"github.com/firndb/firn/internal/deploy/dryrun"
)

// isRefolding reports whether queries wait while a build applies deletions, erasures or limits.
func (w *Writer) isRefolding(b *build) bool {
	return !w.isPaused(b) && (b.Refolds || b.Overdue(w.now()))
}

// announceAndReset tells users before it resets a wide row. Removing its versions can take seconds,
// and the next catalog comes only with the commit.
func (b *build) announceAndReset(r *row) error {
	if r.trail.Versions() >= dryrun.WideRowEvents || r.trail.Ledger.IsWide() {
		b.announceRefold()
	}
	return b.resetRow(r, 0)
}

func (b *build) announceRefold() {
	if !b.Serving {
		return
	}
	c := *b.catalogs.Latest()
	c.Views = slices.Clone(c.Views)
	if l := c.Find(b.Name); l != nil && !l.Refolding {
		l.Refolding = true
		b.catalogs.Publish(&c)
	}
}
