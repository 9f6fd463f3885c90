package views

import (
	"errors"
	"slices"
)

// Only while a statement runs can a virtual table learn that its plan is bad. It then leaves a hint,
// and the statement starts again.
var errNeedsOtherPlan = errors.New("the statement must read a view in another way")

// planHints is what the earlier runs of a query have learned.
type planHints struct {
	copied      []string // ids of builds; see virtualScansMax
	scansRanges bool     // of keys in the past, instead of walking them
	scansWords  bool     // without a search index
}

// SQLite makes an index for a join by itself, but not on a virtual table, which it would scan once
// for each row. After virtualScansMax such scans the statement starts again, with a subquery in between.
// SQLite then copies and indexes that, and does all comparing and sorting.
const virtualScansMax = 16

func (r *run) countScan(t *table) error {
	if t.virtualScans++; t.virtualScans <= virtualScansMax || slices.Contains(r.copied, t.id) {
		return nil
	}
	return r.needCopy(t)
}

func (r *run) needCopy(t *table) error {
	r.copied = append(r.copied, t.id)
	return errNeedsOtherPlan
}
