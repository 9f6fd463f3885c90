//go:build integration

package views_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

// startOrders returns a node with sound orders of ann, and others on which computations fail.
func startOrders(t *testing.T) *node {
	n := start(t)
	n.append("order-1", `O {"id":1,"org":"ann","n":7,"q":2,"amount":10.10,"price":"10","day":"2001-01-31","due":"2001-02-01T00:00:00Z"}`)
	n.append("order-2", `O {"id":2,"org":"bob","n":2,"q":0,"amount":0.20,"price":"n/a","day":"soon","due":"2001-02-01T00:00:00Z"}`)
	n.append("order-3", `O {"id":3,"org":"ann","n":9,"q":3,"amount":1.50,"price":"9","day":"2999-01-01","due":"2001-02-01T00:00:00Z"}`)
	n.append("order-4", `O {"id":4,"n":1}`)
	n.append("org-1", `O {"name":"ann","share":1}`)
	n.append("org-2", `O {"name":"bob","share":0}`)
	n.define(`{view: orders, category: order, indexes: [amount, due, day],
	  columns: {id: integer, org: text, n: integer, q: integer, amount: decimal, price: text, day: text, due: time}}`)
	n.define(`{view: org_orders, category: order, columns: {id: integer, org: text, day: text}, indexes: [[org, day], [id, day]]}`)
	n.define(`{view: orgs, category: org, columns: {name: text, share: integer}}`)
	return n
}

func (n *node) wantInPlan(sql, part string, args ...any) {
	n.t.Helper()
	n.wantAnswer(firn.SQLQuery{SQL: "EXPLAIN QUERY PLAN " + sql, Args: args}, map[string]string{"plan": part})
}

func TestLaterTermsProtectComputations(t *testing.T) {
	t.Parallel()
	n := startOrders(t)
	for rows, count := range map[string]int{
		"events WHERE time > data->>'day' AND data->>'org' = 'ann'":                                 1,
		"events WHERE data->>'day' < time AND pg_input_is_valid(data->>'day', 'timestamp')":         1,
		"events WHERE position < CAST(data->>'price' AS integer) AND data->>'org' = 'ann'":          2,
		"events WHERE data->>'amount' / (data->>'q') > 1 AND data->>'q' > 0":                        1,
		"orders WHERE n / (id - 2) > 1 AND id-2 <> 0":                                               1,
		"orders WHERE amount > n / q AND q <> 0":                                                    1,
		"orders WHERE amount BETWEEN 0 AND n / q AND q <> 0":                                        1,
		"orders WHERE (amount = 1.5 OR n / q > 2) AND q <> 0":                                       2,
		"orders WHERE (amount = 1.5 OR q + 0 > 0 AND n / q > 2) AND id > 0":                         2,
		"orders WHERE day < due AND org = 'ann'":                                                    1,
		"orders WHERE day < now() AND org = 'ann'":                                                  1,
		"orders WHERE day > date(now()) AND org = 'ann'":                                            1,
		"orders CROSS JOIN orgs ON name = org WHERE amount > n / share AND share <> 0":              1,
		"orgs CROSS JOIN orders ON name = org WHERE share < n / q AND q <> 0":                       2,
		"orgs LEFT JOIN orders ON name = org AND share < CAST(price AS integer) AND price <> 'n/a'": 3,
	} {
		n.want("SELECT count(*) FROM "+rows, fmt.Sprintf("[[%d]]", count))
	}
	n.refuses("SELECT id FROM orders WHERE n / (id - 2) > 1 AND id - 1 <> 0", firn.ErrInvalid, "division by zero")
	n.wantInPlan("SELECT id FROM orders WHERE amount BETWEEN 0 AND n / q AND q <> 0", "amount>?")
	n.wantInPlan("SELECT id FROM orders WHERE day < now() AND org = 'ann'", "day<?")
	n.wantInPlan("SELECT id FROM orgs CROSS JOIN orders WHERE amount = 3 / share AND share <> 0", "amount=?")
}

func TestAndAndOrSkipTheirSecondOperand(t *testing.T) {
	t.Parallel()
	n := startOrders(t)
	for value, rows := range map[string]string{
		"q > 0 AND amount / q > 1":                                           "[[1],[0],[0],[null]]",
		"q = 0 OR amount / q > 1":                                            "[[1],[1],[0],[null]]",
		"q > 0 AND n * 2 > 2":                                                "[[1],[0],[1],[0]]",
		"q = 0 OR n * 2 = 2":                                                 "[[0],[1],[0],[1]]",
		"NOT (id > 0 AND q > 0 AND amount / q > 1 AND n > 0)":                "[[0],[1],[1],[null]]",
		"coalesce(q > 0 AND amount / q > 1, 5)":                              "[[1],[0],[0],[5]]",
		"sum(q > 0 AND amount / q > 1) OVER (ORDER BY id)":                   "[[1],[1],[1],[1]]",
		"pg_input_is_valid(price, 'decimal') AND CAST(price AS decimal) > 9": "[[1],[0],[0],[null]]",
		"iif((SELECT q) > 0 AND amount / q > 1, 1, 0)":                       "[[1],[0],[0],[0]]",
		"iif(coalesce(q > 0 AND n + 1 > 1, 0) AND amount / q > 1, 1, 0)":     "[[1],[0],[0],[0]]",
		"(SELECT q) > 0 AND amount / q > 1":                                  "[[1],[0],[0],[null]]",
	} {
		n.want("SELECT "+value+" FROM orders ORDER BY id", rows)
	}
	n.want("SELECT id FROM orders ORDER BY q > 0 AND amount / q > 1, id", "[[4],[2],[3],[1]]")
	n.want("SELECT id FROM orders WHERE coalesce(q > 0 AND amount / q > 1, 0)", "[[1]]")
	n.want("SELECT sum(q > 0 AND amount / q > 1), min(q) > 0 AND 1 / min(q) > 1 FROM orders", "[[1,0]]")
	n.want("SELECT q > 0 AND n / q > 1, count(*) FROM orders GROUP BY q > 0 AND n / q > 1", "[[null,1],[0,1],[1,2]]")
	n.want("SELECT ?1 <> 0 AND 10 / ?1 > 1", "[[0]]", 0)
}

func TestFilterProtectsTheArgumentOfAWindow(t *testing.T) {
	t.Parallel()
	n := startOrders(t)
	for call, rows := range map[string]string{
		"sum(n / q) FILTER (WHERE q > 0)":                                                "[[3],[3],[6],[6]]",
		"count(n / q) FILTER (WHERE q > 0)":                                              "[[1],[1],[2],[2]]",
		"sum(CAST(price AS decimal)) FILTER (WHERE pg_input_is_valid(price, 'decimal'))": "[[10],[10],[19],[19]]",
		"min(CAST(price AS decimal)) FILTER (WHERE (org = 'ann'))":                       "[[10],[10],[9],[9]]",
		"sum(price) FILTER (WHERE org = 'ann')":                                          "[[10],[10],[19],[19]]",
	} {
		n.want("SELECT "+call+" OVER (ORDER BY id) FROM orders ORDER BY id", rows)
	}
	n.want("SELECT sum(? / q) FILTER (WHERE q > ?) OVER () FROM orders LIMIT ?", "[[5]]", 6, 0, 1)
	n.want("SELECT sum(count(*) * 2) FILTER (WHERE count(*) > 1) OVER () FROM orders GROUP BY org LIMIT 1", "[[4]]")
	n.want("SELECT count(*) AS c FROM orders GROUP BY org ORDER BY sum(c * 2) FILTER (WHERE c > 1) OVER (), c", "[[1],[1],[2]]")
}

func TestRangeOfDaysFollowsOtherTerms(t *testing.T) {
	t.Parallel()
	n := startOrders(t)
	for rows, args := range map[string][]any{
		"org_orders WHERE $ AND org = 'ann'":                         nil,
		"org_orders WHERE $ AND id = 3":                              nil,
		"org_orders WHERE $ AND org = ? AND id > ?":                  {"ann", 0},
		"org_orders WHERE $ AND org IN (?, 'cy')":                    {"ann"},
		"orgs CROSS JOIN org_orders ON org = name WHERE share AND $": nil,
		"orgs CROSS JOIN org_orders ON $ AND name = org WHERE share": nil,
	} {
		for _, days := range []string{"day >= date(now())", "day > now()"} {
			sql := "SELECT id FROM " + strings.ReplaceAll(rows, "$", days)
			n.want(sql, "[[3]]", args...)
			n.wantInPlan(sql, "=? AND day>?", args...)
		}
	}
	for _, rows := range []string{"org_orders WHERE $ AND org = 'bob'", "org_orders WHERE $ AND org IN ('ann', 'bob')", "orgs JOIN org_orders ON org = name WHERE $"} {
		n.refuses("SELECT id FROM "+strings.ReplaceAll(rows, "$", "day < now()"), firn.ErrInvalid, "soon")
	}
}
