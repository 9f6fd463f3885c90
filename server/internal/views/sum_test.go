//go:build integration

package views_test

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/firndb/firn"
)

func TestSumWithoutDecimalsIsSQLites(t *testing.T) {
	t.Parallel()
	n := start(t)
	for _, values := range []string{
		`(NULL)`, `(1), (NULL), (2)`, `(1), (2.5), (3), (4), (5)`, `(sqrt(2)), (sqrt(3)), (pi())`,
		`('3'), ('4.5')`, `(9223372036854775807), (-5), (2)`,
	} {
		for _, call := range []string{`sum(x)`, `sum(DISTINCT x)`, `sum(x) FILTER (WHERE 0)`, `sum(x) OVER (ROWS UNBOUNDED PRECEDING)`} {
			sql := fmt.Sprintf(`WITH v(x) AS (VALUES %s) SELECT quote(%s) FROM v`, values, call)
			n.want(sql, rowsText(plainSQLite(t, sql)))
		}
	}
	n.want(`SELECT sum(value) OVER (ROWS 1 PRECEDING) FROM json_each('[1, 2.5, null, null, 4]')`, `[[1],[3.5],[2.5],[null],[4]]`)
	n.refuses(`SELECT sum(column1) FROM (VALUES (9223372036854775807), (1))`, firn.ErrInvalid, "the sum 9223372036854775808 is out of range for an integer")
}

func TestSumsOfDecimalsAreExact(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(`{view: amounts, category: amount, key: $event.position, initial: {}, on: {"*": $event.data}, columns: {cents: decimal, fine: decimal(8), huge: decimal}}`)
	random := rand.New(rand.NewPCG(1, 2))
	columns := []struct {
		name   string
		places int
		below  int64
		values []*big.Rat
	}{{"cents", 2, 1e7, nil}, {"fine", 8, 1e13, nil}, {"huge", 2, 1e15, nil}}
	var events []string
	for range 200 {
		var texts []any
		for i, c := range columns {
			value, _ := new(big.Rat).SetString(fmt.Sprintf("%de-%d", random.Int64N(c.below)-c.below/10, c.places))
			columns[i].values, texts = append(c.values, value), append(texts, value.FloatString(c.places))
		}
		events = append(events, fmt.Sprintf(`Booked {"cents":%s,"fine":%s,"huge":"%s"}`, texts...))
	}
	n.append("amount-1", events...)
	for _, c := range columns {
		sum := func(from, to int) string {
			total := new(big.Rat)
			for _, value := range c.values[max(0, from):to] {
				total.Add(total, value)
			}
			return total.FloatString(c.places)
		}
		n.want(fmt.Sprintf(`SELECT sum(%s) FROM amounts`, c.name), "[["+sum(0, 200)+"]]")
		sql := fmt.Sprintf(`SELECT %s, sum(%[1]s) OVER (ORDER BY _position), sum(%[1]s) OVER (ORDER BY _position ROWS 29 PRECEDING) FROM amounts ORDER BY _position`, c.name)
		for i, row := range n.ask(firn.SQLQuery{SQL: sql}).Rows {
			if got, want := fmt.Sprint(row), fmt.Sprint([]string{sum(i, i+1), sum(0, i+1), sum(i-29, i+1)}); got != want {
				t.Fatalf("row %d of %s is %s, want %s", i, c.name, got, want)
			}
		}
	}
}

func TestDecimalsInExpressions(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	n.want(`SELECT sum(total), sum(total) = 129.3, sum(total * 3), avg(total), count(*) FROM sales`, `[[129.30,1,387.90,43.10,3]]`)
	n.want(`SELECT buyer, sum(total) AS s FROM sales GROUP BY 1 HAVING s > ? ORDER BY s`, `[["bob",9.20],["ann",120.10]]`, 9.1)
	n.want(`SELECT sum(s) FROM (SELECT sum(total) AS s FROM (SELECT * FROM sales) GROUP BY buyer)`, `[[129.30]]`)
	n.want(`SELECT round(total - 100, 2) FROM sales WHERE _key = 'sale-1'`, `[[0.10]]`)
}
