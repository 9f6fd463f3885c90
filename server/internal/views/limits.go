package views

import (
	"context"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// Limits on age and count hide events without a change of the stream's life. Folding a row again
// for each append would be too dear, so a limited stream is looked at limitsPause after it may
// have changed. A build that is late by more than limitsGrace answers no query. Together that
// keeps the ten seconds that are promised.
const (
	limitsPause = 4 * time.Second
	limitsGrace = 5 * time.Second

	streamsAtOnce = 128
)

// review is a pass over all streams of a build, after a category's limits have changed.
type review struct {
	due   int64  // 0: there is none
	after string // the last stream that was examined
}

// earlier returns the earlier of two times, of which 0 is never.
func earlier(a, b int64) int64 {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// nextLook returns when to look at a stream's cut again; 0: at its next event. If the cut is out of
// date, it has been since at the earliest.
func nextLook(s engine.Sight, c cut, v engine.Visible, since time.Time) int64 {
	switch {
	case c.first != v.First:
		return min(since.UnixMicro(), s.Now().UnixMicro()) + limitsPause.Microseconds()
	case v.Expires.IsZero():
		return 0
	}
	return max(s.Now().Add(limitsPause).UnixMicro(), v.Expires.UnixMicro())
}

func (b *build) isDue(s engine.Sight) bool { return b.due != 0 && b.due <= s.Now().UnixMicro() }

// overdue reports whether limits may have hidden events for longer than a query may see them.
func (p *progress) overdue(now time.Time) bool {
	return p.due != 0 && p.due < now.Add(-limitsGrace).UnixMicro()
}

func (b *build) beginReview(s engine.Sight, changed time.Time) {
	b.review = review{due: earlier(b.review.due, min(changed.UnixMicro(), s.Now().UnixMicro()))}
	b.due = earlier(b.due, b.review.due)
}

// applyLimits examines some of the streams that are due.
func (b *build) applyLimits(ctx context.Context, s engine.Sight) (err error) {
	var streams []string
	if b.review.due != 0 {
		streams, err = b.nextInReview(ctx, s)
	} else {
		err = b.db.each(b.statement("SELECT stream FROM #cuts WHERE due > 0 AND due <= ? ORDER BY due LIMIT ?"),
			func(stmt *sqlite3.Stmt) { streams = append(streams, stmt.ColumnText(0)) }, s.Now().UnixMicro(), streamsAtOnce)
	}
	if err == nil {
		_, err = b.examine(ctx, s, streams, s.Now(), func(string, cut, engine.Visible) bool { return true })
	}
	if err != nil {
		return err
	}
	return b.db.each(b.statement("SELECT min(due) FROM #cuts WHERE due > 0"), func(stmt *sqlite3.Stmt) { b.due = earlier(b.review.due, stmt.ColumnInt64(0)) })
}

func (b *build) nextInReview(ctx context.Context, s engine.Sight) (streams []string, _ error) {
	for _, prefix := range b.Follows {
		for info, err := range b.engine.Streams(ctx, firn.StreamQuery{Prefix: prefix, After: b.review.after, Limit: streamsAtOnce}, s.Now()) {
			if err != nil {
				return nil, err
			}
			streams = append(streams, info.Name)
		}
		if len(streams) > 0 {
			b.review.after = streams[len(streams)-1]
			return streams, nil
		}
	}
	b.review = review{}
	return nil, nil
}

// expedite makes every limited stream due by a time.
func (b *build) expedite(by int64) error {
	if b.due != 0 {
		b.due = min(b.due, by)
	}
	return b.db.exec(b.statement("UPDATE #cuts SET due = ?1 WHERE due > 0 AND due > ?1"), by)
}
