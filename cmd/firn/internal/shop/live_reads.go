package shop

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/firndb/firn"
)

// browse looks at recent orders, as their customers would.
func (l *live) browse(ctx context.Context) {
	const recent = 100
	for l.pause(ctx, byDemand(200*time.Millisecond)) {
		stream := orderStream(int(l.lastOrder.Load()) - rand.IntN(recent))
		_, err := l.db.State(ctx, firn.StateQuery{Stream: stream})
		if !isRemoved(err) {
			l.succeeded(ctx, "read the state of an order", err)
		}
	}
}

// isRemoved reports whether an error says that a stream is not there.
func isRemoved(err error) bool {
	return errors.Is(err, firn.ErrNotFound) || errors.Is(err, firn.ErrDeleted) || errors.Is(err, firn.ErrTombstoned)
}

// dashboard has queries that take no longer as the shop grows.
var dashboard = []string{
	"SELECT day, revenue FROM daily_revenue ORDER BY _key DESC LIMIT 30",
	"SELECT count(*), sum(total) FROM orders WHERE status = 'placed'",
	"SELECT _key, name FROM customers WHERE matches(name, 'trattoria') LIMIT 10",
}

// report asks the queries of the dashboard in turn.
func (l *live) report(ctx context.Context) {
	for i := 0; l.pause(ctx, 2*time.Second); i = (i + 1) % len(dashboard) {
		_, err := l.db.SQL(ctx, firn.SQLQuery{SQL: dashboard[i]})
		l.succeeded(ctx, "query its views", err)
	}
}
