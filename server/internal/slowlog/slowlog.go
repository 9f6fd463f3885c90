// Package slowlog logs a node's slow SQL queries, and keeps the latest ones in memory.
//
// No value of a query gets here: a log is out of an erasure's reach.
package slowlog

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/logrepeat"
)

// Log is safe for concurrent use.
type Log struct {
	threshold time.Duration
	logger    *slog.Logger

	mu     sync.Mutex
	latest []firn.SlowQuery // the oldest first
	total  uint64
}

// New returns a log of the queries that take at least the threshold.
func New(threshold time.Duration, logger *slog.Logger) *Log {
	return &Log{threshold: threshold, logger: logger}
}

// IsSlow reports whether a query belongs into the log.
func (l *Log) IsSlow(elapsed time.Duration) bool { return elapsed >= l.threshold }

// Add records a query, and takes the values out of its statement. compiled says that SQLite has
// accepted the statement.
func (l *Log) Add(q firn.SlowQuery, compiled bool) {
	q.Statement = redact(q.Statement, compiled)
	l.logger.WarnContext(logrepeat.Uncounted(context.Background()), "slow query", "elapsed_ms", q.Elapsed.Milliseconds(), "result", q.Result, "rows", q.Rows,
		"user", q.User, "client", q.Client, "watch", q.Watch, "statement", q.Statement)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.total++
	if len(l.latest) == firn.SlowQueriesMax {
		l.latest = slices.Delete(l.latest, 0, 1)
	}
	l.latest = append(l.latest, q)
}

// List returns the latest queries.
func (l *Log) List() firn.SlowQueries {
	l.mu.Lock()
	defer l.mu.Unlock()
	latest := slices.Clone(l.latest)
	slices.Reverse(latest)
	return firn.SlowQueries{Threshold: l.threshold, Total: l.total, Latest: latest}
}
