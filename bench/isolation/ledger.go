package isolation

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

const (
	fillClients = 16
	fillBatch   = 500
)

// ledgerFold is a ledger whose check sums all holds, and so is slow for a large state. Its merge rule
// sets up a large state with one event.
const ledgerFold = `fold: %[1]s
category: %[1]s
initial: {balance: 0, holds: {}}
constraints:
  valid-amount:
    types: [Credited]
    check: $event.data.amount | . > 0 and . == round(2)
  no-overdraft: .balance >= ([.holds[]] | add // 0)
on:
  Imported: merge
  Credited: .balance += $event.data.amount
  Released: del(.holds[$event.data.hold])
`

var credit = firn.Draft{Type: "Credited", Data: []byte(`{"amount":1}`)}

func credits(count int) []firn.Draft { return slices.Repeat([]firn.Draft{credit}, count) }

// holdName is as long as a UUID.
func holdName(i int) string { return fmt.Sprintf("%036d", i) }

// imported returns an event that gives an account holds, and a note of the given size.
func imported(holds, noteBytes int) firn.Draft {
	fields := make([]string, holds)
	for i := range fields {
		fields[i] = `"` + holdName(i) + `":1`
	}
	data := fmt.Appendf(nil, `{"balance":%d,"note":"%s","holds":{%s}}`, holds, strings.Repeat("x", noteBytes), strings.Join(fields, ","))
	return firn.Draft{Type: "Imported", Data: data}
}

// deploy defines the fold of a category, as `firn apply` does.
func (n *node) deploy(ctx context.Context, category, moreRules string) error {
	return n.define(ctx, firn.FoldDefinition, category, fmt.Sprintf(ledgerFold, category)+moreRules)
}

func (n *node) define(ctx context.Context, class firn.DefinitionClass, name, source string) error {
	head, _, err := n.admin.Head(ctx, firn.Consistency{})
	if err != nil {
		return err
	}
	_, err = n.admin.Deploy(ctx, firn.Deployment{Planned: head, Definitions: []firn.Definition{{Class: class, Name: name, Source: []byte(source)}}, Weaken: true})
	return err
}

func (n *node) deployLedger(ctx context.Context) error {
	if err := n.deploy(ctx, "account", ""); err != nil {
		return err
	}
	return n.deploy(ctx, "wallet", "")
}

// fill appends the drafts to each of some streams.
func (n *node) fill(ctx context.Context, prefix string, streams int, drafts ...firn.Draft) error {
	return bench.InParallel(ctx, streams, fillClients, func(ctx context.Context, i int) error {
		for batch := range slices.Chunk(drafts, fillBatch) {
			if _, err := n.admin.Append(ctx, firn.To(streamName(prefix, i), firn.Any, batch...)); err != nil {
				return err
			}
		}
		return nil
	})
}
