//go:build integration

package views_test

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views"
)

// condition is a part of a WHERE, in SQL and in Go.
type condition struct {
	sql   string
	holds func(*firn.Event) bool
}

func compared[T cmp.Ordered](random *rand.Rand, column string, of func(*firn.Event) T, pick func() (T, string)) condition {
	value, text := pick()
	if random.IntN(5) == 0 {
		other, otherText := pick()
		return condition{fmt.Sprintf("%s IN (%s, %s)", column, text, otherText), func(e *firn.Event) bool { return of(e) == value || of(e) == other }}
	}
	operators := []string{"=", "=", "=", "<", "<=", ">", ">=", "<>"}
	op := operators[random.IntN(len(operators))]
	return condition{column + " " + op + " " + text, func(e *firn.Event) bool {
		return strings.Contains(op, []string{"<", "=", ">"}[cmp.Compare(of(e), value)+1])
	}}
}

var someStreams = []string{"order-a1", "order-a2", "order-b1", "order-b2", "cart-a1", "cart-b1", "plain"}

func randomCondition(random *rand.Rand, first time.Time, depth int) condition {
	oneOf := func(all ...string) func() (string, string) {
		return func() (string, string) { s := all[random.IntN(len(all))]; return s, "'" + s + "'" }
	}
	number := func(below int64) func() (int64, string) {
		return func() (int64, string) {
			n := random.Int64N(below) - 2
			return n, fmt.Sprintf([]string{"%d", "%d", "%d", "%d.0", "'%d'"}[random.IntN(5)], n)
		}
	}
	switch kind := random.IntN(6 + 5*depth); kind {
	case 0:
		return compared(random, "stream", func(e *firn.Event) string { return e.Stream }, oneOf(append([]string{"order-none", "", "$categories"}, someStreams...)...))
	case 1:
		c := compared(random, "category", func(e *firn.Event) string { return firn.Category(e.Stream) }, oneOf("order", "order", "cart", "plain", "order-a", ""))
		return condition{c.sql, func(e *firn.Event) bool { return firn.Category(e.Stream) != "" && c.holds(e) }}
	case 2:
		return compared(random, "type", func(e *firn.Event) string { return e.Type }, oneOf("A", "Old", "New", "None", ""))
	case 3:
		return compared(random, "revision", func(e *firn.Event) int64 { return int64(e.Revision) }, number(35))
	case 4:
		return compared(random, "position", func(e *firn.Event) int64 { return int64(e.Position) }, number(190))
	case 5:
		return compared(random, "time", func(e *firn.Event) int64 { return e.Time.UnixMicro() }, func() (int64, string) {
			at := first.Add(time.Duration(random.IntN(100)-10)*time.Second/2).AddDate([]int{0, 0, 0, 0, 0, 0, -2000, 7000}[random.IntN(8)], 0, 0)
			return at.UnixMicro(), at.In(time.FixedZone("", 3600*random.IntN(2))).Format("'" + time.RFC3339Nano + "'")
		})
	default:
		a, b := randomCondition(random, first, depth-1), randomCondition(random, first, depth-1)
		if kind%4 == 0 {
			return condition{"(" + a.sql + " OR " + b.sql + ")", func(e *firn.Event) bool { return a.holds(e) || b.holds(e) }}
		}
		return condition{a.sql + " AND " + b.sql, func(e *firn.Event) bool { return a.holds(e) && b.holds(e) }}
	}
}

func TestEventsAgreeWithARead(t *testing.T) {
	t.Parallel()
	n := start(t)
	random, first := rand.New(rand.NewPCG(40, 1)), n.now()
	for i := range 80 {
		n.pass(time.Duration(random.IntN(3)) * time.Second / 2)
		n.append(someStreams[random.IntN(len(someStreams))], []string{"A {}", "Old {}", "New {}"}[random.IntN(3):]...)
		if i == 40 {
			n.change("order-a2", firn.Delete{})
			n.change("order-b1", firn.Truncate{Before: 3})
		}
	}
	n.change("cart-b1", firn.Delete{})
	n.change("order-b2", firn.Tombstone{})
	n.change("cart-a1", firn.Limits{MaxCount: 7})
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "rename", []byte(`{upcaster: rename, category: order, steps: [{type: Old, from: 1, to: 1, renameType: New}]}`), firn.Any))
	tenant := n.dialAs("tenant", "order-a", "cart-")

	for _, caller := range []struct {
		read func(context.Context, firn.Query) iter.Seq2[firn.Event, error]
		sql  func(context.Context, firn.SQLQuery) (firn.SQLResult, error)
	}{{n.store.Read, n.views.SQL}, {tenant.Read, tenant.SQL}} {
		var all []firn.Event
		for e, err := range caller.read(t.Context(), firn.Query{All: true}) {
			all = append(all, must(e, err))
		}
		for range 300 {
			c, q := randomCondition(random, first, 2), firn.SQLQuery{}
			visible := all
			if random.IntN(3) == 0 {
				q.At = firn.PositionPoint(firn.Position(1 + random.IntN(140)))
				visible = slices.DeleteFunc(slices.Clone(all), func(e firn.Event) bool { return e.Position > q.At.Position() })
			}
			joins := []struct {
				on    string
				holds func(a, b *firn.Event) bool
			}{
				{"b.position = a.position + 1", func(a, b *firn.Event) bool { return b.Position == a.Position+1 }},
				{"b.stream = a.stream AND b.revision = a.revision - 1", func(a, b *firn.Event) bool { return b.Stream == a.Stream && b.Revision+1 == a.Revision }},
				{"b.time = a.time AND b.type = a.type", func(a, b *firn.Event) bool { return b.Time.Equal(a.Time) && b.Type == a.Type }},
			}
			join := random.IntN(10 * len(joins))
			q.SQL = `SELECT position, stream, revision, type FROM events WHERE ` + c.sql + ` ORDER BY position`
			if join < len(joins) {
				q.SQL = `SELECT a.position, a.stream, a.revision, a.type FROM (SELECT * FROM events WHERE ` + c.sql + `) a JOIN events b ON ` + joins[join].on + ` ORDER BY a.position`
			}
			var want [][]any
			for _, e := range visible {
				row := []any{e.Position, e.Stream, e.Revision, e.Type}
				if c.holds(&e) && join >= len(joins) {
					want = append(want, row)
				}
				for _, other := range visible {
					if join < len(joins) && c.holds(&e) && joins[join].holds(&e, &other) {
						want = append(want, row)
					}
				}
			}
			if random.IntN(2) == 0 {
				q.SQL += " DESC"
				slices.Reverse(want)
			}
			if got, err := caller.sql(t.Context(), q); err != nil || rowsText(got.Rows) != rowsText(want) {
				t.Fatalf("%s, at %v: %v\n got %s\nwant %s", q.SQL, q.At, err, rowsText(got.Rows), rowsText(want))
			}
		}
	}
}

func TestColumnsOfEvents(t *testing.T) {
	t.Parallel()
	n := start(t)
	must(n.store.Append(t.Context(), firn.To("a-1", firn.Any,
		firn.Draft{Type: "T", Data: []byte(`{"n":1}`), Metadata: []byte(`{"m":2}`), Tags: []string{"k:v"}, CorrelationID: "c"},
		firn.Draft{Type: "U", Data: []byte{0xff}, ContentType: "image/png"})))
	n.want(`SELECT category, time, data, data->>'n', metadata, tags, correlation_id, data_bytes FROM events`,
		`[["a","2026-03-01T12:00:00Z",{"n":1},1,{"m":2},["k:v"],"c",null],["a","2026-03-01T12:00:00Z",null,null,null,[],null,"/w=="]]`)
	n.want(`SELECT count(*) FROM events WHERE stream = 'A-1' COLLATE NOCASE`, `[[2]]`)
}

// If each look-up were a scan, this would meet the time limit.
func TestJoinOfEventsByPosition(t *testing.T) {
	views.LowerLimits(t, firn.SQLTimeMax, 1<<30)
	n := start(t)
	for i := range 15 {
		n.append(fmt.Sprint("a-", i), slices.Repeat([]string{"T {}"}, 1000)...)
	}
	n.want(`SELECT count(*) FROM generate_series(1, 1500) CROSS JOIN events ON position = CAST(value + 13000 AS TEXT)`, `[[1500]]`)
	n.want(`SELECT count(*) FROM generate_series(1, 1500) CROSS JOIN events ON position = value AND type = 'None'`, `[[0]]`)
}
