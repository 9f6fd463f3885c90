//go:build integration

package views_test

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/wire"
)

func TestFlagsColumnsAndCastReadTheSameTimes(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define("{view: visits, category: visit, columns: {plain: time, zoned: time(UTC), raw: text}, fold: merge}")
	for text, want := range map[string]string{
		"2026-03-01 14:30+0100":          "2026-03-01T13:30:00.000000Z",
		"2026-03-01t14:30:00z":           "2026-03-01T14:30:00.000000Z",
		"2026-03-01 14:30 Europe/Zurich": "2026-03-01T13:30:00.000000Z",
		"Sun, 01 Mar 2026 14:30:00 GMT":  "2026-03-01T14:30:00.000000Z",
		"2026/03/01T14:30:00.000000Z":    "2026-03-01T14:30:00.000000Z",
		"2016-12-31T23:59:60.000000Z":    "2016-12-31T23:59:59.000000Z",
	} {
		instant := must(time.Parse(time.RFC3339, want))
		if got, err := times.ParsePoint("--occurred", text, false, instant); err != nil || got != firn.MomentPoint(instant) {
			t.Errorf("--occurred %q is %v (%v), want %s", text, got, err, want)
		}
		n.append("visit-1", fmt.Sprintf(`Set {"plain": %q, "zoned": %[1]q, "raw": %[1]q}`, text))
		got := n.ask(firn.SQLQuery{SQL: "SELECT plain || ' ' || zoned || ' ' || CAST(raw AS timestamp) FROM visits"})
		if rowsText(got.Rows) != fmt.Sprintf(`[["%s %[1]s %[1]s"]]`, want) || len(got.Warnings) > 0 {
			t.Errorf("%q gives %v and %v, want %s", text, got.Rows, got.Warnings, want)
		}
	}
}

func TestOnlyISOTextsCompareAsTimes(t *testing.T) {
	t.Parallel()
	n := start(t)
	for _, text := range []string{
		"2026-03-01 01:00+0100", "2026.3.1", "20260301", "2026-03-01-0000", "2026-03-01 GB",
		"2026-03-01T00:00:00Z ERR", "2026-03-01 00:00 UTC (alice)", "2026-03-01 00:00 Portugal", "2026-03-01 12:00 AM",
	} {
		n.append("note-1", fmt.Sprintf(`Set {"a": %q, "b": "2026-03-01"}`, text))
	}
	n.want("SELECT revision FROM events WHERE data->>'a' = data->>'b'", "[[0]]")
	n.want("SELECT revision FROM events WHERE data->>'a' = '2026-03-01'", "[[0]]")
	n.want("SELECT count(*) FROM events WHERE datetime(data->>'b') = '2026-03-01 00:00 UTC'", "[[9]]")
	n.want("SELECT revision FROM events WHERE data->>'a' = '2026-03-01T00:00:00Z ERR'", "[[5]]")
}

// The ids and the reasons are those that release 30f3e266 stores.
func TestOnlyViewsWithRefusedTimesAreRebuilt(t *testing.T) {
	t.Parallel()
	const (
		timeID = "5caee65fee431476d944e4c2"
		textID = "2fbb8a3ef6d79bd14f16bad0"
		reason = "the column at is of type time, and the state has %.60s; a time is text like 2026-03-01T14:30:00Z or 2026-03-01"
	)
	for name, c := range map[string]struct {
		typ, id, value  string
		failed, rebuilt bool
	}{
		"no time column": {"text", textID, `"1 Mar 2026"`, false, false},
		"no failure":     {"time", timeID, `"2026-03-01"`, false, false},
		"still no time":  {"time", timeID, `"soon"`, true, false},
		"no string":      {"time", timeID, `7`, true, false},
		"a time":         {"time", timeID, `"2026-03-01 14:30+0100"`, true, true},
		"a long time":    {"time", timeID, `"Sun Mar 01 2026 14:30:00 GMT+0100 (Central European Standard Time)"`, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := start(t)
			n.append("visit-1", `Set {"at": `+c.value+`}`)
			n.define("{view: visits, category: visit, columns: {at: " + c.typ + "}, fold: merge}")
			rows := rowsText(n.ask(firn.SQLQuery{SQL: "SELECT at FROM visits"}).Rows)
			n.close()
			n.changeViewsFile(`PRAGMA writable_schema = ON;
				UPDATE sqlite_schema SET (name, tbl_name, sql) = (
					SELECT replace(sqlite_schema.name, id, '%s'), replace(tbl_name, id, '%[1]s'), replace(sql, id, '%[1]s') FROM _firn_builds);
				UPDATE _firn_builds SET id = '%[1]s'`, c.id)
			if c.failed {
				n.changeViewsFile(`DELETE FROM _firn_%s_rows; DELETE FROM _firn_%[1]s_failures; UPDATE _firn_builds SET rows = 0, failed = 1;
					INSERT INTO _firn_%[1]s_failures VALUES (1, 'visit-1', 'visit-1', 0, 'Set', '%s')`, c.id, fmt.Sprintf(reason, c.value))
			}

			n.free.Store(roomToServe)
			n.open()
			feed := &mirror{node: n, name: "visits"}
			feed.catchUp()
			if v := n.view("visits"); v.Outdated != c.rebuilt || (v.Building != nil) != c.rebuilt {
				t.Errorf("after the upgrade the view is %+v", v)
			}
			n.free.Store(1 << 40)
			n.define("view: loans" + booksOut) // all definitions are read again
			n.close()
			n.open()
			testenv.Await(t, "the new rows", func() bool { return !n.view("visits").Outdated })
			n.awaitBuilds()
			n.want("SELECT at FROM visits", rows)
			var starts []wire.FeedStart
			if c.rebuilt {
				starts = append(starts, wire.FeedOtherVersion)
			}
			feed.wantStarts("after the upgrade", fmt.Sprint(starts))
		})
	}
}

func (n *node) changeViewsFile(format string, args ...any) {
	db := must(sqlite3.Open(filepath.Join(n.viewsDir(), "views.db")))
	check(db.Exec(fmt.Sprintf(format, args...)))
	check(db.Close())
}

func TestLocalTimeBesideAnyZoneWarns(t *testing.T) {
	t.Parallel()
	n := start(t)
	for zone, warnings := range map[string]int{"": 0, "+01:00": 1, " UTC": 1, " Europe/Berlin": 1} {
		got := n.ask(firn.SQLQuery{SQL: "SELECT local(now(), 'Asia/Tokyo') > '2026-03-01 14:30" + zone + "'"})
		if len(got.Warnings) != warnings {
			t.Errorf("the zone %q gives the warnings %v, want %d", zone, got.Warnings, warnings)
		}
	}
}
