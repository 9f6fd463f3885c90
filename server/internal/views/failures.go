package views

import (
	"context"
	"errors"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// Failures returns a page of the events at which a view has failed. The engine must have reached
// the query's consistency.
func (v *Views) Failures(caller context.Context, q firn.ViewFailureQuery, who Caller) (all []firn.ViewFailure, err error) {
	ctx, cancel := v.limited(caller)
	defer cancel()
	if q.Limit == 0 || q.Limit > firn.ViewFailuresMax {
		q.Limit = firn.ViewFailuresMax
	}
	r, _ := v.newRun(&firn.SQLQuery{Consistency: q.Consistency}, who) // only a statement or a point can be wrong
	for _, err = v.current(ctx); err == nil; err = v.awaitViews(ctx, &r) {
		err = v.read(ctx, func(_ context.Context, reader *reader, c *catalog) error {
			l := c.find(q.View)
			switch {
			case l == nil:
				return errNoView(c, who, "view", q.View)
			case !who.MayRead(l.follows()):
				return errMayNotRead(q.View)
			case l.shown() == nil:
				return v.errUnbuilt(l)
			}
			progress, err := reader.progress()
			if err != nil {
				return err
			}
			t := &table{l.shown(), progress[l.shown().id], true}
			if r.catalog, r.tables = c, []*table{t}; !t.answers(r.needs, v.Now()) {
				return errNotReady
			}
			all, err = t.failures(reader.conn, q.After, q.Limit)
			return err
		})
		if !errors.Is(err, errNotReady) {
			break
		}
	}
	if err != nil {
		return nil, v.explain(caller, ctx, "", err)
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
