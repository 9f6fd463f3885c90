//go:build integration && released

package promises

import (
	"fmt"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

// definitions7 has a conserved quantity, a unique value, a constraint with types, a state's schema, and
// long decimals. The rules of the category meal add a tip, which some events lack.
var definitions7 = []firn.Definition{
	{Class: firn.FoldDefinition, Name: "book", Source: []byte(`fold: book
category: book
permanent: true
initial: {balance: 0}
on: {Moved: .balance += $event.data.amount}
conserved: {money: .balance}
`)},
	{Class: firn.FoldDefinition, Name: "login", Source: []byte(`fold: login
category: login
state:
  type: object
  properties: {email: {type: string}}
on: {Named: .email = $event.data.email, Locked: ignore}
unique: {email: .email}
constraints: {named: {types: Locked, check: .email != null}}
`)},
	{Class: firn.FoldDefinition, Name: "meal", Source: []byte(`fold: meal
category: meal
initial: {paid: 0}
on: {Paid: .paid += $event.data.price + $event.data.tip | .tip = $event.data.tip}
`)},
	{Class: firn.ViewDefinition, Name: "meals", Source: []byte(`view: meals
category: meal
initial: {tips: 0}
on: {Paid: .tips += $event.data.tip | .tip = $event.data.tip}
columns: {tips: decimal, tip: decimal}
`)},
	{Class: firn.ViewDefinition, Name: "books", Source: []byte(`view: books
category: book
initial: {balance: 0}
on: {Moved: .balance += $event.data.amount}
columns: {balance: decimal}
`)},
}

// fillVersion7 stores [definitions7] with their events, and a schedule for the 30th or the last day.
func fillVersion7(t *testing.T, db *client.Client, round string) {
	t.Helper()
	f, ctx := filler{db, t}, t.Context()
	if round == "1" {
		for _, d := range definitions7 {
			f.must(f.Define(ctx, d.Class, d.Name, d.Source, firn.None))
		}
	}
	f.must(f.Append(ctx, moved("book-bank", "-"+longAmount), moved("book-"+round, longAmount)))
	f.must(nil, appendOnceIndexed(t, db, named("login-"+round, "first"+round)))
	f.must(f.Append(ctx, named("login-"+round, "second"+round)))
	for _, data := range []string{`{"price":10.10,"tip":0.20}`, `{"price":5}`} {
		f.must(f.Append(ctx, firn.To("meal-"+round, firn.Any, firn.Draft{Type: "Paid", Data: []byte(data)})))
	}

	// It starts so late that it fires in no test.
	monthly := firn.ScheduleCron(monthEndKey+round, "0 6 30L * *", "Europe/Berlin", firn.To(fmt.Sprint("bill-", round), firn.Any, firn.Draft{Type: "Due"}))
	monthly.Schedule.Due = monthEndStart
	f.must(f.Append(ctx, monthly))
}
