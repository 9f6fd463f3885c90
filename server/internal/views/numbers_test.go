//go:build integration

package views_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/snapshot"
)

const (
	balanceRules = "category: acct\non: {Paid: .balance += $event.data}\n"
	balanceFold  = "fold: balance\n" + balanceRules
	tripling     = "upcaster: triple\ncategory: acct\nsteps: [{type: Third, from: 1, to: 1, renameType: Paid, jq: . * 3}]\n"
	binarySum    = "0.30000000000000004"
)

func (n *node) defineWantingNumbers(class firn.DefinitionClass, name, source string, want firn.Numbers) {
	n.t.Helper()
	if d := must(n.store.Define(n.t.Context(), class, name, []byte(source), firn.Any)); d.Numbers != want || string(d.Source) != source {
		n.t.Errorf("%q is defined as %q with %q numbers, want %q", source, d.Source, d.Numbers, want)
	}
}

func (n *node) wantBalance(stream, want string) {
	n.t.Helper()
	got, err := n.store.State(n.t.Context(), firn.StateQuery{Stream: stream})
	if err != nil || string(got.State) != `{"balance":`+want+`}` {
		n.t.Errorf("the state of %s is %s, %v; want the balance %s", stream, got.State, err, want)
	}
}

var accountDefinitions = []firn.Definition{
	{Class: firn.FoldDefinition, Name: "balance", Source: []byte(balanceFold)},
	{Class: firn.UpcasterDefinition, Name: "triple", Source: []byte(tripling)},
	{Class: firn.ViewDefinition, Name: "own", Source: []byte("view: own\ncolumns: {balance: decimal}\n" + balanceRules)},
	{Class: firn.ViewDefinition, Name: "named", Source: []byte("view: named\ncolumns: {balance: decimal}\ncategory: acct\nfold: balance")},
}

func (n *node) appendToAccounts() {
	n.append("acct-1", "Paid 0.10", "Paid 0.20")
	n.append("acct-2", `Paid "10"`, `Paid "25"`)
	n.append("acct-3", "Third 0.1")
	n.awaitBuilds()
}

func (n *node) awaitKeys(view, want string) {
	n.t.Helper()
	testenv.Await(n.t, view+" with the rows "+want, func() bool {
		return fmt.Sprint(n.ask(firn.SQLQuery{SQL: "SELECT _key FROM " + view + " ORDER BY 1", AllowIncomplete: true}).Rows) == want
	})
}

func TestNewDefinitionsAreDecimal(t *testing.T) {
	t.Parallel()
	n := start(t)
	for _, d := range accountDefinitions {
		n.defineWantingNumbers(d.Class, d.Name, string(d.Source), firn.DecimalNumbers)
	}
	n.appendToAccounts()
	n.wantBalance("acct-1", "0.3")
	n.wantBalance("acct-3", "0.3")
	_, err := n.store.State(t.Context(), firn.StateQuery{Stream: "acct-2"})
	wantError(t, err, firn.ErrProgram, `"10" + "25"`, "tonumber")
	n.wantRest("SELECT _key, balance = 0.3 FROM own JOIN named USING (_key, balance) WHERE _key < 'acct-3'", `[["acct-1",1]]`)
}

func TestNumbersAfterAnUpgrade(t *testing.T) {
	t.Parallel()
	n, ctx := startHolding(t, lenientVersion), t.Context()
	var old []command.Item
	for _, d := range accountDefinitions {
		old = append(old, oldDefinition(d.Class, d.Name, string(d.Source)))
	}
	n.applyOld(old...)
	n.appendToAccounts()
	n.append("acct-4", "Paid 1", "Paid 2")
	saveSnapshot := func(numbers firn.Numbers) {
		version := must(snapshot.Parse([]byte(balanceFold), numbers)).Version(nil)
		version = must(n.store.Load(ctx, firn.LoadQuery{Stream: "acct-4", Fold: "balance", Version: version})).Version
		check(n.store.SaveSnapshot(ctx, firn.Snapshot{Stream: "acct-4", Fold: "balance", Version: version, Revision: 1, State: []byte("{}")}))
	}
	saveSnapshot(firn.BinaryNumbers)
	n.change("acct-4", firn.Truncate{Before: 1})

	n.awaitKeys("own", "[[acct-1] [acct-4]]")
	n.awaitKeys("named", "[[acct-4]]")
	definitions := accountDefinitions[:2]
	n.defineWantingNumbers(firn.ViewDefinition, "named", "", "")
	for _, d := range definitions {
		n.defineWantingNumbers(d.Class, d.Name, string(d.Source)+"# again", firn.BinaryNumbers)
		n.defineWantingNumbers(d.Class, d.Name, "", "")
		n.defineWantingNumbers(d.Class, d.Name, string(d.Source), firn.BinaryNumbers)
		if _, err := n.store.Define(ctx, d.Class, d.Name, fmt.Append(nil, string(d.Source), "numbers: decimal"), firn.Any); !errors.Is(err, firn.ErrConflict) {
			t.Errorf("switching the %s: %v, want a conflict", d.Class, err)
		}
	}
	n.wantBalance("acct-1", binarySum)
	n.wantBalance("acct-2", `"1025"`)
	n.wantBalance("acct-3", binarySum)
	n.wantBalance("acct-4", "3")

	db := n.dial()
	defer db.Close()
	switchTo := func(d firn.Definition, o firn.DefineOptions) {
		must(db.DefineWithOptions(ctx, firn.NewID(), d.Class, d.Name, d.Source, firn.Any, o))
		n.defineWantingNumbers(d.Class, d.Name, string(d.Source), o.Numbers)
	}
	fold, upcaster := definitions[0], definitions[1]
	switchTo(fold, firn.DefineOptions{Numbers: firn.DecimalNumbers, Force: true})
	n.wantBalance("acct-1", "0.3")
	saveSnapshot(firn.DecimalNumbers) // a partial one must not bar the way back to the whole state
	switchTo(fold, firn.DefineOptions{Numbers: firn.BinaryNumbers})
	n.wantBalance("acct-4", "3")
	switchTo(upcaster, firn.DefineOptions{Numbers: firn.DecimalNumbers, Force: true})
	n.wantBalance("acct-3", "0.3")
}

func TestAmountsThatALenientUpcasterJoins(t *testing.T) {
	t.Parallel()
	n := startHolding(t, lenientVersion)
	n.defineWantingNumbers(firn.UpcasterDefinition, "total",
		"{upcaster: total, category: inv, steps: [{type: Sent, from: 1, to: 2, jq: .total = .net + .tax}]}", firn.DecimalNumbers)
	n.append("inv-1", "Drafted {}", `Sent {"net": "10", "tax": "25"}`)
	n.append("inv-2", `Sent {"net": "1", "tax": "2", "paid": "12"}`, `Sent {"net": "1", "tax": "2"}`)
	n.define("{view: merged, category: inv, columns: {total: decimal}}")
	n.define("{view: added, category: inv, on: {Sent: .sum += ($event.data.total | tonumber)}, columns: {sum: integer}}")
	n.define("{view: codes, category: inv, columns: {total: text, paid: decimal}}")
	for range 2 {
		n.wantRest("SELECT count(*) FROM merged WHERE _key = 'inv-1'", "[[0]]")
		n.wantRest("SELECT count(*) FROM added WHERE _key = 'inv-1'", "[[0]]")
		n.want("SELECT total FROM codes", `[["1025"],["12"]]`)
		n.change("inv-1", firn.Truncate{Before: 1}) // the row is folded again
	}
}
