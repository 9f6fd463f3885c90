//go:build integration

package servertest_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
)

// While reads wait for the bucket, their connection's other calls are answered, states of recent
// events are computed, views that serve stay up to date, groups deliver, and deadlines fire.
func TestColdReadsHoldUpNoOthers(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, testColdReadsHoldUpNoOthers)
}

func testColdReadsHoldUpNoOthers(t *testing.T) {
	a, ctx := startArchived(t, 1), t.Context()
	a.orders(100)
	_, err := a.db.Define(ctx, firn.ViewDefinition, "counts", []byte(countsView), firn.None)
	a.check(err)
	head := a.pushOut()
	askNode(t, a.Address(0), firn.SQLQuery{SQL: "SELECT n FROM counts"})
	a.archive(head)
	a.restart()
	waiting, resume := a.hang()

	var cold sync.WaitGroup
	defer cold.Wait()
	defer resume()
	for i := range 20 { // more than there are slots, and two for each state
		cold.Go(func() {
			q := firn.StateQuery{Stream: fmt.Sprint("order-", i%5), At: firn.RevisionPoint(firn.Revision(10 + i%2))}
			if state, err := a.db.State(ctx, q); err != nil || state.Revision != q.At.Revision() {
				t.Errorf("a cold state: %+v, %v", state, err)
			}
		})
	}
	cold.Go(func() {
		_, err := a.db.Append(ctx, firn.To("order-9", firn.Any, firn.Draft{Type: "Placed"}), firn.Unless(firn.Match{{Tags: []string{"n:7"}}}))
		if !errors.As(err, new(*firn.ConditionError)) {
			t.Errorf("a cold condition: %v", err)
		}
	})
	_, err = a.db.Define(ctx, firn.ViewDefinition, "orders", []byte(sumsView), firn.None)
	a.check(err)
	cold.Go(func() {
		result, err := a.Node(0).Views().SQL(ctx, firn.SQLQuery{SQL: "SELECT count(data) FROM events WHERE category = 'order'"})
		if err != nil || result.Rows[0][0] != int64(100) {
			t.Errorf("a cold query: %+v, %v", result, err)
		}
	})
	for _, g := range []firn.Group{{Name: "old", Category: "order"}, {Name: "recent", Category: "late", From: firn.EndPoint()}} {
		_, err := a.db.CreateGroup(ctx, g)
		a.check(err)
	}
	testenv.Await(t, "reads to reach the bucket", func() bool { return waiting.Load() > 0 && a.callsRunning() >= 21 })

	for n := int64(1); n <= 3; n++ {
		a.append(firn.To("count-1", firn.Any, firn.Draft{Type: "T", Data: []byte(`{}`)}))
		if state, err := a.db.State(ctx, firn.StateQuery{Stream: "count-1"}); err != nil || int64(state.Revision) != n-1 {
			t.Errorf("a recent state: %+v, %v", state, err)
		}
		if result, err := a.db.SQL(ctx, firn.SQLQuery{SQL: "SELECT n FROM counts"}); err != nil || result.Rows[0][0] != n {
			t.Errorf("a view that serves: %+v, %v", result, err)
		}
	}
	a.append(firn.ScheduleIn("late", 0, firn.To("late-1", firn.Any, firn.Draft{Type: "Late", Data: []byte(`{"Number":7}`)})))
	if got := a.consumeOrders("recent", 1); got != 7 {
		t.Errorf("a group got %d from a deadline", got)
	}
	if _, page := ask(t, "GET", "http://"+a.HTTP(0)+"/console/", "", ""); !strings.Contains(page, "count-1") || !strings.Contains(page, "Old layers move") {
		t.Errorf("the console's overview lacks the latest events or the archive:\n%s", page)
	}
	resume()
	if rows := askNode(t, a.Address(0), firn.SQLQuery{SQL: "SELECT sum(sum) FROM orders"}).Rows; rows[0][0] != int64(5050) {
		t.Errorf("the view that has waited: %v", rows)
	}
	if got := a.consumeOrders("old", 100); got != 5050 {
		t.Errorf("the group that has waited got the sum %d", got)
	}
}

// While the bucket hangs, queries that need it have a limit of their own, and end with their callers.
func TestColdQueriesHoldUpNoOthers(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, testColdQueriesHoldUpNoOthers)
}

func testColdQueriesHoldUpNoOthers(t *testing.T) {
	a := startArchived(t, 1)
	a.orders(100)
	a.archive(a.pushOut())
	a.restart()
	a.hang()

	const queries, coldMax = 12, 4 // more than there are slots
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	for range queries {
		go func() {
			_, err := a.Node(0).Views().SQL(ctx, firn.SQLQuery{SQL: "SELECT count(data) FROM events"})
			ended <- err
		}()
	}
	for range queries - coldMax {
		if err := <-ended; !errors.Is(err, firn.ErrBusy) || !strings.Contains(err.Error(), "read the archive") {
			t.Errorf("a cold query too many: %v", err)
		}
	}
	a.append(firn.To("recent-1", firn.None, firn.Draft{Type: "T"}))
	if rows := askNode(t, a.Address(0), firn.SQLQuery{SQL: "SELECT count(*) FROM events WHERE stream = 'recent-1'"}).Rows; rows[0][0] != int64(1) {
		t.Errorf("a query of recent events: %v", rows)
	}
	cancel()
	for range coldMax {
		if err := <-ended; !errors.Is(err, context.Canceled) {
			t.Errorf("a cold query whose caller has left: %v", err)
		}
	}
}

func (a *archived) callsRunning() (n int) {
	_, page := ask(a.t, "GET", "http://"+a.HTTP(0)+"/metrics", "", "")
	_, value, _ := strings.Cut(page, "\nfirn_calls_running ")
	_, _ = fmt.Sscan(value, &n) // 0 if it is missing
	return n
}

// Without the bucket a new view is not built, and a row is not folded again. Both say so, and
// continue by themselves.
func TestViewsWaitForTheArchive(t *testing.T) {
	t.Parallel()
	t.Run("the bucket fails", func(t *testing.T) {
		t.Parallel()
		servertest.Virtual(t, func(t *testing.T) {
			testViewsWaitForTheArchive(t, 2, func(a *archived) (repair func()) {
				a.away()
				return func() { a.bucket.SetFault(nil) }
			})
		})
	})
	t.Run("the bucket hangs", func(t *testing.T) { // the new view's read has not failed yet
		t.Parallel()
		servertest.Virtual(t, func(t *testing.T) {
			testViewsWaitForTheArchive(t, 1, func(a *archived) (repair func()) {
				_, resume := a.hang()
				return resume
			})
		})
	})
}

func testViewsWaitForTheArchive(t *testing.T, failing int, fault func(*archived) (repair func())) {
	a, ctx := startArchived(t, 1), t.Context()
	a.orders(100)
	define := func(name, source string) {
		_, err := a.db.Define(ctx, firn.ViewDefinition, name, []byte(source), firn.None)
		a.check(err)
	}
	define("orders", sumsView)
	define("counts", countsView)
	head := a.pushOut()
	askNode(t, a.Address(0), firn.SQLQuery{SQL: "SELECT * FROM orders, counts"})
	a.archive(head)
	a.restart()
	repair := fault(a)

	define("later", strings.Replace(sumsView, "orders", "later", 1))
	_, err := a.db.Change(ctx, "order-1", firn.Any, firn.Truncate{Before: 2}) // hides the numbers 1 and 6
	a.check(err)
	testenv.Await(t, "views to say that they wait", func() bool {
		views, err := a.db.Views(ctx, firn.Consistency{})
		a.check(err)
		return strings.Count(fmt.Sprint(views), "is waiting for the archive") >= failing
	})
	appendCounts(t, a.db, 3)
	if result, err := a.db.SQL(ctx, firn.SQLQuery{SQL: "SELECT sum(n) FROM counts"}); err != nil || result.Rows[0][0] != int64(3) {
		t.Errorf("a view that needs no bucket: %+v, %v", result, err)
	}
	brief, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
	defer cancel()
	if result, err := a.Node(0).Views().SQL(brief, firn.SQLQuery{SQL: "SELECT sum(sum) FROM orders"}); err == nil {
		t.Errorf("a view answers %v while a row cannot be folded", result.Rows)
	}

	repair()
	for _, view := range []string{"orders", "later"} {
		if rows := askNode(t, a.Address(0), firn.SQLQuery{SQL: "SELECT sum(sum) FROM " + view}).Rows; rows[0][0] != int64(5050-7) {
			t.Errorf("the view %s: %v", view, rows)
		}
	}
}

// startWideRow returns a store whose view orders has one row of archived events.
func startWideRow(t *testing.T, events int, rule string) *archived {
	a := startArchived(t, 1)
	a.orders(events)
	source := fmt.Appendf(nil, `{view: orders, category: order, key: '$event.stream[:5]', on: {'*': '%s'}, columns: {sum: real}}`, rule)
	_, err := a.db.Define(t.Context(), firn.ViewDefinition, "orders", source, firn.None)
	a.check(err)
	head := a.pushOut()
	askNode(t, a.Address(0), firn.SQLQuery{SQL: "SELECT * FROM orders"})
	a.archive(head)
	a.restart()
	return a
}

func TestAViewSubtractsWithoutTheArchive(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		a := startWideRow(t, 200, ".sum += $event.data.Number")
		change := func(stream string, life firn.Life) {
			_, err := a.db.Change(t.Context(), stream, firn.Any, life)
			a.check(err)
		}
		want := func(sum, versions int) {
			rows := askNode(t, a.Address(0), firn.SQLQuery{SQL: "SELECT max(sum), count(*) FROM orders_history"}).Rows
			if fmt.Sprint(rows[0]...) != fmt.Sprint(sum, versions) {
				t.Errorf("got %v, want %d in %d versions", rows, sum, versions)
			}
		}
		a.away()
		change("order-1", firn.Limits{MaxCount: 38}) // hides the numbers 1 and 6
		want(20100-7, 198)

		change("order-1", firn.Limits{}) // these must be read again
		change("order-2", firn.Truncate{Before: 1})
		testenv.Await(t, "the view to say that it waits", func() bool {
			views, err := a.db.Views(t.Context(), firn.Consistency{})
			a.check(err)
			return strings.Contains(views[0].Trouble, "is waiting for the archive")
		})
		a.bucket.SetFault(nil)
		want(20100-2, 199)
	})
}

func TestAViewSaysThatItFoldsAWideRowAgain(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		a := startWideRow(t, 1000, ".sum = ([.sum, 1] | max)") // it has only one version
		await := func(refolding bool) {
			testenv.Await(t, fmt.Sprint("refolding to be ", refolding), func() bool {
				views, err := a.db.Views(t.Context(), firn.Consistency{})
				a.check(err)
				status, err := a.db.Status(t.Context(), a.Address(0))
				a.check(err)
				return views[0].Refolding == refolding && strings.Contains(fmt.Sprint(status), "folding rows again") == refolding
			})
		}
		_, resume := a.hang()
		_, err := a.db.Change(t.Context(), "order-1", firn.Any, firn.Delete{})
		a.check(err)
		await(true)
		resume()
		askNode(t, a.Address(0), firn.SQLQuery{SQL: "SELECT * FROM orders"})
		await(false)
	})
}

// consumeOrders acknowledges deliveries until it has had so many. Each must be a first attempt.
func (a *archived) consumeOrders(group string, events int) (sum int) {
	consumer, err := a.db.Consume(a.t.Context(), group, 0)
	if err != nil {
		a.t.Error(err)
		return 0
	}
	defer consumer.Close()
	for d, err := range consumer.Deliveries(a.t.Context()) {
		if err == nil {
			err = consumer.Settle(a.t.Context(), firn.Settlement{Token: d.Token, Outcome: firn.Ack})
		}
		if err != nil || d.Attempt != 1 {
			a.t.Errorf("the group %s: attempt %d of position %d, %v", group, d.Attempt, d.Event.Position, err)
			break
		}
		if sum, events = sum+givenOfEvent(d.Event).number, events-1; events == 0 {
			break
		}
	}
	return sum
}

// One attempt would park an event, so each sum shows that waiting has cost none.
func TestGroupsWaitForTheArchive(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, testGroupsWaitForTheArchive)
}

func testGroupsWaitForTheArchive(t *testing.T) {
	a, ctx := startArchived(t, 1), t.Context()
	a.orders(40)
	create := func(g firn.Group) {
		g.MaxAttempts, g.Lease = 1, 10*time.Minute
		_, err := a.db.CreateGroup(ctx, g)
		a.check(err)
	}
	a.archive(a.pushOut())
	a.away()
	a.restart()
	create(firn.Group{Name: "old", Category: "order"})
	create(firn.Group{Name: "recent", Category: "order", From: firn.EndPoint()})
	sum := make(chan int, 1)
	go func() { sum <- a.consumeOrders("old", 41) }()
	testenv.Await(t, "the group to meet the outage", func() bool { return a.figure(0, "archive_failures") >= 2 })

	a.append(firn.To("order-1", firn.Any, firn.Draft{Type: "Paid", Data: []byte(`{"Number":1000}`)}))
	if got := a.consumeOrders("recent", 1); got != 1000 {
		t.Errorf("a group that needs no bucket got %d", got)
	}
	if info, err := a.db.GroupInfo(ctx, "old"); err != nil || info.Lag == 0 || info.Parked+info.Retrying+info.Hidden > 0 {
		t.Errorf("the group that waits: %+v, %v", info, err)
	}
	reported := func() bool {
		status, err := a.db.Status(ctx, a.Address(0))
		a.check(err)
		return slices.ContainsFunc(status.Tasks, func(s wire.TaskStatus) bool {
			return s.Failures > 0 && strings.Contains(s.LastError, "group old: waiting for the archive")
		})
	}
	testenv.Await(t, "the status to name the group", reported)
	a.bucket.SetFault(nil)
	testenv.Await(t, "the status to show the recovery", func() bool { return !reported() })
	if got := <-sum; got != 820+1000 {
		t.Errorf("the group that has waited got the sum %d", got)
	}
}

// A page that a truncation overtakes is read again, since nothing of it has been sent.
func TestPageIsReadAgainIfOvertaken(t *testing.T) {
	t.Parallel()
	a := startArchived(t, 1)
	tagged := firn.Draft{Type: "Placed", Tags: []string{"room:1"}}
	a.append(firn.To("old-1", firn.None, tagged, tagged))
	a.archive(a.pushOut())
	a.restart()
	waiting, resume := a.hang()
	recent := slices.Repeat([]firn.Draft{tagged}, 300) // more than a read takes at once
	a.append(firn.To("recent-1", firn.None, recent...))

	var page jsonapi.EventPage
	answered := make(chan error)
	go func() {
		door := httpDoor{client: http.DefaultClient, url: "http://" + a.HTTP(0)}
		answered <- door.do(t.Context(), "GET /v1/events?tag=room:1&backwards", nil, &page)
	}()
	testenv.Await(t, "the read to reach the bucket", func() bool { return waiting.Load() > 0 })
	_, err := a.db.Change(t.Context(), "old-1", firn.Any, firn.Truncate{Before: 1})
	resume()
	a.check(cmp.Or(<-answered, err))
	if len(page.Events) != len(recent)+1 {
		t.Errorf("%d events, want the recent ones and one that is old", len(page.Events))
	}
}
