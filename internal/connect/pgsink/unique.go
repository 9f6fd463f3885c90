package pgsink

import (
	"context"
	"errors"
	"fmt"
)

// PostgreSQL checks a unique index after each row, and the feed has only each row's latest values.
// So two rows that have swapped a value collide, although the view never had it twice. The sink
// then writes the page again, and first sets such values to NULL in the same transaction. Deleting
// and inserting the rows would lose the user's columns, and cascade to other tables.

// errCollision says that a row collides with one that a later page may change. Only the staging
// table brings several pages into one transaction.
var errCollision = errors.New("rows collide in a unique index")

// isCollision reports whether a unique index or an exclusion constraint refuses a row.
func isCollision(err error) bool { return hasState(err, "23505", "23P01") }

// clearableColumns returns the view's columns that are part of a unique index and may be NULL. It
// leaves out those that a foreign key refers to, since the NULL could cascade.
func (s *sink) clearableColumns(ctx context.Context, wanted columns) (found columns, _ error) {
	rows, err := s.db.query(ctx, `SELECT attname FROM pg_attribute WHERE attrelid = to_regclass($1) AND NOT attnotnull
		AND EXISTS (SELECT FROM pg_index WHERE indrelid = attrelid AND (indisunique OR indisexclusion) AND (attnum = ANY(indkey)
			OR EXISTS (SELECT FROM pg_depend WHERE objid = indexrelid AND refobjid = attrelid AND refobjsubid = attnum)))
		AND NOT EXISTS (SELECT FROM pg_constraint WHERE confrelid = attrelid AND attnum = ANY(confkey))`, s.table.String())
	for _, row := range rows {
		if c := wanted[1:].find(row[0]); c != nil {
			found = append(found, *c)
		}
	}
	return found, err
}

// clearUnique clears b.unique in the rows of the user's table that are about to be written: those
// of the batch, or those that differ from the staging table.
func (s *sink) clearUnique(ctx context.Context, b *batch, staged bool) error {
	if len(b.unique) == 0 {
		return nil
	}
	update := fmt.Sprintf("UPDATE %s u SET %s", s.table, b.unique.list("%[1]s = NULL"))
	if !staged {
		return s.db.exec(ctx, update+" WHERE _key = ANY($1::text[])", array(b.values[0]))
	}
	return s.db.exec(ctx, fmt.Sprintf("%s FROM %s s WHERE s._key = u._key AND (%s) IS DISTINCT FROM (%s)",
		update, s.table.target(true), b.unique.list("u.%[1]s"), b.unique.list("s.%[1]s")))
}
