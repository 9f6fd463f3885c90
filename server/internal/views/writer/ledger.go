package writer

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/past"
	"github.com/firndb/firn/server/internal/views/schema"
)

// In a view with additive rules, a row is the total of its ledger, and its field state is not kept up to
// date. Events enter and leave a wide row by edits of that ledger, so the row is not folded again.
//
// The first event that cannot be added exactly closes the ledger. From there on the rules run on the
// row's state, which also decides whether the row fails.

func (b *build) hasOpenLedger(r *row) bool { return b.Additive != nil && r.trail.Ledger.ClosedAt == 0 }

// isEditable reports whether a row's values and versions follow from its ledger alone.
func (b *build) isEditable(r *row) bool { return b.hasOpenLedger(r) && r.trail.Ledger.IsWide() }

// stateText returns the state of a row that has not failed.
func (b *build) stateText(r *row) []byte {
	if b.hasOpenLedger(r) {
		return b.Additive.State(r.trail.Ledger.Total())
	}
	return r.state.Text()
}

// valuesAfter applies an event to a row's ledger or state. A failure is the event's fault.
func (b *build) valuesAfter(ctx context.Context, r *row, t *definition.Target) (values []any, failure, err error) {
	if b.hasOpenLedger(r) {
		if err := b.appendOrClose(ctx, r, t); err != nil {
			return nil, nil, err
		}
	}
	if b.hasOpenLedger(r) {
		return b.Additive.Columns(r.key, r.trail.Ledger.Total()), nil, nil
	}
	if r.state, err = b.StateBefore(r.state, t); err != nil {
		return nil, nil, err
	}
	values, failure = b.ValuesAfter(ctx, r.state, t, r.version.values)
	if failure != nil && definition.IsTransient(ctx, failure) {
		return nil, nil, failure
	}
	return values, failure, nil
}

func (b *build) appendOrClose(ctx context.Context, r *row, t *definition.Target) error {
	ledger, at := &r.trail.Ledger, past.SourceAt(t.Position, t.Ordinal)
	c, ok, err := b.Additive.Contribution(ctx, t)
	if err != nil {
		return err
	}
	if !ok || !b.Additive.IsExact(ledger.Total(), &c) {
		r.state, err = b.StartRow(b.stateText(r))
		ledger.ClosedAt = at
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.past.Append(ledger, at, c)
}

// beginEdits returns an editable row, which the slice will write. finishEdits must follow.
func (b *build) beginEdits(key string) (*row, error) {
	b.flushedAt = time.Time{} // truncatePast cannot undo an edit, so the rows must not be deferred
	return b.changeRow(&rowWork{key: key})
}

// insertContribution adds an old event to its row, if that is editable. reviseRow must follow.
func (b *build) insertContribution(ctx context.Context, t *definition.Target) error {
	if b.Additive == nil {
		return nil
	}
	r, err := b.cachedOrStored(t.Key)
	if err != nil || !b.isEditable(r) {
		return err
	}
	if r, err = b.beginEdits(t.Key); err != nil {
		return err
	}
	c, ok, err := b.Additive.Contribution(ctx, t)
	if err != nil {
		return err
	}
	if !ok {
		return b.announceAndReset(r)
	}
	return b.past.Edit(&r.trail, []past.Source{past.SourceAt(t.Position, t.Ordinal)}, b.Horizon, func(*past.Total) *past.Total { return &c })
}

// reviseRow is reviseRowsOf for the sources of one row.
func (b *build) reviseRow(key string, sources []source, first firn.Revision) error {
	r, err := b.cachedOrStored(key)
	if err != nil {
		return err
	}
	if !b.isEditable(r) {
		return b.announceAndReset(r)
	}
	if r, err = b.beginEdits(key); err != nil {
		return err
	}
	slices.SortFunc(sources, func(x, y source) int { return cmp.Compare(x.id, y.id) })
	var leaving, staying []past.Source
	for _, src := range sources {
		if src.revision >= first {
			staying = append(staying, b.ledgerSource(src.id))
			continue
		}
		leaving = append(leaving, b.ledgerSource(src.id))
		if err := b.dropLogged(src.id); err != nil {
			return err
		}
	}
	if err := b.past.Edit(&r.trail, leaving, b.Horizon, func(*past.Total) *past.Total { return nil }); err != nil {
		return err
	}
	err = b.past.Edit(&r.trail, staying, b.Horizon, func(c *past.Total) *past.Total {
		if c != nil {
			c.Partial = first > 0
		}
		return c
	})
	if err != nil {
		return err
	}
	return b.finishEdits(r)
}

// finishEdits makes a row what a fold of its ledger's events would give.
func (b *build) finishEdits(r *row) error {
	ledger := &r.trail.Ledger
	if ledger.IsEmpty() {
		return b.resetRow(r, 0)
	}
	if !b.Additive.IsExact(ledger.Total()) {
		return b.announceAndReset(r)
	}
	last, err := b.past.LastChange(r.key, ledger)
	if err != nil {
		return err
	}
	wasPartial := r.partial
	r.version, r.partial = version{last.Values, last.Partial, last.At.Position()}, ledger.Total().Partial
	r.storedSince = 0 // its values may differ although that position stays
	b.measure(r)
	if isAffected := wasPartial || r.partial; !isAffected || !b.DatesPartials() {
		return nil
	}
	if err := b.db.Run(b.Statement("DELETE FROM #partials WHERE key = ?"), r.key); err != nil {
		return err
	}
	since, err := b.past.PartialSince(ledger)
	if since == 0 {
		return err
	}
	return b.db.Run(b.Statement("INSERT INTO #partials VALUES (?, ?, 1)"), since, r.key)
}

func (b *build) ledgerSource(id schema.SourceID) past.Source {
	if b.HasEach() {
		return past.Source(id)
	}
	return past.SourceAt(firn.Position(id), 0)
}

// isInLedger reports whether a source of a row is, or was, in its ledger.
func (b *build) isInLedger(r *row, id schema.SourceID) bool {
	return b.hasOpenLedger(r) || b.ledgerSource(id) < r.trail.Ledger.ClosedAt
}

// removeLedger is indexSources for the events in a row's ledger.
func (b *build) removeLedger(r *row) error {
	return b.past.RemoveLedger(&r.trail.Ledger, func(s past.Source) error {
		_, err := b.indexSource(r.key, b.SourceAt(s.Position())+schema.SourceID(s.Ordinal()))
		return err
	})
}
