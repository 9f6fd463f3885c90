//go:build integration

package views_test

import (
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

func TestAnUpgradeKeepsRowsThatWereRight(t *testing.T) {
	t.Parallel()
	const rules = `
category: call
on:
  Ended: .n = $event.data / 60 % 60
  Dialled: .digits += $event.data | .n += 1
  Updated: if $event.data > .version then .version = $event.data | .n += 1 end
columns: {n: real}
`
	const kept, switched = "[[2],[2],[2]]", "[[2.5]]"
	n := startAt(t, command.Version4)
	want := func(name, more, rows string) {
		t.Helper()
		n.define("view: " + name + rules + more)
		n.want("SELECT n FROM "+name, rows)
	}
	n.append("call-1", "Ended 3750")
	n.append("call-2", `Dialled "1"`, `Dialled "2"`)
	n.append("call-3", `Updated "1.1"`, `Updated "1.10"`)
	want("calls", "", kept)

	n.close()
	n.knows = 0
	n.open()
	n.defineWantingNumbers(firn.FoldDefinition, "balance", balanceFold, firn.DecimalNumbers) // waits for the cluster version
	want("later", "", switched)
	n.want("SELECT n FROM calls", kept)
	want("calls", "# again", kept)
	want("calls", "numbers: decimal", switched)
	want("calls", "", switched)
}
