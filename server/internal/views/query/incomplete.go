package query

import (
	"fmt"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/schema"
)

// A view is incomplete for a caller if its part has a failed row, or an event that has no key. Only
// the key of a failed row is known, so it may belong to any answer whose conditions admit that key.
// A statement reads an incomplete view through #permitted, to which SQLite passes those conditions. It
// fails when it reaches the place of the row. So lookups and joins by other keys, the pages before the
// row, and other tenants' rows are answered. An event without a key fails everything but lookups;
// see suspects.go for those.

// findIncomplete marks the views that may fail the statement.
func (r *run) findIncomplete(db *schema.DB) error {
	for _, t := range r.tables {
		if r.AllowIncomplete || !t.Serving || t.Failed+t.Keyless == 0 {
			continue
		}
		at := min(r.at, t.Position)
		gaps, err := t.gapsAt(db, at)
		if err != nil {
			return err
		}
		t.incomplete = gaps.Failed+gaps.Keyless > 0
		t.gaps, t.gapsPosition = &gaps, at
	}
	return nil
}

// findFailure notes the first failed row that the cursor will reach.
func (c *permittedCursor) findFailure(keyArgs []sqlite3.Value) (err error) {
	t, db := c.table, c.reader.DB
	if !t.incomplete {
		return nil
	}
	sql, args := "SELECT *"+failedRows+"AND position <= ?3", []any{c.run.at}
	streams, lookup := t.permitted.streamRanges(), -1
	for i, how := range []byte(c.plan.comparisons) {
		switch {
		case keyArgs[i].Type() != sqlite3.TEXT:
		case how == ofTenant:
			streams = streams.within(tenantStreams(t.Tenants, keyRanges{prefixRange(keyArgs[i].Text() + t.Tenants.End)})...)
		default:
			if sql, args = sql+" AND +key "+operators[how]+" ?", append(args, keyArgs[i].Text()); how == equal {
				lookup = i
			}
		}
	}
	if lookup < 0 {
		c.failed, err = t.eventWithoutKey(db, streams, c.run.at)
	} else {
		c.failed, err = c.run.eventMeantFor(db, t, keyArgs[lookup].Text())
	}
	if c.failed != nil && err == nil {
		err = t.errIncomplete(c.failed)
	}
	for ranges := c.keys; len(ranges) > 0 && c.failed == nil && err == nil; {
		var next keyRange
		next, ranges = ranges.pop(c.plan.backwards)
		c.failed, err = t.firstFailure(db, keyRanges{next}, sql+" ORDER BY key"+direction(c.plan.backwards), args...)
	}
	return c.run.failScan(err)
}

// checkFailure fails once the cursor has passed the place of the failed row.
func (c *permittedCursor) checkFailure() error {
	if c.failed == nil {
		return nil
	}
	if !c.EOF() {
		if isBefore := c.stmt.ColumnText(permittedKey) < c.failed.Key; isBefore != c.plan.backwards {
			return nil
		}
	}
	return c.run.failScan(c.table.errIncomplete(c.failed))
}

// eventWithoutKey returns an event of some streams whose key is null or has failed, or nil.
func (t *table) eventWithoutKey(db *schema.DB, streams keyRanges, at firn.Position) (*firn.ViewFailure, error) {
	const keyless = "SELECT position, NULL, stream, revision, type, '' FROM #keyless WHERE stream >= ?1 AND stream < ?2 AND +position <= ?3"
	return t.firstFailure(db, streams, "SELECT *"+failedKeys+"AND position <= ?3 UNION ALL "+keyless+" ORDER BY stream, revision", at)
}

func (t *table) firstFailure(db *schema.DB, ranges keyRanges, sql string, args ...any) (first *firn.ViewFailure, _ error) {
	err := t.eachInWhile(db, ranges, sql, func(stmt *sqlite3.Stmt) bool {
		first = new(schema.ScanFailure(stmt))
		return false
	}, args...)
	return first, err
}

func (t *table) errIncomplete(f *firn.ViewFailure) error {
	event := fmt.Sprintf("%s/%d @%d %s", f.Stream, f.Revision, f.Position, f.Type)
	reason := fmt.Sprintf("%.400s. firn view failures %s lists all such events", strings.TrimSuffix(f.Reason, "."), t.Name)
	cause := fmt.Sprintf("its row %.100q has failed at the event %s: %s", f.Key, event, reason)
	switch {
	case f.Reason == "":
		cause = "the event " + event + ` has a rule but no key; give such events a key, or end the key with "// empty" to skip them`
	case f.Key == "":
		cause = "the event " + event + " has failed: " + reason
	}
	return firn.Errorf(firn.ErrProgram, "the view %s is incomplete, so the answer could be wrong: %s. Until that is repaired, --allow-incomplete (allow_incomplete in the API) answers from the rest", t.Name, cause)
}
