package query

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
	words       wordsPlan
}

// SQLite makes an index for a join by itself, but not on a virtual table, which it would scan once
// for each row. After virtualScansMax such scans the statement starts again, with a subquery in between.
// SQLite then copies and indexes that, and does all comparing and sorting.
const virtualScansMax = 16

func (r *run) countScan(t *table) error {
	if t.virtualScans++; t.virtualScans <= virtualScansMax || slices.Contains(r.copied, t.ID) {
		return nil
	}
	return r.needCopy(t)
}

func (r *run) needCopy(t *table) error {
	r.copied = append(r.copied, t.ID)
	return errNeedsOtherPlan
}

// wordsPlan is how a run finds the rows of matches. The index gives all that match before the statement
// sees the first. For a frequent word that is wasted if a LIMIT or another index leaves few rows to
// look at, so a short scan is tried in between.
type wordsPlan uint8

const (
	indexIfRare wordsPlan = iota // for up to rareRowsMax rows
	shortScan                    // of up to shortScanRows
	indexIfCheaper
	fullScan
)

const (
	rareRowsMax   = 256
	shortScanRows = 2048
)

func (r *run) needWordsPlan(next wordsPlan) error {
	r.words = next
	return r.failScan(errNeedsOtherPlan)
}

// countMatch is called for each row of a short scan.
func (r *run) countMatch() error {
	if r.matchCalls++; r.matchCalls > shortScanRows {
		return r.needWordsPlan(indexIfCheaper)
	}
	return nil
}

// searches reports whether a run may use the search index of a view.
func (r *run) searches(t *table) bool {
	usesIndex := r.words == indexIfRare || r.words == indexIfCheaper
	return usesIndex && t.Search != nil && t.Serving && !t.incomplete && r.at >= t.Position
}
