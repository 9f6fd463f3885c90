//go:build integration

package views_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

func drafts(stream string, types ...string) firn.Write {
	w := firn.To(stream, firn.Any)
	for _, typ := range types {
		w.Drafts = append(w.Drafts, firn.Draft{Type: typ, Data: []byte(`{}`)})
	}
	return w
}

// wantAs checks the rows that a user gets.
func (n *node) wantAs(db *client.Client, sql, rows string) {
	n.t.Helper()
	if result, err := db.SQL(n.t.Context(), firn.SQLQuery{SQL: sql}); err != nil || rowsText(result.Rows) != rows {
		n.t.Errorf("%s\n got %s, %v\nwant %s", sql, rowsText(result.Rows), err, rows)
	}
}

// wantWatched checks the answers of a watch before and after a change.
func (n *node) wantWatched(sql, before string, change func(), after string) {
	n.t.Helper()
	want := []string{before, after}
	for result, err := range n.views.WatchSQL(n.t.Context(), firn.SQLQuery{SQL: sql}) {
		if got := rowsText(must(result, err).Rows); got != want[0] {
			n.t.Fatalf("%s\n got %s\nwant %s", sql, got, want[0])
		}
		if want = want[1:]; len(want) == 0 {
			return
		}
		change()
	}
}

func TestSchedulesAsTables(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(`{view: invoices, category: invoice, history: false, initial: {}, on: {"*": .}, columns: {n: integer}}`)
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "u", []byte(`{upcaster: u, steps: [{type: Old, from: 1, to: 2, renameType: Dunned}]}`), firn.Any))
	must(n.store.Append(t.Context(), drafts("invoice-1", "Issued"), drafts("invoice-2", "Issued"), drafts("invoice-3", "Issued"), drafts("invoice-4", "Issued"),
		firn.ScheduleIn("a", time.Hour, drafts("invoice-1", "Old")),
		firn.ScheduleIn("b", 2*time.Hour, drafts("account-1", "Blocked"), drafts("invoice-2", "Charged", "Dunned")),
		firn.ScheduleCron("c", "0 9 1 * *", "UTC", drafts("invoice-3", "Charged")),
		firn.ScheduleIn("d", time.Hour, drafts("invoice-4", "Dunned"))))
	must(n.store.Append(t.Context(), firn.CancelSchedule("d")))

	const undunned = `SELECT _key FROM invoices i WHERE NOT EXISTS (SELECT 1 FROM scheduled_events s WHERE s.stream = i._key AND s.type = 'Dunned')`
	for _, sql := range []string{
		undunned, `SELECT _key FROM invoices WHERE _key NOT IN (SELECT stream FROM scheduled_events WHERE type = 'Dunned')`,
		`SELECT _key FROM invoices LEFT JOIN scheduled_events ON stream = _key AND type = 'Dunned' WHERE key IS NULL`,
	} {
		n.wantAnswer(firn.SQLQuery{SQL: sql + " ORDER BY 1"}, map[string]string{"rows": `[["invoice-3"],["invoice-4"]]`})
	}
	n.wantAnswer(firn.SQLQuery{SQL: "EXPLAIN QUERY PLAN " + undunned}, map[string]string{"plan": "SEARCH s (stream=? AND type=?)"})
	n.wantAnswer(firn.SQLQuery{SQL: `SELECT key, due, streams, event_count, recurring, cron FROM schedules WHERE due > '2026-03-01 13:30' ORDER BY due`}, map[string]string{
		"rows":  `[["b","2026-03-01T14:00:00Z",["account-1","invoice-2"],3,false,null],["c","2026-04-01T09:00:00Z",["invoice-3"],1,true,"0 9 1 * *"]]`,
		"types": "text|time|json|integer|boolean|text",
	})
	n.want(`SELECT count(*) FROM schedules s JOIN scheduled_events e ON e.schedule_id = s.id`, `[[5]]`)
	n.want(`SELECT count(key) FROM (VALUES (1), ('3'), (3.0), (1.5), (NULL)) LEFT JOIN schedules ON event_count = column1`, `[[4]]`)
	n.refuses(`SELECT deu FROM schedules`, firn.ErrInvalid, "did you mean due?")
	n.wantAnswer(firn.SQLQuery{SQL: `SELECT * FROM schedules`, At: firn.PositionPoint(1)}, map[string]string{"error": "keeps no history"})

	const all = `SELECT key, stream, type FROM scheduled_events ORDER BY 1, 2`
	_, err := n.dialAs("reader", "invoice-").SQL(t.Context(), firn.SQLQuery{SQL: all})
	wantError(t, err, firn.ErrForbidden, "see schedules")
	n.wantAs(countedNode{node: n}.dialWith("clerk", `"allow":["append:invoice-","read:invoice-1"]`), all, `[["a","invoice-1","Dunned"],["c","invoice-3",null]]`)

	n.wantWatched(`SELECT count(*) FROM schedules`, `[[3]]`, func() { must(n.store.Append(t.Context(), firn.CancelSchedule("a"))) }, `[[2]]`)

	t.Run("beside a view that lags", func(t *testing.T) {
		const apart = `SELECT (SELECT count(*) FROM invoices) - count(*) FROM schedules`
		for i := range 20 {
			stream := fmt.Sprint("invoice-x", i)
			must(n.store.Append(t.Context(), drafts(stream, "Issued"), firn.ScheduleIn(stream, time.Hour, drafts(stream, "Dunned"))))
			n.wantAnswer(firn.SQLQuery{SQL: apart, Consistency: firn.Consistency{Local: true, AtLeast: 1}}, map[string]string{"rows": `[[2]]`})
		}
	})

	const count = `SELECT count(*) FROM schedules`
	n.want(count, `[[22]]`)
	n.define(`{view: schedules, category: account, initial: {}, on: {"*": .}, columns: {n: integer}}`)
	n.want(count, `[[0]]`)
	_, err = countedNode{node: n}.dialWith("other", `"allow":["all:invoice-"]`).SQL(t.Context(), firn.SQLQuery{SQL: count})
	wantError(t, err, firn.ErrForbidden, "the view schedules")
}

func TestParkedEventsAsATable(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("order-a", `Placed {"n":1}`)
	n.append("order-b", `Placed {"n":2}`)
	for group, prefixes := range map[string][]string{"all": {"order-a", "order-b"}, "some": {"order-a"}} {
		must(n.store.CreateGroup(t.Context(), firn.Group{Name: group, Category: "order", StreamPrefixes: prefixes}))
		consumer, left := must(n.store.Consume(t.Context(), group, 0)), len(prefixes)
		for d, err := range consumer.Deliveries(t.Context()) {
			check(consumer.Settle(t.Context(), firn.Settlement{Token: must(d, err).Token, Outcome: firn.Park, Reason: "bad " + d.Event.Stream}))
			if left--; left == 0 {
				break
			}
		}
		check(consumer.Close())
	}
	n.want(`SELECT group_name, p.stream, p.revision, p.type, attempts, reason, p.time, data->>'n' FROM parked_events p JOIN events USING (position, id) WHERE data->>'n' = 2`,
		`[["all","order-b",0,"Placed",1,"bad order-b","2026-03-01T12:00:00Z",2]]`)
	n.wantAs(n.dialAs("tenant", "order-a"), `SELECT group_name, stream FROM parked_events`, `[["some","order-a"]]`)
	n.wantWatched(`SELECT count(*) FROM parked_events`, `[[3]]`, func() { must(n.store.Drop(t.Context(), "some", firn.ParkedSelection{All: true})) }, `[[2]]`)
	check(n.erase(firn.EraseRequest{Stream: "order-b"}))
	n.want(`SELECT count(*) FROM parked_events WHERE reason LIKE '%order-b'`, `[[0]]`)
}
