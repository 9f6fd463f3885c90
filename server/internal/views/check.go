package views

import (
	"context"
	"fmt"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

const (
	checkLasts = 5 * time.Second

	// What a check warns of.
	largeStateBytes = 64 << 10
	longRowEvents   = 100_000
)

// Check builds a view in a temporary file, for a few seconds.
func (v *Views) Check(caller context.Context, d *Definition, shapes Shapes) (found firn.ViewCheck, err error) {
	p, err := newPlan(d, shapes, "")
	if err != nil {
		return found, err
	}
	ctx, cancel := v.limited(caller)
	defer cancel()
	err = v.read(ctx, func(ctx context.Context, _ *reader, _ *catalog) error {
		db, err := connect("", v.temp, sqlite3.OPEN_READWRITE, writerMemoryBytes)
		if err != nil {
			return err
		}
		defer db.close()
		found, err = v.tryBuild(ctx, newBuild(p, db, &v.Options))
		return err
	})
	if isFull(err) {
		return firn.ViewCheck{}, firn.Errorf(firn.ErrTooLarge, "trying the view %s takes more than the %d MiB of temporary files, or than this node's disk can spare; make room, or give it smaller rows", d.Name, v.temp.max>>20)
	}
	if err != nil {
		return firn.ViewCheck{}, v.explain(caller, ctx, "", 0, err)
	}
	return found, nil
}

func (v *Views) tryBuild(ctx context.Context, b *build) (found firn.ViewCheck, err error) {
	defer b.close()
	if err := b.db.Exec("PRAGMA cache_size = -32768; PRAGMA journal_mode = OFF; BEGIN"); err != nil {
		return found, err
	}
	if err := b.createTables(b.db); err != nil {
		return found, err
	}
	s, begun := v.Engine.Sight(v.Now()), time.Now()
	b.began = s.Head()
	var doubts dryrun.Doubts
	empty, err := b.db.usage()
	if err != nil {
		return found, err
	}
	mayContinue := func() bool {
		spilled := v.temp.writing.used.Load()
		hasRoom := spilled == 0 || spilled < v.temp.max/4 && v.temp.disk.room() > buildMarginBytes
		return hasRoom && time.Since(begun) < checkLasts
	}
	if err := b.advance(doubts.Watch(ctx), s, mayContinue); err != nil {
		return found, err
	}
	built, err := b.db.usage()
	if err != nil {
		return found, err
	}
	found = firn.ViewCheck{
		Name: b.Name, Events: b.folded, Complete: !b.hasWork(s), Rows: uint64(b.rows), Failed: uint64(b.failed),
		Partial: b.gaps(b.progress).Partial, Keyless: uint64(b.keyless),
		EventsPerSecond: uint64(float64(b.folded) / max(time.Since(begun), time.Microsecond).Seconds()),
	}
	// The rest of the log is taken to be like the part that was read.
	found.EstimatedBytes = uint64(empty.used) + uint64(float64(built.used-empty.used)*float64(s.Head())/float64(max(1, b.position)))
	err = b.db.each(b.statement("SELECT key, max(length(state)) FROM #rows"), func(stmt *sqlite3.Stmt) {
		found.LargestKey, found.LargestBytes = stmt.ColumnText(0), uint64(stmt.ColumnInt64(1))
	})
	if err == nil {
		const shown = 10
		found.Failures, err = (&table{plan: b.plan}).failures(b.db, 0, shown)
		found.Failures = found.Failures[:min(len(found.Failures), shown)]
	}
	if err == nil {
		found.Warnings, err = b.warnings(&found)
		found.Warnings = append(found.Warnings, doubts.Notes()...)
	}
	if room := v.temp.disk.room() - buildMarginBytes - int64(min(found.EstimatedBytes, v.Disk.Reserve)); int64(found.EstimatedBytes) > room {
		found.Warnings = append(found.Warnings, fmt.Sprintf("the view needs about %d MiB, and this node's disk can spare %d MiB, so its build would pause; make room, or keep less history", found.EstimatedBytes>>20+1, max(0, room)>>20))
	}
	return found, err
}

func (b *build) warnings(found *firn.ViewCheck) (all []string, err error) {
	warn := func(format string, args ...any) { all = append(all, fmt.Sprintf(format, args...)) }
	for _, w := range b.gaps(b.progress).Warnings(b.Name) {
		if w.Kind != firn.WarnFailedRows { // these are listed
			all = append(all, w.Message)
		}
	}
	switch {
	case found.Events == 0 && found.Complete:
		warn("no stream of %q has events, so the rules were not tried", b.Follows)
	case found.Rows == 0 && found.Failed == 0 && found.Events > 0:
		warn("no event has left a row: each key or state is null")
	case found.LargestBytes > largeStateBytes:
		warn("the row %.64q has %d bytes, and is written again for each event; keep long lists as rows of a view with a key", found.LargestKey, found.LargestBytes)
	}
	err = b.db.each(b.statement("SELECT key, count(*) FROM (SELECT key FROM #sources UNION ALL SELECT key FROM #source_log) GROUP BY key HAVING count(*) >= ? ORDER BY 2 DESC LIMIT 1"), func(stmt *sqlite3.Stmt) {
		warn("the row %.64q folds %d events, and hiding one of them folds all again; compute large totals with GROUP BY", stmt.ColumnText(0), stmt.ColumnInt64(1))
	}, longRowEvents)
	if err != nil || found.Rows == 0 {
		return all, err
	}
	counts := b.eachColumn(func(stored string, _ column) string { return "count(" + stored + ")" })
	err = b.db.each(b.statement("SELECT "+counts+" FROM #rows"), func(stmt *sqlite3.Stmt) {
		for i, c := range b.columns {
			if stmt.ColumnInt64(i) == 0 {
				warn("the column %s is NULL in every row; no state has a field of exactly that name", c.name)
			}
		}
	})
	return all, err
}
