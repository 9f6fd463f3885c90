//go:build integration && released

package promises

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

// deployed is a file for firn apply. Its verb is the round, so that each one adds a fold and
// a group.
const deployed = `view: balances
category: transfer
each: '$event.data | {account: .from, amount: -.amount}, {account: .to, amount}'
key: $item.account
initial: {balance: 0}
on: {Transferred: .balance += $item.amount}
columns: {balance: decimal}
---
view: offers
category: offer
row_security: true
columns: {name: text, total: decimal}
search: name
---
fold: transfers%[1]s
category: transfer
initial: {moved: 0}
on: {Transferred: .moved += $event.data.amount}
---
group: ` + pausedGroup + `%[1]s
category: offer
---
role: acme
allow: ["read:offer-acme-"]
`

// fillVersion5 has the program deploy views with items, search and row security, a fold and a group.
// It gives them events, and pauses the group.
func fillVersion5(t *testing.T, db *client.Client, program, round string) {
	t.Helper()
	f, ctx := filler{db, t}, t.Context()
	file := filepath.Join(t.TempDir(), "firn.yaml")
	if err := os.WriteFile(file, fmt.Appendf(nil, deployed, round), 0o644); err != nil {
		t.Fatal(err)
	}
	servertest.Run(t, program, "", "apply", file, "--accept", "states:category/transfer", "--addr", f.Connected()[0].Address, "--token", adminToken).Want(t, 0)
	if round == "1" {
		change := firn.UserChange{Roles: &[]string{"acme"}, Token: new(firn.TokenHash(tenantToken))}
		f.must(f.Define(ctx, firn.UserDefinition, "tenant", change.Source(), firn.None))
	}
	f.must(f.Append(ctx, transfer("transfer-"+round), offer("offer-acme-"+round, "Ölmühle Süd"), offer("offer-bolt-"+round, "Ölmühle Nord")))
	f.must(f.Append(ctx, offer("offer-acme-cafe"+round, "Café")))
	f.must(f.PauseGroup(ctx, pausedGroup+round))
}
