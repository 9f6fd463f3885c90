package shop

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/noevents"
)

// browse looks at recent orders, as their customers would.
func (l *live) browse(ctx context.Context) {
	const recent = 100
	for l.pause(ctx, byDemand(200*time.Millisecond)) {
		stream := orderStream(int(l.lastOrder.Load()) - rand.IntN(recent))
		_, err := l.db.State(ctx, firn.StateQuery{Stream: stream})
		if !noevents.Is(err) {
			l.succeeded(ctx, "read the state of an order", err)
		}
	}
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
