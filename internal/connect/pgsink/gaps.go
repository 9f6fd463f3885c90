package pgsink

import (
	"context"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// addGapColumns gives firn_sinks the counts of what each table lacks. They are NULL until a sink
// has counted, which those of earlier releases never do.
const addGapColumns = "ALTER TABLE %s ADD failed_rows bigint, ADD partial_rows bigint, ADD keyless_events bigint;"

// prepareGaps adds the columns if they are missing. A role that shares firn_sinks with its owner
// cannot, and works without them.
func (s *sink) prepareGaps(ctx context.Context) error {
	rows, err := s.db.query(ctx, `SELECT EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attname = 'failed_rows'),
		pg_has_role(relowner, 'USAGE') FROM pg_class c WHERE oid = $1::regclass`, s.table.claims())
	if err != nil {
		return err
	}
	exist, isOwner := rows[0][0] == "t", rows[0][1] == "t"
	s.storesGaps, s.storedGaps = exist || isOwner, nil
	if exist || !isOwner {
		return nil
	}
	return s.db.script(ctx, fmt.Sprintf(addGapColumns, s.table.claims()))
}

// showsGaps reports whether a page's counts belong into firn_sinks.
func showsGaps(page *wire.FeedPage) bool { return page.CaughtUp || page.Stopped != "" }

// gapsDiffer reports whether firn_sinks may have other counts than these.
func (s *sink) gapsDiffer(gaps firn.ViewGaps) bool {
	return s.storesGaps && (s.storedGaps == nil || *s.storedGaps != gaps)
}

func (s *sink) saveGaps(ctx context.Context, gaps firn.ViewGaps) error {
	partial := fmt.Sprint(gaps.Partial)
	if gaps.Partial == 0 && gaps.FirstTruncated != "" {
		partial = "" // the rows that lack events cannot be counted
	}
	return s.db.exec(ctx, "UPDATE "+s.table.claims()+" SET failed_rows = $2, partial_rows = NULLIF($3, '')::bigint, keyless_events = $4 WHERE table_name = $1",
		s.table.name, fmt.Sprint(gaps.Failed), partial, fmt.Sprint(gaps.Keyless))
}
