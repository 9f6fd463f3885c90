//go:build integration

package views_test

import (
	"testing"

	"github.com/firndb/firn"
)

func TestARowBeginsAgainFromInitial(t *testing.T) {
	t.Parallel()
	const rules = `
category: loan
initial: {left: 3}
on: {Lent: .out = true, Renewed: .left -= 1, Returned: "null", Overdue: if . then .overdue = true end}
`
	n := start(t)
	must(n.store.Define(t.Context(), firn.FoldDefinition, "loan", []byte("fold: loan"+rules), firn.Any))
	n.define("view: own\ncolumns: {left: integer}" + rules)
	n.define("view: named\ncategory: loan\nfold: loan\ncolumns: {left: integer}")
	n.define("view: merged\ncategory: note\ninitial: {left: 3}\ncolumns: {left: integer}")
	n.append("loan-1", "Lent {}", "Renewed {}", "Returned {}", "Lent {}")
	n.append("loan-2", "Lent {}", "Returned {}")
	n.append("loan-3", "Lent {}", "Returned {}", "Overdue {}", "Other {}", "Returned {}")
	n.append("note-1", `Set {"left": 1}`, "Set null", `Set {"other": 1}`)
	n.want("SELECT _key FROM own", `[["loan-1"]]`)
	n.restartWith(n.viewFiles())
	n.append("loan-2", "Renewed {}")
	for _, view := range []string{"own", "named"} {
		n.want(`SELECT _key, "left" FROM `+view, `[["loan-1",3],["loan-2",2]]`)
	}
	n.want(`SELECT "left" FROM merged`, "[[3]]")
}
