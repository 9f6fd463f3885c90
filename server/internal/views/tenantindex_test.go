//go:build integration

package views_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

// The tenants' sizes and values make a cursor walk to the end, sort at once, and change its way in the middle.
func TestTenantsUseTheIndexesOfAnAdmin(t *testing.T) {
	t.Parallel()
	random, n := rand.New(rand.NewPCG(testenv.Seed(t), 0)), start(t)
	n.define(`{view: bills, category: [a, b], row_security: true, history: false, indexes: [[org, total], total, [state, due], [n, _key]],
columns: {org: text, total: decimal, state: text, due: time, n: integer}}`)
	sizes := map[string]int{"big": 1500, "low": 200, "few": 6}
	var parts []firn.Write
	for _, org := range []string{"big", "low", "few"} {
		for i := range sizes[org] {
			total := random.IntN(400)
			if org == "low" && i > 2 {
				total /= 100
			}
			state := []string{`"open"`, `"paid"`, `"paid"`, "null"}[random.IntN(4)]
			data := fmt.Appendf(nil, `{"org": %q, "total": %d.5, "state": %s, "due": "2026-03-%02d", "n": %d}`, org, total, state, 1+random.IntN(28), random.IntN(30))
			parts = append(parts, firn.To(fmt.Sprintf("%c-%s-%d", 'a'+i%2, org, i), firn.Any, firn.Draft{Type: "Set", Data: data}))
		}
	}
	must(n.store.Append(t.Context(), parts...))
	admin, index := n.dialWith("boss"), regexp.MustCompile(`INDEX \[.*?]`)
	for org := range sizes {
		tenant := n.dialWith(org, "read:a-"+org+"-", "read:b-"+org+"-")
		for _, rest := range []string{
			"org = :org ORDER BY total DESC, _key DESC LIMIT 50",
			"org = :org AND total <= 200 ORDER BY total DESC, _key LIMIT 7",
			"org = :org AND (total, _key) > (100.5, 'a') ORDER BY total, _key LIMIT 20 OFFSET 3",
			"true ORDER BY total DESC, n, _key LIMIT 20",
			"true ORDER BY total, _key LIMIT 5000",
			"total > 370 ORDER BY n + 0, _key",
			"total BETWEEN 2 AND 390 ORDER BY n + 0, _key",
			"total >= 380 AND total < 400 ORDER BY _key DESC",
			"state = 'open' AND due < '2026-03-04' ORDER BY due, _key LIMIT 40",
			"state IS NULL ORDER BY due DESC, _key LIMIT 9",
			"state IN ('open', 'paid') AND due > '2026-03-26' ORDER BY due, _key LIMIT 9",
			"n = 7 ORDER BY _key",
			"n > 7.5 AND n < 9 ORDER BY n, _key LIMIT 500",
		} {
			q := firn.SQLQuery{SQL: "SELECT * FROM bills WHERE " + rest}
			if strings.Contains(rest, ":org") {
				q.Named = map[string]any{"org": org}
			}
			got, all := must(tenant.SQL(t.Context(), q)), q
			all.SQL = strings.Replace(q.SQL, "WHERE", "WHERE instr(_key, '"+org+"') AND", 1)
			if want := must(admin.SQL(t.Context(), all)); rowsText(got.Rows) != rowsText(want.Rows) {
				t.Errorf("%s, as %s\n got %v\nwant %v", rest, org, got.Rows, want.Rows)
			}
			q.SQL = "EXPLAIN QUERY PLAN " + q.SQL
			plan, want := rowsText(must(tenant.SQL(t.Context(), q)).Rows), rowsText(must(admin.SQL(t.Context(), q)).Rows)
			if !strings.Contains(plan, index.FindString(want)) {
				t.Errorf("%s has the plan %s, and for an admin %s", rest, plan, want)
			}
		}
	}
}
