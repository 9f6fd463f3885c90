//go:build integration

package views_test

import (
	"testing"

	"github.com/firndb/firn"
)

func TestARowBeginsWithItsFirstRule(t *testing.T) {
	t.Parallel()
	n := start(t)
	const rules = "category: item, initial: {sold: 0}, columns: {sold: integer}, on: {Sold: .sold += $event.data.n"
	n.define("{view: plain, " + rules + "}}")
	n.define(`{view: keyed, key: '"\($event.data.shop)"', ` + rules + "}}")
	n.define("{view: every, " + rules + `, "*": .}}`)
	n.append("item-1", "Viewed {}", `Sold {"n": 2, "shop": "a"}`, `Viewed {"shop": "b"}`)
	n.append("item-2", `Viewed {"shop": "c"}`, "Viewed {}")
	for range 2 {
		n.want("SELECT _key, sold FROM plain", `[["item-1",2]]`)
		n.want("SELECT _key, sold FROM keyed", `[["a",2]]`)
		n.want("SELECT _key, sold FROM every", `[["item-1",2],["item-2",0]]`)
		n.change("item-2", firn.Truncate{Before: 1}) // its row is folded again
	}
}

func TestARowFailsForWhatIsNotThere(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define("{view: sums, category: till, on: {Sold: .cents += $event.data.cents}, columns: {cents: text}}")
	n.define("{view: keyed, category: till, key: $event.stream, on: {Sold: .cents += $event.data.cents}, columns: {cents: integer}}")
	n.define("{view: thirds, category: till, on: {Split: .n = $event.data / 3}, columns: {n: json}}")
	n.define("{view: means, category: till, on: {Split: .n = $event.data / 3}, columns: {n: real}}")
	n.append("till-1", `Sold {"amount": 700}`, "Split 10")
	n.append("till-2", `Sold {"cents": "100"}`, `Sold {"cents": "19"}`, "Split 9")
	n.wantRest("SELECT count(*) FROM sums", "[[0]]")
	n.wantRest("SELECT count(*) FROM keyed", "[[0]]")
	n.wantRest("SELECT _key FROM thirds", `[["till-2"]]`)
	n.want("SELECT round(n, 2) FROM means", "[[3.33],[3]]")
}

// The first run of a rule on an ended row sees null, which must not count as a missing value.
func TestAnEndedRowStaysEndedBehindAComparison(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(`{view: loans, category: loan, initial: {days: 1}, on: {Lent: ., Returned: "null", Overdue: "if .days > 0 then .days += 1 end"}, columns: {days: integer}}`)
	n.append("loan-1", "Lent {}", "Returned {}", "Overdue {}")
	n.append("loan-2", "Lent {}", "Overdue {}")
	n.want("SELECT _key, days FROM loans", `[["loan-2",2]]`)
}
