package writer

import (
	"context"
	"errors"
	"fmt"
	"hash"
	"hash/fnv"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/views/past"
	"github.com/firndb/firn/server/internal/views/schema"
)

const (
	verifiedRows = 100 // of each view
	verifyLasts  = 2 * time.Second
)

// Verify folds random rows again. It returns what was wrong; the views are then built again.
func (w *Writer) Verify(ctx context.Context) (faults []string, err error) {
	err = w.do(ctx, func() error {
		if err := schema.Guarded(func() error { return w.verifyRows(ctx) }); err != nil {
			if w.failed(err); schema.NeedsNewFile(err) {
				faults = append(faults, "the views are being rebuilt: "+err.Error())
			}
		}
		return nil
	})
	return faults, errors.Join(err, ctx.Err())
}

func (w *Writer) verifyRows(ctx context.Context) error {
	if w.db == nil {
		return nil
	}
	s, begun := w.engine.Sight(w.now()), time.Now()
	scavenged, _ := w.engine.Scavenged()
	hasTime := func() bool { return time.Since(begun) < verifyLasts && ctx.Err() == nil }
	for _, b := range w.builds {
		if b.Outdated || b.pass != nil || w.isPaused(b) {
			continue
		}
		err := w.transact(s, func() error {
			if err := b.truncatePast(); err != nil {
				return err
			}
			return b.flush()
		})
		if err != nil {
			return err
		}
		if err := b.verifyGaps(); err != nil {
			return err
		}
		// A build that lags may still have rows of events that are gone.
		if mayDiffer := b.Refolds || scavenged > b.Position || scavenged > 0 && b.Due != 0; mayDiffer {
			continue
		}
		if err := b.verifySample(context.WithoutCancel(ctx), s, hasTime); err != nil {
			return err
		}
	}
	return nil
}

// verifySample folds random rows again, and undoes that. So a long row can be given up halfway, and
// queries never wait for the rest of it. The build must be flushed.
func (b *build) verifySample(ctx context.Context, s engine.Sight, hasTime func() bool) error {
	if err := b.db.Exec("BEGIN IMMEDIATE"); err != nil {
		return err
	}
	before, changes := b.Progress, b.changes
	var keys []string
	err := b.db.Each(b.Statement("SELECT key FROM (SELECT key FROM #rows LIMIT 1000000) ORDER BY random() LIMIT ?"),
		func(stmt *sqlite3.Stmt) { keys = append(keys, stmt.ColumnText(0)) }, verifiedRows)
	for i := 0; i < len(keys) && err == nil && hasTime(); i++ { // a row whose events are out of reach is left out
		_, err = b.undoIfArchiveFails(func() error { return b.verifyRow(ctx, s, keys[i], hasTime) })
	}
	if err != nil {
		return err // closing the file rolls it back
	}
	b.Progress, b.changes = before, changes
	b.forgetDeferred()
	return b.db.Exec("ROLLBACK")
}

// verifyGaps compares the counts of a build with its tables.
func (b *build) verifyGaps() error {
	var stored [3]int64
	err := b.db.Each(b.Statement(schema.GapsSince), func(stmt *sqlite3.Stmt) {
		stored = [3]int64{stmt.ColumnInt64(0), stmt.ColumnInt64(1), stmt.ColumnInt64(2)}
	}, firn.Position(0))
	if !b.DatesPartials() { // then only the rows themselves say which are partial
		stored[1] = b.Partial
	}
	if counted := [3]int64{b.Failed, b.Partial, b.Keyless}; err == nil && counted != stored {
		return fmt.Errorf("%w: the view %s counts %d failed rows, partial rows and events without a key, but has %d", schema.ErrStale, b.Name, counted, stored)
	}
	return err
}

// rowDigest is a hash of the values of a row.
type rowDigest struct{ hash.Hash64 }

func (d rowDigest) ResultInt64(n int64)       { fmt.Fprintf(d, "%d,", n) }
func (d rowDigest) ResultFloat(f float64)     { fmt.Fprintf(d, "%g,", f) }
func (d rowDigest) ResultRawText(text []byte) { fmt.Fprintf(d, "%d:%s", len(text), text) }

// digestRow returns a hash of a row and its versions. Of the older versions it takes only the positions.
func (b *build) digestRow(key string) (uint64, error) {
	const withValues = 1000
	digest := rowDigest{fnv.New64a()}
	err := b.db.Each(b.sql.Load, func(stmt *sqlite3.Stmt) {
		for i := range stmt.ColumnCount() - 2 { // a refold changes trail and last_source
			digest.ResultRawText(stmt.ColumnRawText(i))
		}
	}, key)
	if err != nil {
		return 0, err
	}
	r, err := b.loadRow(key, false)
	if err != nil {
		return 0, err
	}
	if err := b.verifyWords(r); err != nil {
		return 0, err
	}
	walk := past.NewRowWalk(b.blobs.Tables(b.Layout))
	walk.Start(key, &r.trail, past.After(b.Horizon), true)
	for n := 0; err == nil && b.History; n++ {
		var v *past.Version
		if v, err = walk.Next(); v == nil {
			break
		}
		fmt.Fprint(digest, v.Since, v.Until, v.Partial)
		for i := 0; i < len(b.Columns) && n < withValues && err == nil; i++ {
			err = v.Column(i, digest)
		}
	}
	return digest.Sum64(), err
}

// verifyRow folds a row again, and compares. If the time ends first, it leaves the row unfinished.
func (b *build) verifyRow(ctx context.Context, s engine.Sight, key string, hasTime func() bool) error {
	before, err := b.digestRow(key)
	var start cut
	if err == nil && !b.HasKey() {
		start, err = b.cutOf(key)
	}
	if err == nil {
		err = b.reset(key, int64(start.first))
	}
	for err == nil && b.Refolds && hasTime() {
		err = b.refold(ctx, s)
	}
	if err == nil {
		err = b.flush()
	}
	if err != nil || b.Refolds {
		return err
	}
	after, err := b.digestRow(key)
	// The row has yet to change if the build has not reached the last erasure.
	if err == nil && after != before && b.engine.ErasedAt() <= b.Position {
		err = fmt.Errorf("%w: the row %.64q of the view %s does not match its events", schema.ErrStale, key, b.Name)
	}
	return err
}
