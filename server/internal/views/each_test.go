//go:build integration

package views_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
)

const balancesView = `
view: balances
category: transfer
each: '$event.data | {account: .from, amount: -.amount}, {account: .to, amount}'
key: $item.account
initial: {balance: 0}
on: {Transferred: .balance += $item.amount}
columns: {balance: decimal}`

func TestTransferChangesBothRows(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(balancesView)
	first := n.append("transfer-1", `Transferred {"from": "ann", "to": "bob", "amount": 19.99}`, `Noted {}`)
	n.append("transfer-2", `Transferred {"from": "bob", "to": "cy", "amount": 5.10}`)
	n.append("transfer-3", `Transferred {"from": "cy", "to": "cy", "amount": 1}`)
	const all = "SELECT _key, balance FROM balances ORDER BY 1"
	n.want(all, `[["ann",-19.99],["bob",14.89],["cy",5.10]]`)
	n.wantAt(first, all, `[["ann",-19.99],["bob",19.99]]`)
	n.want("SELECT count(*) FROM balances_history WHERE _key = 'cy'", `[[1]]`) // no version between two items
	n.change("transfer-1", firn.Delete{})
	n.want(all, `[["bob",-5.10],["cy",5.10]]`)
}

func TestItemsAreMergedWithoutRules(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(`{view: lines, category: order, each: '$event.data.lines[]?', key: '"\($event.stream)/\($item.sku)"', columns: {sku: text, price: decimal}}`)
	n.append("order-1", `Placed {"lines": [{"sku": "mug", "price": 12.5}, {"sku": "tea", "price": 7.8}]}`, `Paid {}`)
	n.want("SELECT _key, sku, price FROM lines ORDER BY 1", `[["order-1/mug","mug",12.50],["order-1/tea","tea",7.80]]`)
}

func TestFailuresOfItems(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ each, key, data, reason string }{
		{"$event.data.lines[]", "$item", `{}`, "each: the jq expression `$event.data.lines[]`: cannot iterate over: null"},
		{"$event.data.lines", "$item.sku", `{"lines": [{"sku": "a"}]}`, "add [] after it"},
		{"$event.data.lines[]", "$item.sku", `{"lines": [{"sku": "a"}, 7]}`, "item 2 of 2: the key"},
		{"range($event.data.n)", "$item", `{"n": 1001}`, "more than 1000 values"},
		{"repeat($event.data)", "$item", `{}`, "more than 1000 values"},
		{"$event.data | {n: (.a + .b)}", "$item.n", `{"a": "10", "b": "25"}`, "joins text"},
		{"1", "$event.data[]", `["a", "b"]`, "move that expression to each"},
	} {
		t.Run(c.reason, func(t *testing.T) {
			t.Parallel()
			n := start(t)
			n.define(fmt.Sprintf(`{view: v, category: a, each: '%s', key: '%s', on: {Set: .n += 1}, columns: {n: integer}}`, c.each, c.key))
			n.append("a-1", "Set "+c.data)
			n.wantRest("SELECT * FROM v", `[]`)
			if all := must(n.views.ViewFailures(t.Context(), firn.ViewFailureQuery{View: "v"})); len(all) != 1 || !strings.Contains(all[0].Reason, c.reason) {
				t.Errorf("the failures are %+v", all)
			}
		})
	}
}

func TestEventWithTheMostItems(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(`{view: v, category: a, each: 'range($event.data.rows) | {sku: "s\(.)", n: $event.data.n}', key: $item.sku, columns: {n: integer}}`)
	first := n.append("a-1", `Set {"rows": 1000, "n": 1}`)
	n.append("a-2", `Set {"rows": 1000, "n": 2}`)
	n.append("a-3", `Set {"rows": 1000, "n": 3}`)
	n.change("a-2", firn.Delete{})
	n.want("SELECT count(*), sum(n) FROM v_history", `[[2000,4000]]`)
	n.wantAt(first+1, "SELECT count(*), sum(n) FROM v", `[[1000,1000]]`)

	// Paging by position loses no failure of an event.
	n.append("a-4", `Set {"rows": 600, "n": "x"}`, `Set {"rows": 900, "n": "x"}`, `Set {"rows": 1000, "n": "x"}`)
	q, keys := firn.ViewFailureQuery{View: "v", Limit: 250}, map[string]bool{}
	for page := must(n.views.ViewFailures(t.Context(), q)); len(page) > 0; page = must(n.views.ViewFailures(t.Context(), q)) {
		for _, f := range page {
			keys[f.Key], q.After = true, f.Position
		}
	}
	if v := n.view("v"); len(keys) != 1000 || v.Failed != 1000 {
		t.Errorf("%d failures are listed, and %d counted", len(keys), v.Failed)
	}
}

func TestFaultsOfRouting(t *testing.T) {
	t.Parallel()
	for fields, words := range map[string]string{
		`each: '$event.data[]'`:                                      "each needs a key",
		`each: $item, key: $item`:                                    "$item",
		`each: '.lines[]?', key: $item`:                              "write it like $event.data.lines[]",
		`each: '.lines[]', key: $item`:                               "write it like $event.data.lines[]",
		`each: '$event.data[]', key: .sku`:                           "write it like $item.",
		`key: $item`:                                                 "$item exists only in a view with each",
		`each: '1', key: $item, fold: f`:                             "cannot see $item",
		`key: $index`:                                                "$index exists only in a view with each",
		`each: '$event.data[$index]', key: $item`:                    "$index",
		`key: $event.stream, replace: $event.data`:                   "replace requires each",
		`each: '$event.data[]', key: $event.stream, replace: true`:   "specify which events carry a complete list",
		`each: '$event.data[]', key: $event.stream, replace: .lines`: "specify which events carry a complete list",
		`each: '$event.data[]', key: $item, replace: $event.data`:    "the key needs $event.stream",
		`each: [1], key: $item`:                                      "each must be a string, not a list",
		`remember: {A: merge}`:                                       "remember needs a key",
		`remember: $event.data, key: $remembered`:                    "must map types to rules",
		`key: $event.type, on: {A: .n = $remembered}`:                "$remembered",
		`key: $event.type, row_security: true`:                       `tenant: ["a-{tenant}-", "b-{tenant}-"]`,
		`row_security: yes`:                                          "it must be true or false",
		`tenant: ["a-{tenant}-", "b-{tenant}-"]`:                     "tenant needs a key",
		`key: $event.type, tenant: "a-{tenant}-"`:                    "one pattern for each category",
		`key: $event.type, tenant: ["a-{tenant}", "b-{tenant}"]`:     "one separator",
		`key: $event.type, tenant: ["a-{tenant}-", "b-{tenant}/"]`:   "the same separator",
		`key: $event.type, tenant: ["a-x-{tenant}-", "b-{tenant}-"]`: "right after it",
		`search: n`:    "only text columns are searchable",
		`search: name`: "not a column of the view",
	} {
		_, err := definition.Parse([]byte("{view: v, category: [a, b], columns: {n: integer}, "+fields+"}"), false)
		wantError(t, err, firn.ErrInvalid, words)
	}
}
