package postgres

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

// horizon decides when a gap in a table's numbers is final.
//
// A transaction takes its numbers from a sequence before it commits, so row 8 can be visible
// while row 7 is still to come, or was rolled back. Whoever took 7 did so before row 8 was
// visible, and holds a lock on the sequence until after its commit is visible. So once all
// transactions have ended that held such a lock when row 8 had been seen, a new query sees all
// rows up to 8 that there will ever be.
//
// Transaction ids (pg_snapshot_xmin) would not do: a transaction can take a number before it
// has an id, and any long transaction on the server would stop the import.
type horizon struct {
	settled int64 // no row up to this number can appear any more

	next    int64     // is settled once the writers have ended; <= settled: no gap is waited for
	listAt  time.Time // when the writers are to be listed; zero: they are
	writers []writer
}

// await begins to settle the numbers up to one that was seen, unless a wait is under way.
func (h *horizon) await(seen int64, delay time.Duration) {
	if h.next <= h.settled {
		h.next, h.listAt = seen, time.Now().Add(delay)
	}
}

// advanceHorizon settles what can be settled, or names a transaction that prevents it.
func (s *source) advanceHorizon(ctx context.Context) (blocker string, err error) {
	h := &s.horizon
	if h.settled = max(h.settled, s.passed); h.next <= h.settled || time.Now().Before(h.listAt) {
		return "", nil
	}
	running, err := s.writers(ctx)
	if err != nil {
		return "", err
	}
	if h.listAt.IsZero() {
		// A transaction can change its name when it is prepared, so all prepared ones count.
		running = slices.DeleteFunc(running, func(w writer) bool { return w.pid != 0 && !slices.Contains(h.writers, w) })
	}
	h.writers, h.listAt = running, time.Time{}
	if len(running) > 0 {
		return fmt.Sprintf("%s, which can still commit %s %d", running[0], s.table.number, s.passed+1), nil
	}
	h.settled, s.isFresh = h.next, true
	return "", nil
}

// outwaitWriters gives the running writers a moment to end. In Rails, one of them can hold a link
// that comes before that of a visible event, and no gap in the events' numbers shows it. The
// second wait does the same for the events that the first one has made visible.
func (s *source) outwaitWriters(ctx context.Context) error {
	end := time.Now().Add(time.Second)
	for range 2 {
		awaited, err := s.writers(ctx)
		for err == nil && len(awaited) > 0 && time.Now().Before(end) {
			time.Sleep(5 * time.Millisecond)
			var running []writer
			running, err = s.writers(ctx)
			awaited = slices.DeleteFunc(awaited, func(w writer) bool { return !slices.Contains(running, w) })
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// writer is a running transaction that writes to the event tables, or has taken a number.
type writer struct {
	transaction string
	pid         int // 0: it is prepared for a two-phase commit
}

func (w writer) String() string {
	if w.pid == 0 {
		return "a prepared transaction in PostgreSQL"
	}
	return fmt.Sprintf("the open transaction of PostgreSQL's process %d", w.pid)
}

func (s *source) writers(ctx context.Context) (all []writer, err error) {
	const query = `SELECT DISTINCT virtualtransaction, coalesce(pid, 0) FROM pg_locks
		WHERE database = (SELECT oid FROM pg_database WHERE datname = current_database())
		AND relation = ANY($1) AND mode = 'RowExclusiveLock'`
	err = s.db.each(ctx, query, []any{s.table.relations}, func(rows pgx.Rows) error {
		var w writer
		err := rows.Scan(&w.transaction, &w.pid)
		all = append(all, w)
		return err
	})
	return all, err
}
