package aged

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

const (
	buildPoll   = 50 * time.Millisecond
	deleteCalls = 20
	checkedRows = 200
)

// view counts and sums the events of a category.
type view struct {
	name, category string
	source         string // the rest of the definition
	key            func(*eventLog, stream) string
}

const (
	sumRule   = `.events += 1 | .total += $event.data.amount`
	sumSource = "on: {'*': '" + sumRule + "'}\ncolumns: {events: integer, total: decimal}\n"
)

func regionKey(_ *eventLog, s stream) string { return regionName(s.region()) }

var (
	byRegion   = view{"regions", "invoice", "key: $event.data.region\n" + sumSource, regionKey}
	visits     = view{"visits", "session", "key: $event.data.region\n" + sumSource, regionKey}
	byCustomer = view{
		"customers", "invoice", "key: $event.data.customer\n" + sumSource,
		func(l *eventLog, s stream) string { return uuid(saltCustomer, l.customerOf(s)) },
	}
	orders = view{
		"orders", "order",
		"on: {'*': '" + sumRule + " | .customer = $event.data.customer'}\ncolumns: {events: integer, total: decimal, customer: text}\nindexes: [customer]\n",
		func(_ *eventLog, s stream) string { return s.name() },
	}
)

var totalWorkloads = []workload{
	{name: "build-regions", unit: "event", calls: once, before: byRegion.expect, call: byRegion.build, after: byRegion.check},
	{name: "delete-regions", unit: "call", calls: deletes, call: byRegion.deleteStream, after: byRegion.checkAndDrop},
	{name: "build-customers", unit: "event", calls: once, before: byCustomer.expect, call: byCustomer.build, after: byCustomer.check},
	{name: "delete-customers", unit: "call", calls: deletes, call: byCustomer.deleteStream, after: byCustomer.checkAndDrop},
	{name: "build-visits", unit: "event", calls: once, before: showAllSessions, call: visits.build, after: visits.check},
	{name: "max-age-visits", unit: "event", calls: once, call: expireVisits, after: visits.check},
}

var buildWorkloads = []workload{
	{name: "build-orders", unit: "event", calls: once, before: orders.expect, call: orders.build, after: orders.check},
}

// deletes leaves most invoices even in a tiny store.
func deletes(n *node) int { return min(deleteCalls, len(n.last)/100) }

// sums is a row of a view, or the sum of several.
type sums struct{ events, total int }

func (s sums) plus(sign int, events []int) sums {
	for _, event := range events {
		s.events += sign
		s.total += sign * amountOf(event)
	}
	return s
}

// viewRows is what the node's current view must contain.
type viewRows struct {
	byKey  map[string]sums
	events int
}

// fold computes the view's rows from the events before end.
func (v view) fold(m *model, end int) viewRows {
	rows := viewRows{byKey: map[string]sums{}}
	for s := range stream(len(m.last)) {
		if s.category() != v.category {
			continue
		}
		events := m.ofStream(s)
		count, _ := slices.BinarySearch(events, end)
		if key := v.key(m.eventLog, s); count > 0 {
			rows.byKey[key] = rows.byKey[key].plus(1, events[:count])
			rows.events += count
		}
	}
	return rows
}

func (v view) expect(_ context.Context, n *node) error {
	n.rows = v.fold(&n.model, len(n.events))
	return nil
}

func (v view) build(ctx context.Context, n *node, _ *rand.Rand) (int, error) {
	source := fmt.Sprintf("view: %s\ncategory: %s\ninitial: {events: 0, total: 0}\n%s", v.name, v.category, v.source)
	_, err := bench.BuildView(ctx, n.db, v.name, source, buildPoll)
	return n.rows.events, err
}

// deleteStream lasts until a query shows the deletion.
func (v view) deleteStream(ctx context.Context, n *node, random *rand.Rand) (int, error) {
	s := n.pickStream(random, v.category)
	key := v.key(n.eventLog, s)
	n.rows.byKey[key] = n.rows.byKey[key].plus(-1, n.ofStream(s))
	n.deleted[s] = true
	if _, err := n.db.Change(ctx, s.name(), firn.Exists, firn.Delete{}); err != nil {
		return 0, err
	}
	return 1, v.checkRow(ctx, n, key, firn.Point{}, n.rows.byKey[key])
}

func showAllSessions(ctx context.Context, n *node) error {
	if err := n.limitSessions(ctx, 0); err != nil {
		return err
	}
	return visits.expect(ctx, n)
}

// expireVisits has the same units as the build, so that the two can be compared.
func expireVisits(ctx context.Context, n *node, _ *rand.Rand) (int, error) {
	if err := n.limitSessions(ctx, maxAge); err != nil {
		return 0, err
	}
	key := regionName(0)
	return n.rows.events, visits.checkRow(ctx, n, key, firn.Point{}, visits.fold(&n.model, len(n.events)).byKey[key])
}

// check compares the sums of all rows, and a sample of single rows, in the present and in the past.
func (v view) check(ctx context.Context, n *node) error {
	past := len(n.events) / 6 * 5
	for end, at := range map[int]firn.Point{len(n.events): {}, past: firn.PositionPoint(positionOf(past - 1))} {
		rows := v.fold(&n.model, end)
		checked, total := 0, 0
		for key, want := range rows.byKey {
			total += want.total
			if checked++; checked > checkedRows {
				continue
			}
			if err := v.checkRow(ctx, n, key, at, want); err != nil {
				return err
			}
		}
		q := firn.SQLQuery{SQL: "SELECT count(*), sum(events), sum(total) FROM " + v.name, At: at}
		if err := n.checkQuery(ctx, q, [][]any{{len(rows.byKey), rows.events, euros(total)}}); err != nil {
			return err
		}
	}
	return nil
}

func (v view) checkAndDrop(ctx context.Context, n *node) error {
	if err := v.check(ctx, n); err != nil {
		return err
	}
	return bench.DropView(ctx, n.db, v.name)
}

func (v view) checkRow(ctx context.Context, n *node, key string, at firn.Point, want sums) error {
	var rows [][]any
	if want.events > 0 {
		rows = [][]any{{want.events, euros(want.total)}}
	}
	return n.checkQuery(ctx, firn.SQLQuery{SQL: "SELECT events, total FROM " + v.name + " WHERE _key = ?", Args: []any{key}, At: at}, rows)
}

// checkQuery repeats a query that has run out of time, because a view may need longer to catch up.
func (n *node) checkQuery(ctx context.Context, q firn.SQLQuery, want [][]any) error {
	for began := time.Now(); ; time.Sleep(buildPoll) {
		got, err := n.db.SQL(ctx, q)
		isLate := errors.Is(err, firn.ErrTimeout) || errors.Is(err, firn.ErrUnavailable)
		if isLate && ctx.Err() == nil && time.Since(began) < idleWaitMax {
			continue
		}
		if err == nil && fmt.Sprint(got.Rows) != fmt.Sprint(want) {
			return wrongAnswer("%v for %q %v (at %q); want %v", got.Rows, q.SQL, q.Args, q.At, want)
		}
		return err
	}
}
