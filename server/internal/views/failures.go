package views

import (
	"context"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// Failures returns a page of the events at which a view has failed. The engine must have reached
// the query's consistency.
func (v *Views) Failures(ctx context.Context, q firn.ViewFailureQuery, who Caller) (all []firn.ViewFailure, err error) {
	if q.Limit == 0 || q.Limit > firn.ViewFailuresMax {
		q.Limit = firn.ViewFailuresMax
	}
	err = v.readView(ctx, q.View, q.Consistency, who, func(db *conn, t *table, _ *catalog) (err error) {
		all, err = t.failures(db, q.After, q.Limit)
		return err
	})
	if err != nil {
		return nil, err
	}
	return all, nil
}

func (p *plan) failures(db *conn, after firn.Position, limit uint64) (all []firn.ViewFailure, err error) {
	err = db.each(p.statement("SELECT * FROM #failures WHERE position > ? ORDER BY position LIMIT ?"), func(stmt *sqlite3.Stmt) {
		all = append(all, firn.ViewFailure{
			Position: firn.Position(stmt.ColumnInt64(0)), Key: stmt.ColumnText(1), Stream: stmt.ColumnText(2),
			Revision: firn.Revision(stmt.ColumnInt64(3)), Type: stmt.ColumnText(4), Reason: stmt.ColumnText(5),
		})
	}, min(after, present>>1), limit)
	return all, err
}
