//go:build integration

package views_test

import (
	"fmt"
	"testing"

	"github.com/firndb/firn"
)

// The file of an unfinished build has versions and sources that its rows do not know of.
func TestABuildContinuesAfterLosingItsRows(t *testing.T) {
	t.Parallel()
	const rules = `
category: thing
key: $event.data.key
on: {Set: '.n += ([range(100)] | length)'}
columns: {n: integer}`
	n := start(t)
	for i := range 100 {
		events := make([]string, 30)
		for j := range events {
			events[j] = fmt.Sprintf(`Set {"key": %d}`, (i+j)%40)
		}
		n.append(fmt.Sprint("thing-", i%5), events...)
	}
	n.define("view: whole" + rules)
	must(n.store.Define(t.Context(), firn.ViewDefinition, "broken", []byte("view: broken"+rules), firn.Any))
	for i := range 2 {
		for range 4 { // a query that waits ends the build's slice
			n.append("thing-4", `Set {"key": 1}`)
			n.want("SELECT count(*) FROM whole", "[[40]]")
		}
		n.restartWith(n.viewFiles())
		n.change(fmt.Sprint("thing-", i), firn.Delete{})
	}
	n.awaitBuilds()
	for _, sql := range []string{"SELECT * FROM %s_history ORDER BY _from", "SELECT * FROM %s_history ORDER BY _key, _from LIMIT 9999"} {
		n.want(fmt.Sprintf(sql, "broken"), rowsText(n.ask(firn.SQLQuery{SQL: fmt.Sprintf(sql, "whole")}).Rows))
	}
}
