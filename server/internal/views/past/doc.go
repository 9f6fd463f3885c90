// Package past stores the earlier versions of a view's rows.
//
// A version holds from one position, since, to before another, until. Two questions must be
// cheap: which versions held at a position, and which belong to a row. An index for either would
// be written at a random place for each event, so there is none.
//
// # By position
//
// A version's level is the number of bits of until - since. Versions are sorted by level, then by
// until. Events end versions in the order of until, so each level grows only at its end, and
// expires at its beginning.
//
// A version of level L that held at p ends within 2^L positions after p. It lasted at least half as
// long, so that range has at most two versions of each row. A [Scan] reads one such range in each
// level, however many versions precede and follow.
//
// # By row
//
// A row's versions form a binomial forest, whose roots are stored with the row, in its [Trail].
// Version number n adopts one root for each trailing zero bit of n. After seven versions:
//
//	  4     6   7
//	 / \    |
//	2   3   5
//	|
//	1
//
// So a version has one pointer on average, and never changes. A [Walk] finds any of n versions
// in at most log2(n) + 1 reads.
//
// # Counts and sums
//
// Removing one event from a sum changes all later versions of its row. So a row with additive rules also
// has a [Ledger]. Once it has many events, its versions are not stored, and a [RowWalk] derives them.
package past

import "errors"

// Table is a sorted map.
type Table interface {
	// Ceiling returns the first entry whose key is in a range, both ends included. The value is
	// appended to buf. The key is 0 if there is none.
	Ceiling(from, to int64, buf []byte) (key int64, value []byte, err error)
	Put(key int64, value []byte) error
	// Delete removes the entries of a range, both ends included.
	Delete(from, to int64) error
}

// Tables hold the past of one view.
type Tables struct {
	Blocks Table // of versions; see block.go
	Texts  Table // that several versions share; see share.go

	// Only with ledgers.
	Nodes   Table
	Columns func(key string, t *Total) []any // of a row whose events have a total; nil: there is no row
}

// ErrCorrupt says that the tables do not have what was written to them.
var ErrCorrupt = errors.New("a view's history is corrupt")
