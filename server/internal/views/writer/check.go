package writer

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

const checkLasts = 5 * time.Second

// Try builds a view in a temporary file for a few seconds, on the caller's goroutine.
func (w *Writer) Try(ctx context.Context, p *definition.Plan) (firn.ViewCheck, error) {
	db, err := w.files.Connect("", sqlite3.OPEN_READWRITE, writerMemoryBytes)
	if err != nil {
		return firn.ViewCheck{}, err
	}
	defer db.Close()
	return w.tryBuild(ctx, w.newBuildIn(db, schema.NewLayout(p, 0, 0)))
}

func (w *Writer) tryBuild(ctx context.Context, b *build) (found firn.ViewCheck, err error) {
	defer b.close()
	if err := b.db.Exec("PRAGMA cache_size = -32768; PRAGMA journal_mode = OFF; BEGIN"); err != nil {
		return found, err
	}
	if err := b.CreateTables(b.db); err != nil {
		return found, err
	}
	s, begun := w.engine.Sight(w.now()), time.Now()
	b.Began = s.Head()
	empty, err := usageOf(b.db)
	if err != nil {
		return found, err
	}
	mayContinue := func() bool {
		spilled := w.files.WriterTempBytes()
		hasRoom := spilled == 0 || spilled < w.files.TempBytesMax()/4 && w.disk.Room() > schema.BuildMarginBytes
		return hasRoom && time.Since(begun) < checkLasts
	}
	if err := b.advance(ctx, s, mayContinue); err != nil {
		return found, err
	}
	built, err := usageOf(b.db)
	if err != nil {
		return found, err
	}
	found = firn.ViewCheck{
		Name: b.Name, Events: b.folded, Complete: !b.hasWork(s), Rows: uint64(b.Rows), Failed: uint64(b.Failed),
		Partial: b.Gaps(b.Progress).Partial, Keyless: uint64(b.Keyless),
		EventsPerSecond: uint64(float64(b.folded) / max(time.Since(begun), time.Microsecond).Seconds()),
	}
	// The rest of the log is taken to be like the part that was read.
	found.EstimatedBytes = uint64(empty.used) + uint64(float64(built.used-empty.used)*float64(s.Head())/float64(max(1, b.Position)))
	err = b.db.Each(b.Statement("SELECT key, max(length(state)) FROM #rows"), func(stmt *sqlite3.Stmt) {
		found.LargestKey, found.LargestBytes = stmt.ColumnText(0), uint64(stmt.ColumnInt64(1))
	})
	if err == nil {
		const shown = 10
		err = b.db.Each(b.Statement("SELECT * FROM #failures ORDER BY position, key LIMIT ?"), func(stmt *sqlite3.Stmt) {
			found.Failures = append(found.Failures, schema.ScanFailure(stmt))
		}, shown)
	}
	if err == nil {
		found.Warnings, err = b.warnings(&found)
	}
	if room := w.disk.Room() - schema.BuildMarginBytes - int64(min(found.EstimatedBytes, w.disk.Reserve)); int64(found.EstimatedBytes) > room {
		found.Warnings = append(found.Warnings, fmt.Sprintf("the view needs about %d MiB, but this node's disk can spare only %d MiB, so its build would pause; free disk space, or keep less history", found.EstimatedBytes>>20+1, max(0, room)>>20))
	}
	return found, err
}

func (b *build) warnings(found *firn.ViewCheck) (all []string, err error) {
	gaps := b.Gaps(b.Progress)
	gaps.Failed = 0 // these are listed
	for _, w := range gaps.Warnings(b.Name) {
		all = append(all, w.Message)
	}
	stats := dryrun.RowStats{Rows: found.Rows, LargestKey: found.LargestKey, LargestBytes: found.LargestBytes}
	if err := b.findLongestRow(&stats); err != nil {
		return nil, err
	}
	return append(all, stats.Notes()...), nil
}

// findLongestRow finds the row with the most events among the wide ones that would be folded again.
func (b *build) findLongestRow(stats *dryrun.RowStats) error {
	stats.NotAdditive = cmp.Or(b.NotAdditive, "one of its events fails, or has a value that cannot be added exactly")
	var loadErr error
	sql := b.Statement("SELECT key, count(*) FROM (SELECT key FROM #sources UNION ALL SELECT key FROM #source_log) GROUP BY key HAVING count(*) >= ? ORDER BY 2 DESC, 1")
	err := b.db.EachWhile(sql, func(stmt *sqlite3.Stmt) bool {
		var r *row
		if r, loadErr = b.cachedOrStored(stmt.ColumnText(0)); loadErr == nil && !b.hasOpenLedger(r) {
			stats.LongestKey, stats.LongestEvents = r.key, uint64(stmt.ColumnInt64(1))
		}
		return loadErr == nil && stats.LongestEvents == 0
	}, dryrun.WideRowEvents)
	return cmp.Or(loadErr, err)
}
