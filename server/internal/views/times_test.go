//go:build integration

package views_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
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

func TestLocalTimeBesideAnyZoneIsRefused(t *testing.T) {
	t.Parallel()
	n := start(t)
	const sql = "SELECT local(now(), 'Asia/Tokyo') > '2026-03-01 14:30"
	n.want(sql+"'", "[[1]]")
	for _, zone := range []string{"+01:00", " UTC", " Europe/Berlin"} {
		n.refuses(sql+zone+"'", firn.ErrInvalid, "which is in UTC")
	}
}
