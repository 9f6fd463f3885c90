//go:build integration

package sim

import (
	"encoding/json"
	"slices"

	"github.com/firndb/firn"
)

// books are the accounts after a prefix of the log, in plain Go. Amounts are as they were appended.
type books struct {
	terms         terms
	balance, held [ledgerAccounts]int
	events        [ledgerAccounts + 1]int // of each account, and of the journal
}

// streamNumber returns an account's number, or ledgerAccounts for the journal.
func streamNumber(stream string) int {
	if stream == journalStream {
		return ledgerAccounts
	}
	return int(stream[len(stream)-1] - '0')
}

func (b *books) available(account int) int {
	return b.terms.gift + b.terms.scale*(b.balance[account]-b.held[account])
}

// post enters an event, and reports whether it breaks the constraint.
func (b *books) post(stream, typ string, data []byte) (overdraws bool) {
	n := streamNumber(stream)
	b.events[n]++
	if stream == journalStream {
		return false
	}
	var posted struct{ Amount int }
	if err := json.Unmarshal(data, &posted); err != nil {
		panic(err) // the tellers have written it
	}
	switch typ {
	case "Credited":
		b.balance[n] += posted.Amount
	case "Debited":
		b.balance[n] -= posted.Amount
	case "Held":
		b.held[n] += posted.Amount
	case "Released":
		b.held[n] -= posted.Amount
	}
	lowers := typ == "Debited" || typ == "Held"
	return lowers && b.isBelowLimit(n)
}

func (b *books) isBelowLimit(account int) bool {
	return b.terms.limited && b.available(account) < b.terms.limit
}

// overdraft returns the refusal that the constraint must give writes, or nil.
func (b *books) overdraft(writes []firn.Write) *firn.ConstraintError {
	after, index := *b, 0
	for _, w := range writes {
		for _, d := range w.Drafts {
			if after.post(w.Stream, d.Type, d.Data) {
				return &firn.ConstraintError{Name: "no-overdraft", Fold: "account", Stream: w.Stream, Index: index}
			}
			index++
		}
	}
	return nil
}

// conflicts reports whether an expectation or a condition of the writes fails.
func (b *books) conflicts(writes []firn.Write) bool {
	return slices.ContainsFunc(writes, func(w firn.Write) bool {
		if w.Condition != nil {
			return w.Condition.FailIfEventsMatch[0].Types[0] == "Credited"
		}
		if w.Schedule != nil || w.Expect == firn.Any {
			return false
		}
		events := b.events[streamNumber(w.Stream)]
		if last, exact := w.Expect.Exact(); exact {
			return int(last)+1 != events
		}
		return events > 0
	})
}

func total(amounts [ledgerAccounts]int) (sum int) {
	for _, amount := range amounts {
		sum += amount
	}
	return sum
}
