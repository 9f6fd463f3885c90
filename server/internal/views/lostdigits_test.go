//go:build integration

package views_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/snapshot"
)

// lenientVersion is the last cluster version at which a rule may lose digits. Release 0.6 can open its data.
const lenientVersion = 7

const splittingFold = "{fold: balance, category: acct, on: {Paid: .balance = $event.data, Split: .balance /= 3}}"

func (n *node) loadSplitting(stream string) firn.Loaded {
	version := must(snapshot.Parse([]byte(splittingFold), firn.DecimalNumbers)).Version(nil)
	return must(n.store.Load(n.t.Context(), firn.LoadQuery{Stream: stream, Fold: "balance", Version: version}))
}

// The verify of release 0.6 computes the mark again, and compares it.
func TestSnapshotsRecordLostDigits(t *testing.T) {
	t.Parallel()
	n := startHolding(t, lenientVersion)
	n.defineRules(firn.FoldDefinition, "balance", splittingFold)
	n.defineRules(firn.UpcasterDefinition, "third", `{upcaster: third, category: acct, steps: [
  {type: Third, from: 1, to: 1, renameType: Paid, jq: . / 3}, {type: Noted, from: 1, to: 2, jq: . / 3}]}`)
	for i, c := range []struct {
		event string
		lost  bool
	}{{"Split {}", true}, {"Third 10", true}, {"Third 9", false}, {"Noted 10", false}} {
		stream := fmt.Sprint("acct-", i)
		n.append(stream, "Paid 10", c.event, "Paid 1")
		for _, at := range []firn.Revision{1, 2} { // the second is computed from the first
			n.saveSnapshot(splittingFold, stream, at)
			if got := n.loadSplitting(stream).Snapshot; got.Revision != at || got.LostDigits != c.lost {
				t.Errorf("after %s, the snapshot at revision %d is %+v", c.event, at, got)
			}
		}
		n.wantAmount(stream, "1")
	}
	n.wantNoFaults()
}

func TestVerifyIgnoresWhetherASnapshotHasLostDigits(t *testing.T) {
	t.Parallel()
	n := startHolding(t, lenientVersion)
	n.defineRules(firn.FoldDefinition, "balance", splittingFold)
	n.append("acct-1", "Paid 10", "Paid 9", "Split {}", "Paid 1")
	marked := n.oldSnapshot(splittingFold, "acct-1", 3, "1").(*command.Snapshot)
	marked.Exact, marked.Rounded = true, true
	n.applyOld(marked)
	if n.loadSplitting("acct-1").Snapshot == nil {
		t.Error("the snapshot is not used")
	}
	n.wantNoFaults()
}

func TestADecimalColumnRefusesAQuotientFromBeforeItsRule(t *testing.T) {
	t.Parallel()
	n := startHolding(t, lenientVersion)
	n.defineRules(firn.UpcasterDefinition, "third", "{upcaster: third, category: acct, steps: [{type: Third, from: 1, to: 2, jq: . / 3}]}")
	n.define(`{view: upcast, category: acct, on: {Third: .n = $event.data}, columns: {n: decimal}}`)
	n.define(`{view: items, category: acct, each: "$event.data / 3", key: $event.stream, on: {Paid: .n = $item}, columns: {n: decimal}}`)
	n.define(`{view: memory, category: acct, remember: {Paid: $event.data / 3}, key: $event.stream, on: {Noted: .n = $remembered}, columns: {n: decimal}}`)
	n.append("acct-1", "Opened 0", "Paid 9", "Third 9")
	n.append("acct-2", "Opened 0", "Paid 10", "Third 10")
	n.want("SELECT count(*) FROM memory WHERE n IS NOT NULL", "[[0]]")
	for _, stream := range []string{"acct-1", "acct-2"} {
		n.append(stream, "Noted 0", "Paid 3")
	}
	for _, c := range []struct {
		before firn.Revision
		want   string
	}{{0, `[["acct-1"]]`}, {1, `[["acct-1"]]`}, {3, `[["acct-1"],["acct-2"]]`}} {
		if c.before > 0 { // the rows are folded again
			n.change("acct-2", firn.Truncate{Before: c.before})
		}
		for _, view := range []string{"upcast", "items", "memory"} {
			n.wantRest("SELECT _key FROM "+view+" ORDER BY 1", c.want)
		}
	}
	n.wantNoFaults()
}

func TestADeletionRemovesTheKeyOfARowThatWasMarkedAsRounded(t *testing.T) {
	t.Parallel()
	n := startHolding(t, lenientVersion)
	n.define("{view: v, category: acct, on: {Paid: .n = $event.data / 3}, columns: {n: json}}")
	n.append("acct-1", "Paid 10")
	n.append("acct-2", "Paid 10")
	n.want("SELECT count(*) FROM v", "[[2]]")
	n.close()
	table := n.textInViewsFile("SELECT name FROM sqlite_schema WHERE name GLOB '*_rounded'")
	n.changeViewsFile("INSERT INTO " + table + " VALUES ('acct-1', 2, 0), ('acct-2', 3, 0)")
	n.open()
	n.wantWarnings("SELECT * FROM v")
	n.change("acct-1", firn.Delete{})
	n.want("SELECT _key FROM v", `[["acct-2"]]`)
	n.wantNoFaults()
	n.close()
	if got := n.textInViewsFile("SELECT group_concat(row_key) FROM " + table); got != "acct-2" {
		t.Errorf("the marked keys are %s, want acct-2", got)
	}
}

// textInViewsFile needs a stopped node.
func (n *node) textInViewsFile(sql string) string {
	db := must(sqlite3.Open(filepath.Join(n.viewsDir(), "views.db")))
	defer db.Close()
	query, _, err := db.Prepare(sql)
	check(err)
	defer query.Close()
	query.Step()
	return query.ColumnText(0)
}
