package bench

import (
	"context"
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
	return fillStreams(ctx, store, int(o), o.stream, func(n int) []byte {
		return fmt.Appendf(nil, `{"number":%d,"customer":%d,"period":%d,"amount":%d}`, n, n%o.customers(), o.period(n), o.amount(n))
	})
}

// fillStreams appends so many streams of one event each.
func fillStreams(ctx context.Context, store firn.Store, streams int, name func(n int) string, data func(n int) []byte) error {
	var writes []firn.Write
	for n := range streams {
		writes = append(writes, firn.To(name(n), firn.None, firn.Draft{Type: eventType, Data: data(n)}))
		if len(writes) == ordersAtOnce || n == streams-1 {
			if _, err := store.Append(ctx, writes...); err != nil {
				return err
			}
			writes = nil
		}
	}
	return nil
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
func (b *viewBench) queries(ctx context.Context) error {
	o := orders(b.o.Rows)
	if err := o.fill(ctx, b.Store); err != nil {
		return err
	}
	return b.queryOrders(ctx, o, nil)
}

// queryOrders builds the tables that are missing, and then asks all of them in turns.
func (b *viewBench) queryOrders(ctx context.Context, o orders, tables []*table) error {
	if len(tables) < len(b.systems) {
		return b.withTable(ctx, b.systems[len(tables)], &orderRows, func(t *table) error {
			if err := t.system.settle(ctx, t.name); err != nil {
				return err
			}
			return b.queryOrders(ctx, o, append(tables, t))
		})
	}
	sums := o.sums()
	for _, w := range []struct {
		name string
		next func() question
	}{{"row", o.row}, {"page", o.page}, {"sum", func() question { return sums }}} {
		if err := b.inTurns(w.name, b.systems, func(i int, sum *measured) error {
			return b.timeCalls(ctx, sum, func(ctx context.Context) error { return tables[i].ask(ctx, w.next()) })
		}); err != nil {
			return err
		}
	}
	return nil
}
