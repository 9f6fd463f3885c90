//go:build integration

package views_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

const things = `
view: things
category: thing
key: $event.data.key
on: {Set: '. + $event.data', Gone: "null"}
columns: {n: integer, note: text}
`

func queryOfThePast(random *rand.Rand, head firn.Position) firn.SQLQuery {
	oneOf := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	position := func() firn.Position { return 1 + firn.Position(random.Uint64N(uint64(head))) }
	q, table, since := firn.SQLQuery{At: firn.PositionPoint(position())}, "things", "_position"
	if random.IntN(2) == 0 {
		table, since = "things_history", "_from"
	}
	key := func() string {
		return oneOf("'7'", "'7.0'", "'007'", "''", "'A'", "'a' COLLATE NOCASE", "NULL", "x'37'", "?1", fmt.Sprintf("'%d'", random.IntN(80)))
	}
	condition := func() string {
		how := oneOf(" = ", " = ", " < ", " <= ", " > ", " >= ", " IS ", " <> ")
		return oneOf("1", "a._key"+how+key(), "a._key"+how+key(), "a._key IN ("+key()+", "+key()+")", "a._key GLOB '1*'",
			"a._key"+oneOf(" = ", " IS ", " <> ")+oneOf("7", "CAST(7 AS INTEGER)"),
			"a._key BETWEEN '1' AND '8'", "a.n"+how+"7",
			"a."+since+how+fmt.Sprintf(oneOf("%d", "%d", "%d.5", "'%d'", "-%d", "9223372036854775807 /*%d*/"), position()),
			fmt.Sprintf("(a.%s, a._key) > (%d, '3')", since, position()))
	}
	where := " WHERE (" + condition() + oneOf(" AND ", " AND ", " OR ") + condition() + ") AND ?1"
	order := " ORDER BY " + oneOf("", "a._key, ", "a._key DESC, ") + "a." + since + oneOf("", " DESC") + oneOf("", " LIMIT 3", " LIMIT 100 OFFSET 2")
	on := oneOf("b._key = a._key", "b._key = a.n", "b.n = a.n", "b._position = a."+since)
	q.Args, q.SQL = []any{7}, oneOf(
		"SELECT * FROM "+table+" a"+where+order,
		"SELECT * FROM "+table+" a"+where+order,
		"SELECT _key, count(*), sum(n) FROM "+table+" a"+where+" GROUP BY 1 ORDER BY 1 LIMIT 50",
		"SELECT a."+since+", b._key, b.n FROM "+table+" a"+oneOf(" ", " LEFT ", " CROSS ")+"JOIN things b ON "+on+where+" ORDER BY 1, 2",
		"SELECT _key, (SELECT sum(n) FROM things b WHERE "+on+") FROM "+table+" a"+where+order)
	return q
}

// SQLite searches a copy of the past by itself.
func TestThePastAgreesWithAPlainTable(t *testing.T) {
	t.Parallel()
	n, random := start(t), rand.New(rand.NewPCG(testenv.Seed(t), 0))
	var events []string
	for range 400 {
		key := []string{"7", "007", "7.0", "", "a", "A"}[random.IntN(6)]
		if random.IntN(3) > 0 {
			key = fmt.Sprint(random.IntN(80))
		}
		typ := []string{"Gone", "Set"}[min(1, random.IntN(10))]
		events = append(events, fmt.Sprintf(`%s {"key": %q, "n": %d, "note": %q}`, typ, key, random.IntN(30), strings.Repeat("é", 40*random.IntN(4))))
	}
	head := n.append("thing-1", events...)
	n.define(things)
	const copies = `WITH plain AS MATERIALIZED (SELECT * FROM things), plain_history AS MATERIALIZED (SELECT * FROM things_history) `
	for range testenv.Count(t, "FIRN_VIEWS", 2) * 150 {
		q := queryOfThePast(random, head)
		plain := q
		plain.SQL = copies + strings.ReplaceAll(q.SQL, " things", " plain")
		if got, want := rowsText(n.ask(q).Rows), rowsText(n.ask(plain).Rows); got != want {
			t.Errorf("%s, at %v\n got %.300s\nwant %.300s", q.SQL, q.At, got, want)
		}
	}
}

// The order of the rows tells the two apart: a walk goes by key, and a scan by position.
func TestAWideRangeOfKeysIsScanned(t *testing.T) {
	t.Parallel()
	n := start(t)
	for round := range 20 {
		var events []string
		for key := range 100 {
			events = append(events, fmt.Sprintf(`Set {"key": "%02d", "n": %d}`, key, round))
		}
		n.append("thing-1", events...)
	}
	n.define(things)
	const firstKeys = "SELECT count(*), substr(group_concat(_key), 1, 5) FROM things_history WHERE _key BETWEEN '00' AND ?"
	n.want(firstKeys, `[[2000,"00,01"]]`, "99")
	n.want(firstKeys, `[[60,"00,00"]]`, "02")
	n.want("SELECT _key, n FROM things_history WHERE n = 7 ORDER BY _key DESC, _from LIMIT 2 OFFSET 90", `[["09",7],["08",7]]`)
}

func TestLimitedHistory(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	n := start(t)
	n.define(things + "history: 90d")
	if v := must(n.dial().Views(t.Context(), firn.Consistency{}))[0]; v.Retention != 90*day {
		t.Errorf("the list has %+v", v)
	}
	var positions []firn.Position
	for i := range 4 { // they end up 160, 120, 80 and 40 days old
		positions = append(positions, n.append("thing-1", fmt.Sprintf(`Set {"key": "a", "n": %d}`, i)))
		n.want("SELECT n FROM things", fmt.Sprintf("[[%d]]", i))
		n.pass(40 * day)
	}
	refused := func(at firn.Point) {
		t.Helper()
		_, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: "SELECT n FROM things", At: at})
		wantError(t, err, firn.ErrInvalid, "keeps 90d of history")
	}
	for _, prepare := range []func(){
		func() {},
		func() { n.restartWith(n.viewFiles()) },
		func() { must(n.views.RebuildView(t.Context(), "things")); n.awaitBuilds() },
	} {
		prepare()
		n.want("SELECT n FROM things_history", "[[1],[2],[3]]")
		n.want("SELECT n FROM things_history WHERE _key = 'a'", "[[1],[2],[3]]")
		n.wantAt(positions[1], "SELECT n FROM things", "[[1]]")
		if got := rowsText(n.ask(firn.SQLQuery{SQL: "SELECT n FROM things", At: firn.MomentPoint(n.now().Add(-90*day - time.Second))}).Rows); got != "[[1]]" {
			t.Errorf("90 days ago: %s", got)
		}
		refused(firn.PositionPoint(positions[0]))
		refused(firn.MomentPoint(n.now().Add(-91 * day)))
		if report := must(n.Verify(t.Context())); len(report.Faults) > 0 {
			t.Errorf("verify: %v", report.Faults)
		}
	}
	n.pass(-100 * day) // what is gone stays refused
	refused(firn.PositionPoint(positions[0]))
	n.define(things)
	n.want("SELECT n FROM things_history", "[[0],[1],[2],[3]]")
}

func TestTheWholeHistoryCanBeAskedOfABusyStore(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(things + "history: 1h")
	n.append("thing-1", `Set {"key": "a", "n": 1}`)
	n.pass(time.Second)
	anHourAgo := firn.MomentPoint(n.now()) // for a client whose query takes two seconds to arrive
	n.pass(time.Second)
	n.append("thing-1", `Set {"key": "a", "n": 2}`)
	n.pass(time.Hour + time.Second)
	if got := rowsText(n.ask(firn.SQLQuery{SQL: "SELECT n FROM things", At: anHourAgo}).Rows); got != "[[1]]" {
		t.Errorf("got %s", got)
	}
}
