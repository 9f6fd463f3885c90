//go:build integration

package views_test

import (
	"context"
	"fmt"
	"iter"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/views"
	"github.com/firndb/firn/server/internal/views/query"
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

func TestWatchOutlastsAFailure(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(notesView)
	n.define(strings.Replace(notesView, "notes", "recent\nhistory: false", 1))
	n.append("note-1", `Set {"text": "a"}`)
	n.append("note-2", `Set {"text": "b"}`)
	const sql = "SELECT text FROM notes ORDER BY 1"
	exact, stop := iter.Pull2(n.dial().WatchSQL(t.Context(), firn.SQLQuery{SQL: sql}))
	defer stop()
	wantExact := func(want string, warnings int) {
		t.Helper()
		if got, err, _ := exact(); rowsText(got.Rows) != want || len(got.Warnings) != warnings {
			t.Fatalf("got %+v, %v; want %s and %d warnings", got, err, want, warnings)
		}
	}
	recent := []func() (string, error){watch(t, n.dial().WatchSQL, "SELECT count(*) FROM recent"), watch(t, n.views.WatchSQL, "SELECT count(*) FROM recent")}
	wantExact(`[["a"],["b"]]`, 0)
	for _, next := range recent {
		wantNext(t, next, "[[2]]")
	}

	n.append("note-1", `Set {"fee": "much"}`)
	n.append("note-3", `Set {"text": "c"}`)
	wantExact(`[["a"],["b"]]`, 1)
	for _, next := range append(recent, watch(t, n.views.WatchSQL, sql)) {
		_, err := next()
		wantError(t, err, firn.ErrProgram)
	}
	n.change("note-2", firn.Tombstone{})
	wantExact(`[["a"]]`, 1)

	n.change("note-1", firn.Delete{})
	wantExact(`[["c"]]`, 0)
	for _, next := range recent {
		wantNext(t, next, "[[1]]")
	}
}

func TestWatchContinuesWithTheVersionThatRepairs(t *testing.T) {
	t.Parallel()
	n := start(t)
	view := func(field int) string {
		return fmt.Sprintf("{view: notes, category: note, columns: {f%d: integer}}", field)
	}
	n.define(view(0))
	n.append("note-x", `Set {}`)
	const slow = "SELECT count(*) FROM (SELECT sum(value) FROM generate_series(1, 200000)) CROSS JOIN notes"
	next, stop := iter.Pull2(n.dial().WatchSQL(t.Context(), firn.SQLQuery{SQL: slow}))
	defer stop()
	want := func(rows, warnings int) {
		t.Helper()
		if got, err, _ := next(); rowsText(got.Rows) != fmt.Sprintf("[[%d]]", rows) || len(got.Warnings) != warnings {
			t.Fatalf("got %+v, %v; want %d rows and %d warnings", got, err, rows, warnings)
		}
	}
	want(1, 0)
	for i := range 2 { // the switch may come between the run that fails and the one as of the last answer
		n.append(fmt.Sprint("note-", i), fmt.Sprintf(`Set {"f%d": "many"}`, i))
		want(i+1, 1)
		var repair sync.WaitGroup
		repair.Go(func() {
			time.Sleep(300 * time.Millisecond) // until the watch is idle
			n.append("note-x", fmt.Sprintf(`Set {"f%d": "many"}`, i))
			time.Sleep(30 * time.Millisecond) // until it runs
			n.define(view(i + 1))
		})
		want(i+2, 0)
		repair.Wait()
	}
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

func TestEqualWatchesShareARun(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	const watches = 40
	answers := make(chan string, watches)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for range watches {
		go func() {
			for r, err := range n.views.WatchSQL(ctx, firn.SQLQuery{SQL: `SELECT random()`}) {
				answers <- fmt.Sprint(r.Rows, err)
				<-ctx.Done()
				return
			}
		}()
	}
	runs := map[string]bool{}
	for range watches {
		runs[<-answers] = true
	}
	if len(runs) > watches/2 {
		t.Errorf("%d watches have caused %d runs", watches, len(runs))
	}
}

func TestWatchersOfOneQueryAreIndependent(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	const sql = `SELECT count(*) FROM sales`
	ctx, leave := context.WithCancel(t.Context())
	first, stop := iter.Pull2(n.views.WatchSQL(ctx, firn.SQLQuery{SQL: sql}))
	_, err, _ := first()
	check(err)
	slow, fast := watch(t, n.views.WatchSQL, sql), watch(t, n.views.WatchSQL, sql)
	wantNext(t, slow, `[[3]]`)
	leave()
	stop()
	for i := 4; i <= 6; i++ {
		n.append(fmt.Sprint("sale-", i), `Sold {}`)
		wantNext(t, watch(t, n.views.WatchSQL, sql), fmt.Sprintf("[[%d]]", i)) // sees the append before it
		wantNext(t, fast, fmt.Sprintf("[[%d]]", i))
	}
	wantNext(t, slow, `[[6]]`)
}

// The door for TCP reuses the bytes of a request when its call has ended.
func TestWatchOutlivesTheArgumentsOfAnEqualOne(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	const sql = `SELECT CAST(:a AS text), count(*) FROM sales`
	for i, with := range []func([]byte) firn.SQLQuery{
		func(b []byte) firn.SQLQuery {
			return firn.SQLQuery{SQL: strings.Replace(sql, ":a", "?", 1), Args: []any{b}}
		},
		func(b []byte) firn.SQLQuery { return firn.SQLQuery{SQL: sql, Named: map[string]any{"a": b}} },
	} {
		reused := []byte("mine")
		first, stop := iter.Pull2(n.views.WatchSQL(t.Context(), with(reused)))
		if _, err, _ := first(); err != nil {
			t.Fatal(err)
		}
		second := watch(t, func(ctx context.Context, _ firn.SQLQuery) iter.Seq2[firn.SQLResult, error] {
			return n.views.WatchSQL(ctx, with([]byte("mine")))
		}, "")
		wantNext(t, second, fmt.Sprintf(`[["mine",%d]]`, 3+i))
		stop()
		copy(reused, "else")
		n.append(fmt.Sprint("sale-", 4+i), `Sold {}`)
		wantNext(t, second, fmt.Sprintf(`[["mine",%d]]`, 4+i))
	}
}

func TestWatchesKeepTheirOwnPermissions(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	const sql = `SELECT count(*) FROM events WHERE type = 'Sold'`
	as := func(name, prefix string) func() (string, error) {
		return watch(t, n.dialAs(name, prefix).WatchSQL, sql)
	}
	change := func(name, fields string) {
		must(n.store.Define(t.Context(), firn.UserDefinition, name, []byte(`{"role":"read",`+fields+`}`), firn.Any))
	}
	ann, bob, cy, dee := as("ann", "sale-"), as("bob", "sale-"), as("cy", "sale-"), as("dee", "sale-2")
	wantNext(t, ann, `[[4]]`)
	wantNext(t, bob, `[[4]]`)
	wantNext(t, cy, `[[4]]`)
	wantNext(t, dee, `[[1]]`)
	change("ann", `"streams":["sale-"],"suspended":true`)
	change("bob", `"streams":["sale-3"]`)
	n.append("sale-2", `Sold {}`)
	_, err := ann()
	wantError(t, err, firn.ErrUnauthenticated, "suspended")
	wantNext(t, bob, `[[1]]`)
	wantNext(t, cy, `[[5]]`)
	wantNext(t, dee, `[[2]]`)
}

func TestWatchesHaveALimit(t *testing.T) {
	t.Parallel()
	n := start(t)
	q := firn.SQLQuery{SQL: `SELECT length(?)`, Args: []any{make([]byte, 4<<20)}} // counts as 257
	const fit = 4096 / 257
	opened := make(chan error)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for range fit {
		go func() {
			for _, err := range n.views.WatchSQL(ctx, q) {
				opened <- err
				<-ctx.Done()
				return
			}
		}()
	}
	for range fit {
		check(<-opened)
	}
	try := func() (err error) {
		for _, err = range n.views.WatchSQL(t.Context(), q) {
			break
		}
		return err
	}
	wantError(t, try(), firn.ErrBusy, "at most 4096 watches")
	cancel()
	testenv.Await(t, "room for a watch", func() bool { return try() == nil })
}

func TestWatchesAndQueriesHaveTheirOwnSlots(t *testing.T) {
	views.LowerLimits(t, time.Hour, 1<<30)
	n := startSales(t)
	besideEndless := func(run func(context.Context, firn.SQLQuery), ask func()) {
		ctx, cancel := context.WithCancel(t.Context())
		var all sync.WaitGroup
		defer all.Wait()
		defer cancel()
		for i := range 2 * query.RunningMax {
			all.Go(func() { run(ctx, firn.SQLQuery{SQL: fmt.Sprint(endless, " -- ", i)}) })
		}
		time.Sleep(50 * time.Millisecond)
		ask()
	}
	besideEndless(func(ctx context.Context, q firn.SQLQuery) {
		for range n.views.WatchSQL(ctx, q) { //nolint:errcheck // it is only load, and ends when cancelled
		}
	}, func() { n.want(`SELECT 1`, `[[1]]`) })
	besideEndless(func(ctx context.Context, q firn.SQLQuery) {
		_, _ = n.views.SQL(ctx, q)
	}, func() { wantNext(t, watch(t, n.views.WatchSQL, `SELECT 1`), `[[1]]`) })
}

func TestQuickWatchesPassSlowOnes(t *testing.T) {
	views.LowerLimits(t, time.Hour, 1<<30)
	n := startSales(t)
	quick := watch(t, n.views.WatchSQL, `SELECT count(*) FROM sales`)
	wantNext(t, quick, `[[3]]`)
	var slow sync.WaitGroup
	t.Cleanup(slow.Wait)
	for i := range query.RunningMax {
		slow.Go(func() {
			for range n.views.WatchSQL(t.Context(), firn.SQLQuery{SQL: fmt.Sprint(endless, " -- ", i)}) { //nolint:errcheck // it is only load, and ends when cancelled
			}
		})
	}
	n.append("sale-4", `Sold {}`)
	wantNext(t, quick, `[[4]]`)
}

func TestWatchesOfAPausedView(t *testing.T) {
	t.Parallel()
	n, _ := startOnSmallDisk(t)
	const sql = `SELECT count(*) FROM bulky`
	with := func(c firn.Consistency) func() (string, error) {
		return watch(t, func(ctx context.Context, q firn.SQLQuery) iter.Seq2[firn.SQLResult, error] {
			q.Consistency = c
			return n.views.WatchSQL(ctx, q)
		}, sql)
	}
	linearizable, local := with(firn.Consistency{}), with(firn.Consistency{Local: true})
	wantNext(t, linearizable, `[[0]]`)
	wantNext(t, local, `[[0]]`)
	resumed := make(chan error, 1)
	go func() {
		_, err := local()
		resumed <- err
	}()
	n.free.Store(n.viewsBytes() + smallReserve + 20<<20)
	n.addBulk(1)
	n.awaitPause("bulky")
	_, err := linearizable()
	wantError(t, err, firn.ErrUnavailable, "paused")
	_, err = with(firn.Consistency{AtLeast: n.append("other-1", "T {}")})()
	wantError(t, err, firn.ErrUnavailable, "paused")
	n.free.Store(1 << 40)
	if err := <-resumed; err != nil {
		t.Errorf("the local watch has ended with %v", err)
	}
}
