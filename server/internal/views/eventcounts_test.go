//go:build integration

package views_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

// In these statements, # is where NOT INDEXED forces a plain read, and $ is a condition.
var (
	mergedCounts = []string{
		"SELECT count(*) FROM events# WHERE $",
		"SELECT type, count(*) FROM events# WHERE $ GROUP BY 1",
		"SELECT category, COUNT( * ) /* all */ FROM main.events# WHERE $ GROUP BY category ORDER BY count(*) DESC LIMIT 2",
		"SELECT e.category AS c, e.type t, count(*) n FROM events AS e# WHERE $ GROUP BY c, t HAVING n > 2 ORDER BY n, 1 LIMIT 5 OFFSET 1",
		"SELECT count(1), count(category), count(DISTINCT type), count(*) FILTER (WHERE type = 'A'), count(nullif(type, 'A')) FROM events# WHERE $",
		"SELECT lower(type), count(*) / 7, count(*) || '', 1.5 * count(*) / sum(count(*)) OVER () FROM events# WHERE $ GROUP BY 1 HAVING count(*) > '1'",
		"SELECT type, count(*) FROM events# WHERE $ GROUP BY type COLLATE NOCASE",
		"SELECT type FROM events# WHERE $ GROUP BY 1",
		"SELECT type, count(*) * 100 / (SELECT count(*) FROM events#) AS share FROM events# WHERE $ GROUP BY 1",
		"SELECT type, count(*) FROM events# WHERE $ GROUP BY 1 UNION ALL SELECT 'all', count(*) FROM events# ORDER BY count(*), 1",
		`WITH c AS (SELECT type, count(*) FROM events# WHERE $ GROUP BY 1) SELECT *, "count(*)" + 1 FROM c WHERE type = 'New'`,
		"SELECT value, (SELECT count(*) FROM events# WHERE $ AND position < value) AS n FROM generate_series(0, 200, 70)",
		"SELECT value, n FROM json_each('[\"A\",\"X\"]') LEFT JOIN (SELECT type t, count(*) n FROM events# WHERE $ GROUP BY 1) ON t = value",
	}
	plainCounts = []string{
		"SELECT count(*), max(position), sum(1) FROM events# WHERE $",
		"SELECT count(*), sum(type = 'A') FROM events# WHERE $",
		"SELECT count(*) FROM events# WHERE $ AND position % 2",
		"SELECT count(*) FROM events# WHERE $ AND (position < 30 OR position > 60)",
		"SELECT count(*) FROM events# WHERE $ AND position NOT BETWEEN 30 AND 60",
		"SELECT count(*) FROM events# WHERE $ AND position > 30 * length(type)",
		"SELECT 30 * length(type) AS l, count(*) FROM events# WHERE $ AND position > l GROUP BY 1",
		"SELECT count(*) FROM events# WHERE $ AND events.rowid % 2",
		"SELECT count(*) FROM events# WHERE $ AND random() NOTNULL",
		"SELECT count(*) FROM events# WHERE $ AND (SELECT revision > 2)",
		"SELECT count(*) FROM events e# WHERE $ AND (SELECT main.e.revision > 2 FROM (SELECT 1 AS revision) e)",
		"WITH odd AS (SELECT position % 2) SELECT count(*) FROM events# WHERE $ AND 1 IN odd",
		"SELECT (SELECT count(type)), count(*) FROM events# WHERE $",
		"SELECT (SELECT count(value) FROM events# WHERE $ LIMIT 1) AS n FROM generate_series(1, 3)",
		"SELECT count(*) OVER () FROM events# WHERE $ LIMIT 1",
		"SELECT count(*) FROM events# WHERE $ GROUP BY stream",
		"SELECT count(*) FROM (SELECT type FROM events# WHERE $ LIMIT 7)",
		"SELECT *, count(*) FROM events# WHERE $ GROUP BY position",
	}
)

func TestWhichCountsAreMerged(t *testing.T) {
	t.Parallel()
	n := start(t)
	merges := func(sql, index string) bool {
		sql = strings.NewReplacer("#", index, "$", "time > '2026-01-01'").Replace(sql)
		return strings.Contains(rowsText(n.ask(firn.SQLQuery{SQL: "EXPLAIN QUERY PLAN " + sql}).Rows), "USING COUNTS")
	}
	for _, sql := range mergedCounts {
		if !merges(sql, "") || merges(sql, " NOT INDEXED") {
			t.Errorf("is not merged, or always: %s", sql)
		}
	}
	for _, sql := range plainCounts {
		if merges(sql, "") {
			t.Errorf("is merged: %s", sql)
		}
	}
	n.want("WITH events(type) AS (VALUES (1), (1)) SELECT count(*) FROM events", "[[2]]")
	n.refuses("SELECT type FROM events(0)", firn.ErrInvalid, "takes no arguments")
}

// countedNode is a node with random events and changes.
type countedNode struct {
	*node
	*rand.Rand
}

func (n countedNode) oneOf(all ...string) string { return all[n.IntN(len(all))] }

func (n countedNode) step(admin *client.Client) (err error) {
	ctx, stream := n.t.Context(), n.oneOf(someStreams...)+n.oneOf("", "x")
	n.pass(time.Duration(n.IntN(2)) * time.Second)
	limits := firn.Limits{MaxAge: time.Duration(n.IntN(2)*n.IntN(80)) * time.Second, MaxCount: n.Uint64N(2) * n.Uint64N(20)}
	switch n.IntN(32) {
	case 0, 1, 2:
		_, err = n.store.Change(ctx, stream, firn.Any, []firn.Life{firn.Delete{}, firn.Tombstone{}, firn.Truncate{Before: 1}, limits, limits}[n.IntN(5)])
	case 3:
		limits.Category = "cart"
		n.change(firn.CategoriesStream, limits)
	case 4:
		_, err = admin.Scavenge(ctx, firn.NewID(), nil)
	case 5, 6:
		err = n.erase(firn.EraseRequest{Subject: fmt.Sprint("customer:", n.IntN(4))})
	case 7:
		n.defineRename()
	default:
		drafts := make([]firn.Draft, 1+n.IntN(4))
		for i := range drafts {
			data := fmt.Appendf(nil, `{"customer": %d, "n": %q}`, n.IntN(4), n.oneOf("1", "2", "3", "many"))
			drafts[i] = firn.Draft{Type: n.oneOf("A", "a", "Old", "Old", "New"), Schema: uint32(n.IntN(3)), Data: data}
		}
		_, err = n.store.Append(ctx, firn.To(stream, firn.Any, drafts...))
	}
	if errors.Is(err, firn.ErrTombstoned) || errors.Is(err, firn.ErrNotFound) || errors.Is(err, firn.ErrDeleted) {
		return nil
	}
	return err
}

// defineRename defines an upcaster that fails on some events, until they are erased.
func (n countedNode) defineRename() {
	must(n.store.Define(n.t.Context(), firn.UpcasterDefinition, "rename", fmt.Appendf(nil, `
upcaster: rename
category: order
steps: [{type: Old, from: 1, to: 2, renameType: %s, jq: '.n |= tonumber'}]
tags: [{type: Old, key: customer, value: /customer}]
personal: [{type: Old, subject: customer, replace: {/n: "0"}}]`, n.oneOf("New", "Newer")), firn.Any))
}

func (n countedNode) condition(q *firn.SQLQuery, head int) string {
	position := func() string {
		if n.IntN(4) == 0 {
			q.Args = append(q.Args, int64(n.IntN(head)))
			return "?"
		}
		return fmt.Sprintf(n.oneOf("%d", "%d", "%d", "'%d'", "%d.0", "%d.5", "%d + 1", "(SELECT %d)", "%d COLLATE NOCASE"), n.IntN(head+4)-2)
	}
	moment := func() string {
		ago := n.IntN(1 + int(time.Duration(n.passed.Load()).Seconds()))
		at := n.now().Add(time.Duration(n.IntN(3)-1)*600 - time.Duration(ago)*time.Second).In(time.FixedZone("", 3600*n.IntN(2)))
		return n.oneOf(at.Format("'"+time.RFC3339Nano+"'"), at.Format("'"+time.RFC3339+"'"), fmt.Sprintf("datetime('now', '-%d seconds')", ago), n.oneOf("'2026-03'", "'2026-03-01 12'", "NULL"))
	}
	switch operator := n.oneOf(" < ", " <= ", " > ", " >= ", n.oneOf(" = ", " > ")); n.IntN(9) {
	case 0:
		return "position" + operator + position()
	case 1:
		return position() + operator + "(position)"
	case 2:
		return "position BETWEEN " + position() + " AND 50 + " + position()
	case 3, 4:
		return "time" + strings.Replace(operator, " = ", " >= ", 1) + moment() // a time never equals a month
	case 5:
		q.Args = append(q.Args, n.oneOf("A", "Old", "New", "$deleted"))
		return "type = ?"
	case 6:
		return n.oneOf("(type = 'New' OR category = 'order')", "(category = 'cart' OR type = 'A' AND category > 'a')", "(type = 'Old' OR category = 'order')")
	}
	return n.oneOf("category = 'order'", "category IN ('cart', 'order', '$$order', '')", "category IS NULL", "type IN ('A', 'New', 'Old')", "type LIKE 'n%'", "type <> 'A'")
}

func (n countedNode) query() (q firn.SQLQuery) {
	head, _, err := n.store.Head(n.t.Context(), firn.Consistency{})
	check(err)
	where := "true"
	for range n.IntN(4) {
		where += " AND " + n.condition(&q, int(head))
	}
	q.SQL = strings.Replace(n.oneOf(mergedCounts[1], n.oneOf(mergedCounts...), n.oneOf(mergedCounts...), n.oneOf(mergedCounts...), n.oneOf(plainCounts...)), "$", where, 1)
	if n.IntN(5) == 0 {
		q.At = firn.PositionPoint(firn.Position(1 + n.IntN(int(head))))
	}
	return q
}

func (n countedNode) dialWith(name, rights string) *client.Client {
	token := firn.NewToken()
	must(n.store.Define(n.t.Context(), firn.UserDefinition, name, fmt.Appendf(nil, `{"token_sha256":"%x",%s}`, firn.TokenHash(token), rights), firn.Any))
	return servertest.Dial(n.t, n.config.Listen.Client, client.Options{Token: token})
}

func TestCountsAgreeWithThePlainRead(t *testing.T) {
	t.Parallel()
	for seed := range uint64(1) {
		n := countedNode{start(t), rand.New(rand.NewPCG(seed, 59))}
		n.defineRename()
		admin := n.dialWith("admin", `"role":"admin"`)
		callers := []func(context.Context, firn.SQLQuery) (firn.SQLResult, error){
			n.views.SQL, admin.SQL, n.dialAs("tenant", "order-a", "cart-").SQL, n.dialWith("most", `"role":"read","deny":["read:order-a1"]`).SQL,
		}
		warned := false
		for range 40 {
			for range 4 {
				check(n.step(admin))
			}
			for range 20 {
				q, caller := n.query(), n.IntN(len(callers))
				ask := func(index string) firn.SQLResult {
					q := q
					q.SQL, q.AllowIncomplete = strings.ReplaceAll(q.SQL, "#", index), true
					result, err := callers[caller](t.Context(), q)
					if err != nil {
						t.Fatalf("seed %d, %+v: %v", seed, q, err)
					}
					result.Position, result.Elapsed = 0, 0 // the node writes events of its own
					return result
				}
				got, want := ask(""), ask(" NOT INDEXED")
				if !reflect.DeepEqual(got, want) {
					t.Fatalf("seed %d, caller %d, %+v\n got %v\nwant %v", seed, caller, q, got, want)
				}
				warned = warned || strings.Contains(fmt.Sprint(got.Warnings), "could not be upcast")
			}
		}
		if !warned {
			t.Errorf("seed %d: no upcaster has failed", seed)
		}
	}
}

func TestWatchOfACount(t *testing.T) {
	t.Parallel()
	n := start(t)
	for i := range 20 {
		n.append(fmt.Sprint("order-", i%2), "A {}", "A {}", "A {}")
	}
	want := []string{"[[60]]", "[[30]]"}
	for result, err := range n.views.WatchSQL(t.Context(), firn.SQLQuery{SQL: "SELECT count(*) FROM events"}) {
		if got := rowsText(must(result, err).Rows); got != want[0] {
			t.Fatalf("got %s, want %s", got, want[0])
		}
		if want = want[1:]; len(want) == 0 {
			return
		}
		n.change("order-1", firn.Delete{})
	}
}
