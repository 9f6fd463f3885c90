package views

import (
	"context"
	"errors"

	"github.com/firndb/firn"
)

// readView calls use with a snapshot in which a view can answer, under the rights and the limits
// of a query. The engine must have reached the consistency.
func (v *Views) readView(caller context.Context, name string, consistency firn.Consistency, who Caller, use func(*conn, *table, *catalog) error) (err error) {
	ctx, cancel := v.limited(caller)
	defer cancel()
	r, _ := v.newRun(&firn.SQLQuery{Consistency: consistency}, who) // only a statement or a point can be wrong
	for _, err = v.current(ctx); err == nil; err = v.awaitViews(ctx, &r) {
		err = v.read(ctx, func(_ context.Context, reader *reader, c *catalog) error {
			l := c.find(name)
			switch {
			case l == nil:
				return errNoView(c, who, "view", name)
			case !l.mayBeQueriedBy(who):
				return errMayNotRead(name)
			case l.shown() == nil:
				return v.errUnbuilt(l)
			}
			t, err := reader.tableFor(l.shown(), who)
			if err != nil {
				return err
			}
			t.used = true
			if r.catalog, r.tables = c, []*table{t}; !t.answers(r.needs, v.Now()) {
				return errNotReady
			}
			return use(reader.conn, t, c)
		})
		if !errors.Is(err, errNotReady) {
			break
		}
	}
	if err != nil {
		return v.explain(caller, ctx, "", 0, err)
	}
	return nil
}
