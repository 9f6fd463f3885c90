package query

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/schema"
)

// readView calls use with a snapshot in which a view can answer, under the rights and the limits
// of a query. The engine must have reached the consistency.
func (x *Executor) readView(caller context.Context, name string, consistency firn.Consistency, who Caller, use func(*schema.DB, *table, *schema.Catalog) error) error {
	r, _ := x.newRun(&firn.SQLQuery{Consistency: consistency}, who) // only a statement or a point can be wrong
	try := func(_ context.Context, reader *reader, c *schema.Catalog) error {
		l := c.Find(name)
		switch {
		case l == nil:
			return errNoView(c, who, "view", name)
		case !mayQueryView(l, who):
			return errMayNotRead(name)
		case l.Shown() == nil:
			return x.errUnbuilt(l)
		}
		t, err := reader.tableFor(l.Shown(), who)
		if err != nil {
			return err
		}
		t.used = true
		if r.catalog, r.tables = c, []*table{t}; !t.Answers(r.needs, x.now()) {
			return errNotReady
		}
		return use(reader.DB, t, c)
	}
	return x.withinLimit(caller, func(ctx context.Context) (err error) {
		for _, err = x.current(ctx); err == nil; err = x.awaitViews(ctx, &r) {
			if err = x.read(ctx, try); !errors.Is(err, errNotReady) {
				break
			}
		}
		return err
	})
}
