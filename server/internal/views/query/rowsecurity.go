package query

import (
	"math"
	"strconv"

	"github.com/cespare/xxhash/v2"
	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// With row_security, a caller that may read only some streams gets a part of the view. Permissions
// are prefixes, so that part is some ranges of keys. A user's statement never gets another row to look
// at: it reads virtual tables, which read only those ranges. A condition in an SQL view would not do,
// because SQLite may evaluate the user's conditions first, and their errors can quote values.

// permitted is the part of a view that a caller may read.
type permitted struct {
	keys    keyRanges // of its rows; never empty
	streams keyRanges // of its events that are in no row
}

// permits reports whether a caller may query the view, and returns its part; nil: all of it.
func permits(d *definition.Definition, who Caller) (_ *permitted, ok bool) {
	if who.MayRead(d.Follows) {
		return nil, true
	}
	if !d.RowSecurity {
		return nil, false
	}
	var p permitted
	if allowed, denied := who.ReadRules(); !d.HasKey() {
		p.keys = rangesOf(allowed).without(rangesOf(denied)).within(rangesOf(d.Follows)...)
		p.streams = p.keys
	} else {
		p.keys = tenantKeys(d.Tenants, allowed, denied)
		p.streams = tenantStreams(d.Tenants, p.keys)
	}
	return &p, len(p.keys) > 0
}

// source returns where a statement gets the view's rows.
func (t *table) source() schema.RowSource {
	switch {
	case t.incomplete:
		return schema.CheckedRows
	case t.permitted != nil:
		return schema.PermittedRows
	}
	return schema.AllRows
}

// MayQuery reports whether a caller may query all or a part of a view.
func MayQuery(d *definition.Definition, who Caller) bool {
	_, ok := permits(d, who)
	return ok
}

// ranges returns the keys of the part, which may be nil.
func (p *permitted) ranges() keyRanges {
	if p == nil {
		return keyRanges{allKeys}
	}
	return p.keys
}

// streamRanges is like ranges for its streams.
func (p *permitted) streamRanges() keyRanges {
	if p == nil {
		return keyRanges{allKeys}
	}
	return p.streams
}

// id tells parts apart; "" for a whole view.
func (p *permitted) id() string {
	if p == nil {
		return ""
	}
	hash := xxhash.New()
	for _, r := range p.keys {
		_, _ = hash.WriteString(r.from + "\x00" + r.to + "\x00") // it never fails
	}
	return strconv.FormatUint(hash.Sum64(), 36)
}

// eachIn runs a statement for each range, whose bounds are ?1 and ?2.
func (t *table) eachIn(db *schema.DB, ranges keyRanges, sql string, row func(*sqlite3.Stmt), args ...any) error {
	return t.eachInWhile(db, ranges, sql, func(stmt *sqlite3.Stmt) bool { row(stmt); return true }, args...)
}

// eachInWhile is like eachIn, and ends when row returns false.
func (t *table) eachInWhile(db *schema.DB, ranges keyRanges, sql string, row func(*sqlite3.Stmt) bool, args ...any) (err error) {
	for i, more := 0, true; i < len(ranges) && more && err == nil; i++ {
		err = db.EachWhile(t.Statement(sql), func(stmt *sqlite3.Stmt) bool {
			more = row(stmt)
			return more
		}, append([]any{ranges[i].from, ranges[i].to}, args...)...)
	}
	return err
}

// count counts what a FROM and WHERE select in some ranges, but stops at most.
func (t *table) count(db *schema.DB, selection string, ranges keyRanges, most int64) (n int64, err error) {
	for i := 0; i < len(ranges) && n < most && err == nil; i++ {
		err = t.eachIn(db, ranges[i:i+1], "SELECT count(*) FROM (SELECT 1 FROM "+selection+" LIMIT ?3)", func(stmt *sqlite3.Stmt) { n += stmt.ColumnInt64(0) }, most-n)
	}
	return n, err
}

const rowsInRange = "#rows WHERE key >= ?1 AND key < ?2"

// countRows counts the rows that the caller may read, but may stop at most.
func (t *table) countRows(db *schema.DB, most int64) (int64, error) {
	if t.permitted == nil {
		return t.Rows, nil
	}
	return t.count(db, rowsInRange, t.permitted.keys, most)
}

// permittedGaps returns what the caller's part lacks at a position. The whole view lacks all.
func (t *table) permittedGaps(db *schema.DB, at firn.Position, all firn.ViewGaps) (gaps firn.ViewGaps, err error) {
	gaps.Outdated = all.Outdated
	sum := func(total *uint64, ofView uint64, ranges keyRanges, sql string) {
		if err == nil && ofView > 0 {
			err = t.eachIn(db, ranges, sql, func(stmt *sqlite3.Stmt) { *total += uint64(stmt.ColumnInt64(0)) }, at)
		}
	}
	sum(&gaps.Failed, all.Failed, t.permitted.keys, "SELECT count(*)"+failedRows+"AND position <= ?3")
	sum(&gaps.Failed, all.Failed, t.permitted.streams, "SELECT count(*)"+failedKeys+"AND position <= ?3")
	sum(&gaps.Partial, all.Partial, t.permitted.keys, "SELECT sum(change) FROM #partials WHERE key >= ?1 AND key < ?2 AND +position <= ?3")
	if err != nil || all.Keyless == 0 {
		return gaps, err
	}
	first := int64(math.MaxInt64)
	sql := "SELECT stream, revision, min(position), type, count(*) FROM #keyless WHERE stream >= ?1 AND stream < ?2 AND +position <= ?3"
	err = t.eachIn(db, t.permitted.streams, sql, func(stmt *sqlite3.Stmt) {
		n := uint64(stmt.ColumnInt64(4))
		if gaps.Keyless += n; n > 0 && stmt.ColumnInt64(2) < first {
			first, gaps.FirstKeyless = stmt.ColumnInt64(2), schema.KeylessEvent(stmt)
		}
	}, at)
	return gaps, err
}

// mayQueryView needs the right to read everything if the view's definition cannot be used.
func mayQueryView(l *schema.View, who Caller) bool {
	if p := l.Shown(); p != nil {
		return MayQuery(p.Definition, who)
	}
	return who.MayRead([]string{""})
}
