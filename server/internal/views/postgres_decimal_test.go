//go:build integration && postgres

package views_test

import (
	"fmt"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

// PostgreSQL rounds each quotient, so these expressions have none.
func TestDecimalsAgreeWithPostgres(t *testing.T) {
	n, g := startAmounts(t)
	pg := newPostgresDatabase(t)
	must(pg.Exec(t.Context(), "CREATE TABLE amounts (id integer, a numeric, b numeric, j jsonb)"))
	for id, row := range g.rows {
		must(pg.Exec(t.Context(), fmt.Sprintf(`INSERT INTO amounts VALUES (%d, %s, %s, '{"a": %s}')`, id, row[0], row[1], row[2])))
	}
	for range testenv.Rounds(200, 3000) {
		for _, q := range g.questions() {
			types, want, err := askPostgres(t, pg, q.sql)
			check(err)
			got := n.ask(firn.SQLQuery{SQL: q.sql})
			if err := compareRows(types, got.Rows, want); err != nil || len(got.Warnings) > 0 {
				t.Fatalf("%s: %v, with the warnings %v", q.sql, err, got.Warnings)
			}
		}
	}
}
