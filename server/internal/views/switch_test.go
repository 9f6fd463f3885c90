//go:build integration

package views_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

func payView(name, field string) string {
	return fmt.Sprintf("{view: %s, category: pay, on: {Paid: .sum += $event.data.%s}, columns: {sum: integer}}", name, field)
}

func (n *node) deploy(definitions ...firn.Definition) {
	n.t.Helper()
	db := n.dial()
	defer db.Close()
	head, _, err := db.Head(n.t.Context(), firn.Consistency{})
	check(err)
	must(db.Deploy(n.t.Context(), firn.Deployment{Planned: head, Definitions: definitions}))
}

func TestAnOldBuildEndsAtAnEventInTheNewShape(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("pay-1", `Paid {"amount": 100}`)
	n.define(payView("pay", "amount"))

	n.free.Store(roomToServe) // holds the new build back
	n.deploy(
		firn.Definition{Class: firn.ViewDefinition, Name: "pay", Source: []byte(payView("pay", "cents"))},
		firn.Definition{Class: firn.UpcasterDefinition, Name: "u", Source: []byte("{upcaster: u, steps: [{type: Paid, from: 1, to: 2, rename: {/amount: /cents}}]}")})
	testenv.Await(t, "the trouble", func() bool { return strings.Contains(n.view("pay").Trouble, "disk") })
	n.append("pay-1", `Paid {"amount": 20}`)
	n.want("SELECT sum FROM pay", "[[120]]")

	n.refuses("SELECT sum, data FROM pay JOIN events ON stream = _key", firn.ErrUnavailable, "pay")

	n.payInVersion2(`{"cents": 3}`)
	n.refuses("SELECT sum FROM pay", firn.ErrUnavailable, "pay")
	n.free.Store(1 << 40)
	n.want("SELECT sum FROM pay", "[[123]]")
}

func (n *node) payInVersion2(data string) {
	must(n.store.Append(n.t.Context(), firn.To("pay-1", firn.Any, firn.Draft{Type: "Paid", Schema: 2, Data: []byte(data)})))
}

func TestAnOldBuildContinuesOnlyWithShapesThatItKnows(t *testing.T) {
	t.Parallel()
	for _, known := range []bool{false, true} {
		n := start(t)
		n.append("pay-1", `Paid {"amount": 1}`)
		if known {
			n.payInVersion2(`{"amount": 0}`)
		}
		n.define(payView("pay", "amount"))
		n.free.Store(roomToServe)
		n.deploy(firn.Definition{Class: firn.UpcasterDefinition, Name: "u", Source: []byte("{upcaster: u, steps: [{type: Paid, from: 1, to: 2, jq: .amount *= 100}]}")})
		testenv.Await(t, "the trouble", func() bool { return strings.Contains(n.view("pay").Trouble, "disk") })
		n.payInVersion2(`{"amount": 200}`)
		if _, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: "SELECT sum FROM pay"}); errors.Is(err, firn.ErrUnavailable) == known {
			t.Errorf("has it folded version 2 before: %t; the error is %v", known, err)
		}
	}
}

// The rule is slow, so the view with one row is built long before the large one.
func TestViewsOfOneDeploymentSwitchTogether(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("pay-1", `Paid {"amount": 1}`)
	n.lendMany(1000)
	marked := func(mark int) (all []firn.Definition) {
		for _, category := range []string{"pay", "loan"} {
			text := fmt.Sprintf("{view: %s, category: %[1]s, on: {'*': .mark = reduce range(2000) as $i (%d; .)}, columns: {mark: integer}}", category, mark)
			all = append(all, firn.Definition{Class: firn.ViewDefinition, Name: category, Source: []byte(text)})
		}
		return all
	}
	for mark := range 3 {
		n.free.Store(roomToServe)
		n.deploy(marked(mark)...)
		testenv.Await(t, "the trouble", func() bool { return strings.Contains(n.view("loan").Trouble, "disk") })
		if mark == 2 { // the large one begins again
			must(n.views.RebuildView(t.Context(), "loan"))
			n.view("loan")
		}
		n.free.Store(1 << 40)
		for switched := false; !switched; {
			row := n.ask(firn.SQLQuery{SQL: "SELECT pay.mark, loan.mark FROM pay, loan LIMIT 1"}).Rows[0]
			if row[0] != row[1] {
				t.Fatalf("a join has the versions %v", row)
			}
			switched = fmt.Sprint(row[0]) == fmt.Sprint(mark)
		}
	}
}
