//go:build integration

package views_test

import (
	"testing"

	"github.com/firndb/firn"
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
	n := startHolding(t, lenientVersion)
	want := func(name, more, rows string) {
		t.Helper()
		n.define("view: " + name + rules + more)
		n.wantRest("SELECT n FROM "+name, rows)
	}
	n.append("call-1", "Ended 3750")
	n.append("call-2", `Dialled "1"`, `Dialled "2"`)
	n.append("call-3", `Updated "1.1"`, `Updated "1.10"`)
	n.applyOld(oldDefinition(firn.ViewDefinition, "calls", "view: calls"+rules))
	want("later", "", switched)
	n.want("SELECT n FROM calls", kept)
	want("calls", "# again", kept)
	want("calls", "numbers: decimal", switched)
	want("calls", "", switched)
}
