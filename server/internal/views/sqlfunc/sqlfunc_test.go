//go:build integration

package sqlfunc

import (
	"math"
	"strings"
	"testing"
	"time"
)

// BenchmarkAgainstBuiltins reports the rate of each replaced function as a share of SQLite's.
func BenchmarkAgainstBuiltins(b *testing.B) {
	const table = `CREATE TABLE t (key TEXT PRIMARY KEY, name TEXT, accented TEXT, due TEXT, n INTEGER, net REAL, x REAL) WITHOUT ROWID;
		INSERT INTO t SELECT 'invoice-' || value, 'Customer ' || (value * 7919 % 2000) || ' Trading Ltd', 'Ölmühle Süd ' || value,
			strftime('%FT%R:%f000Z', 1.7e9 + value * 7919.1, 'unixepoch'), value, value * 7919 % 100000 / 100.0, sin(value)
		FROM generate_series(1, 2000)`
	ours, theirs := replaced(b), builtin(b)
	for _, db := range []*database{ours, theirs} {
		if err := db.Exec(table); err != nil {
			b.Fatal(err)
		}
	}
	for _, call := range []string{
		`count(name LIKE 'x%')`, `count(name LIKE 'customer 1%')`, `count(name LIKE '%trad%')`, `count(accented LIKE '%süd%')`,
		`count(lower(name))`, `count(upper(accented))`, `max(name COLLATE NOCASE)`,
		`count(date(due))`, `count(unixepoch(due))`, `count(datetime(due, '+1 day'))`, `count(datetime(due, n || ' hours'))`, `count(strftime('%Y-%m', due))`,
		`avg(n)`, `avg(net)`, `avg(x)`, `count(round(net, 1))`, `count(round(x, 2))`,
	} {
		b.Run(strings.ReplaceAll(call, " ", ""), func(b *testing.B) {
			inTurns(b, func() { ours.eval(call + " FROM t") }, func() { theirs.eval(call + " FROM t") })
		})
	}
	b.Run("open", func(b *testing.B) { inTurns(b, func() { replaced(b).Close() }, func() { builtin(b).Close() }) })
}

// inTurns compares the fastest runs, which other processes have disturbed least.
func inTurns(b *testing.B, ours, theirs func()) {
	best := [2]time.Duration{math.MaxInt64, math.MaxInt64}
	for b.Loop() {
		for i, run := range []func(){ours, theirs} {
			begun := time.Now()
			run()
			best[i] = min(best[i], time.Since(begun))
		}
	}
	b.ReportMetric(float64(best[0]), "ns/op")
	b.ReportMetric(float64(best[1])/float64(best[0]), "rate")
}
