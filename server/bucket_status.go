package server

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/server/internal/metrics"
	"github.com/firndb/firn/server/wire"
)

func wireBucket(s *continuous.Status) *wire.BucketStatus {
	if s == nil {
		return nil
	}
	b := &wire.BucketStatus{
		URL: s.URL, Endpoint: s.Endpoint, Keep: s.Keep, Lag: s.Lag, Upload: s.Upload, Base: s.Base,
		Stranded: s.Stranded, Trouble: s.Trouble, Advice: cmp.Or(s.Advice, s.Notice),
		Checked: s.Checked, Unopened: uint64(s.Unopened), Loss: s.Loss, LossFound: s.LossFound, Claim: s.Claim,
	}
	for _, span := range s.Spans {
		b.Spans = append(b.Spans, wire.BucketSpan{From: span.From.Position, FromTime: span.From.Time, To: span.To.Position, ToTime: span.To.Time})
	}
	return b
}

// backupFigures sets the metrics of backups.
func (n *Node) backupFigures(f *metrics.Figures) {
	s, single := n.backupStatus()
	now := n.env.Now()
	if s != nil {
		f.Bucket = &metrics.Bucket{Lag: s.Lag, Trouble: s.Trouble != "" || s.Advice != ""}
		f.Bucket.CheckAge, f.Bucket.LossAge = ageOf(s.Checked, now), ageOf(s.LossFound, now)
	}
	f.BackupAge = ageOf(lastBackup(s, single, now), now)
}

// ageOf returns nil for the zero time.
func ageOf(t, now time.Time) *time.Duration {
	if t.IsZero() {
		return nil
	}
	return new(max(0, now.Sub(t)))
}

// lastBackup returns the latest moment that a backup of either kind can restore; zero if
// there is none.
func lastBackup(s *continuous.Status, single, now time.Time) time.Time {
	var newest time.Time
	switch {
	case s == nil || s.Base.IsZero() || s.Checked.IsZero():
	case s.Stranded:
		newest = s.Base
		if n := len(s.Spans); n > 0 && s.Spans[n-1].To.Time.After(newest) {
			newest = s.Spans[n-1].To.Time
		}
	case s.Trouble != "" && s.Lag > 0: // the lag begins again when a node restarts
		newest = s.Upload
	default:
		newest = now.Add(-s.Lag)
	}
	if s != nil && s.Trouble != "" && s.Intact.Before(newest) { // nothing later was observed
		newest = s.Intact
	}
	if single.After(newest) {
		return single
	}
	return newest
}

// PurgeBucket says what the bucket still holds after a purge; see [service.Node].
func (h host) PurgeBucket(ctx context.Context, drop bool, alive func()) (_ *wire.PurgedBucket, url string, err error) {
	p, err := h.purgeBucket(ctx, drop, alive)
	if p == nil {
		return nil, "", err
	}
	return &wire.PurgedBucket{Until: p.Until, Others: p.Others, Dropped: drop && p.NotDropped == "", NotDropped: p.NotDropped}, p.URL, nil
}

// UploadErasures is [continuous.Backer.AwaitErasures]; see [service.Node].
func (h host) UploadErasures(ctx context.Context) {
	if r, err := h.current(); err == nil && r.backer != nil {
		r.backer.AwaitErasures(ctx)
		r.backer.RefreshOthers(ctx)
	}
}

// NameOtherHistories replaces those that an erasure has recorded with those that the bucket has at
// present; see [service.Node].
func (h host) NameOtherHistories(e *firn.Erasure) {
	r, err := h.current()
	if err != nil || r.backer == nil {
		return
	}
	var purged time.Time
	if e.Purged() && len(e.Nodes) > 0 {
		purged = slices.MaxFunc(e.Nodes, func(a, b firn.ErasureNode) int { return a.Purged.Compare(b.Purged) }).Purged
	}
	if keeping, isKnown := r.backer.HistoriesKeeping(purged); isKnown {
		e.OtherHistories = keeping
	}
}
