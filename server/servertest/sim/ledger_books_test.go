//go:build integration

package sim

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/firndb/firn"
)

// books are the streams after a prefix of the log, in plain Go. Amounts are as they were appended.
type books struct {
	terms         terms
	balance, held [ledgerAccounts]int
	vault         int                 // what it has received, less what it has paid
	events        [ledgerAccounts]int // of each account
	notes         int                 // the events of the journal
	names         names
}

func streamName(category string, n int) string { return fmt.Sprint(category, "-", n) }

func streamNumber(stream string) int { return int(stream[len(stream)-1] - '0') }

func (b *books) available(account int) int {
	return b.terms.gift + b.terms.scale*(b.balance[account]-b.held[account])
}

// post enters an event, and reports whether it breaks the constraint against overdrafts.
func (b *books) post(stream, typ string, data []byte) (overdraws bool) {
	var posted struct {
		Amount int
		Name   string
	}
	if err := json.Unmarshal(data, &posted); err != nil {
		panic(err) // the tellers have written it
	}
	switch {
	case firn.Category(stream) == accountCategory:
		return b.postToAccount(streamNumber(stream), typ, posted.Amount)
	case stream == journalStream:
		b.notes++
	case stream == vaultStream && typ == "Credited":
		b.vault += posted.Amount
	case stream == vaultStream:
		b.vault -= posted.Amount
	case typ == "Named":
		*b.names.of(stream) = posted.Name
	}
	return false
}

func (b *books) postAll(writes []firn.Write) {
	for _, w := range writes {
		for _, d := range w.Drafts {
			b.post(w.Stream, d.Type, d.Data)
		}
	}
}

func (b *books) postToAccount(n int, typ string, amount int) (overdraws bool) {
	b.events[n]++
	switch typ {
	case "Credited":
		b.balance[n] += amount
	case "Debited":
		b.balance[n] -= amount
	case "Held":
		b.held[n] += amount
	case "Released":
		b.held[n] -= amount
	}
	lowers := typ == "Debited" || typ == "Held"
	return lowers && b.isBelowLimit(n)
}

func (b *books) isBelowLimit(account int) bool {
	return b.terms.limited && b.available(account) < b.terms.limit
}

// money returns what a stream has of the conserved quantity.
func (b *books) money(stream string) int {
	switch {
	case stream == vaultStream:
		return b.vault
	case firn.Category(stream) == accountCategory && b.terms.limited:
		return b.terms.scale * b.balance[streamNumber(stream)]
	}
	return 0
}

// total returns the conserved quantity of all streams.
func (b *books) total() int {
	sum := b.money(vaultStream)
	for n := range ledgerAccounts {
		sum += b.money(accountName(n))
	}
	return sum
}

// refusals returns the errors of which writes must get one, or none if they must be stored. An
// overdraft comes before a difference, and that before a duplicate.
func (b *books) refusals(writes []firn.Write) []firn.ConstraintError {
	after, index, lastEvents := *b, 0, map[string]int{}
	for _, w := range writes {
		for _, d := range w.Drafts {
			if after.post(w.Stream, d.Type, d.Data) {
				return []firn.ConstraintError{{Name: "no-overdraft", Fold: accountCategory, Stream: w.Stream, Index: index}}
			}
			lastEvents[w.Stream] = index
			index++
		}
	}
	var unbalanced, duplicates []firn.ConstraintError
	difference := after.total() - b.total()
	for stream, index := range lastEvents {
		fold := firn.Category(stream)
		if difference != 0 && after.money(stream) != b.money(stream) {
			unbalanced = append(unbalanced, firn.ConstraintError{
				Type: firn.ConservedConstraint, Name: "money", Fold: fold, Stream: stream, Index: index, Difference: strconv.Itoa(difference),
			})
		}
		if !after.gains(b, stream) {
			continue
		}
		for _, holder := range after.rivals(stream) {
			duplicates = append(duplicates, firn.ConstraintError{
				Type: firn.UniqueConstraint, Name: "name", Fold: fold, Stream: stream, Index: index, Holder: holder,
			})
		}
	}
	if difference != 0 {
		return unbalanced
	}
	return duplicates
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
		events := b.notes
		if w.Stream != journalStream {
			events = b.events[streamNumber(w.Stream)]
		}
		if last, exact := w.Expect.Exact(); exact {
			return int(last)+1 != events
		}
		return events > 0
	})
}
