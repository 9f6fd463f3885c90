package views_test

import (
	"context"
	"iter"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

// watch returns a function that waits for the next answer.
func watch(t *testing.T, start func(context.Context, firn.SQLQuery) iter.Seq2[firn.SQLResult, error], sql string) func() (string, error) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	next, stop := iter.Pull2(start(ctx, firn.SQLQuery{SQL: sql}))
	t.Cleanup(func() { cancel(); stop() })
	return func() (string, error) {
		r, err, _ := next()
		return rowsText(r.Rows), err
	}
}

func wantNext(t *testing.T, next func() (string, error), want string) {
	t.Helper()
	if got, err := next(); got != want || err != nil {
		t.Fatalf("the next answer is %s, %v; want %s", got, err, want)
	}
}

func TestWatchFollowsAView(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	next := watch(t, n.views.WatchSQL, `SELECT sum(total) FROM sales`)
	wantNext(t, next, `[[129.30]]`)
	n.append("sale-1", `Sold {"buyer":"cy"}`) // the same answer is not repeated
	later := time.AfterFunc(400*time.Millisecond, func() { n.append("sale-4", `Sold {"total":0.7}`) })
	defer later.Stop()
	wantNext(t, next, `[[130.00]]`)
	n.change("sale-3", firn.Delete{})
	wantNext(t, next, `[[110.00]]`)
	n.define(strings.Replace(salesView, "total: decimal", "total: decimal(3)", 1))
	wantNext(t, next, `[[110.000]]`)
	must(n.store.Define(t.Context(), firn.ViewDefinition, "sales", nil, firn.Any))
	_, err := next()
	wantError(t, err, firn.ErrNotFound, "sales")
}

func TestWatchFollowsEventsAndTheClock(t *testing.T) {
	t.Parallel()
	n := start(t)
	next := watch(t, n.views.WatchSQL, `SELECT count(*) FROM events NATURAL JOIN (SELECT 'T' AS type)`)
	wantNext(t, next, `[[0]]`)
	n.append("a-1", "T {}")
	wantNext(t, next, `[[1]]`)

	next = watch(t, n.views.WatchSQL, `SELECT time(now())`)
	wantNext(t, next, `[["12:00:00"]]`)
	n.pass(time.Minute)
	wantNext(t, next, `[["12:01:00"]]`)
}

func TestWatchEndsWithTheRight(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	next := watch(t, n.dialAs("clerk", "sale-").WatchSQL, `SELECT count(*) FROM sales`)
	wantNext(t, next, `[[3]]`)
	must(n.store.Define(t.Context(), firn.UserDefinition, "clerk", []byte(`{"role":"read","streams":["shop-"]}`), firn.Any))
	n.append("sale-4", `Sold {}`)
	_, err := next()
	wantError(t, err, firn.ErrForbidden)
}
