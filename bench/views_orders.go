package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
)

const (
	ordersAtOnce     = 500 // in one append
	ordersOfCustomer = 100 // spread over the whole table
	ordersOnPage     = 50
	orderPeriods     = 12
)

// orderRows has a row for each order, which is a stream of one event.
var orderRows = model{
	category: "order",
	view: `fold: merge
columns: {number: integer, customer: integer, period: integer, amount: integer}
indexes: [[customer, number], [period, amount]]`,
	setup: `CREATE TABLE {t} (_key text PRIMARY KEY, number integer, customer integer, period integer, amount integer);
		CREATE INDEX ON {t} (customer, number); CREATE INDEX ON {t} (period, amount)`,
	// Filling this table is not measured, so it takes one statement for a whole append.
	handler: func(table string) projection.Handler {
		var rows []string
		return func(ctx context.Context, tx *projection.Tx, e firn.Event, _ projection.Info) error {
			if e.Index == 0 {
				rows = nil
			}
			rows = append(rows, fmt.Sprintf(`{"_key":%q,%s`, e.Stream, e.Data[1:]))
			if !e.AppendEnd() {
				return nil
			}
			all := "[" + strings.Join(rows, ",") + "]"
			_, err := tx.ExecContext(ctx, "INSERT INTO "+table+" SELECT * FROM json_populate_recordset(NULL::"+table+", $1)", all)
			return err
		}
	},
}

// orders is a number of orders. All about an order follows from its number.
type orders int

func (o orders) customers() int    { return max(1, int(o)/ordersOfCustomer) }
func (o orders) period(n int) int  { return n * orderPeriods / int(o) }
func (orders) amount(n int) int    { return n * 7919 % 10_000 }
func (orders) stream(n int) string { return fmt.Sprint("order-", n) }

func (o orders) fill(ctx context.Context, store firn.Store) error {
	return AppendEach(ctx, store, int(o), ordersAtOnce, func(n int) firn.Write {
		data := fmt.Appendf(nil, `{"number":%d,"customer":%d,"period":%d,"amount":%d}`, n, n%o.customers(), o.period(n), o.amount(n))
		return firn.To(o.stream(n), firn.None, firn.Draft{Type: EventType, Data: data})
	})
}

// row asks for a random order.
func (o orders) row() question {
	n := rand.IntN(int(o))
	return question{sql: "SELECT number, amount FROM {t} WHERE _key = $1", args: []any{o.stream(n)}, want: [][]any{{n, o.amount(n)}}}
}

// page asks for the first orders of a random customer. The amounts are not in that index.
func (o orders) page() question {
	customer := rand.IntN(o.customers())
	q := question{sql: fmt.Sprint("SELECT _key, amount FROM {t} WHERE customer = $1 ORDER BY number LIMIT ", ordersOnPage), args: []any{customer}}
	for n := customer; n < int(o) && len(q.want) < ordersOnPage; n += o.customers() {
		q.want = append(q.want, []any{o.stream(n), o.amount(n)})
	}
	return q
}

// sums asks for the amount of each period.
func (o orders) sums() question {
	q := question{sql: "SELECT period, sum(amount) FROM {t} GROUP BY period ORDER BY period"}
	sum := 0
	for n := range int(o) {
		if sum += o.amount(n); o.period(n+1) != o.period(n) {
			q.want, sum = append(q.want, []any{o.period(n), sum}), 0
		}
	}
	return q
}

// queries measures queries of a large table that does not change.
func (b *viewBench) queries(ctx context.Context) (failure error) {
	o := orders(b.o.Rows)
	if err := o.fill(ctx, b.store); err != nil {
		return err
	}
	var tables []*table
	for _, s := range b.systems {
		t, err := b.build(ctx, s, &orderRows)
		if err != nil {
			return err
		}
		defer func() { failure = errors.Join(failure, t.drop()) }()
		if err := s.settle(ctx, t.name); err != nil {
			return err
		}
		tables = append(tables, t)
	}
	for _, w := range []struct {
		name string
		next func() question
	}{{"row", o.row}, {"page", o.page}, {"sum", o.sums().again}} {
		var systems []Contender
		for _, t := range tables {
			systems = append(systems, asking(t.system.name(), t, w.next))
		}
		if err := b.compareSystems(ctx, w.name, systems...); err != nil {
			return err
		}
	}
	return nil
}
