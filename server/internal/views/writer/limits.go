package writer

import (
	"context"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/views/schema"
)

// Limits on age and count hide events without a change of the stream's life. Folding a row again
// for each append would be too dear, so a limited stream is looked at limitsPause after it may
// have changed. A build that is late by more than five seconds answers no query. Together that
// keeps the ten seconds that are promised.
const (
	limitsPause = 4 * time.Second

	streamsAtOnce = 128
)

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

func (b *build) isDue(s engine.Sight) bool { return b.Due != 0 && b.Due <= s.Now().UnixMicro() }

// beginReview makes the build overdue at once. Until the review ends, only some streams have the new
// limits, and a query would get totals that were never true.
func (b *build) beginReview(s engine.Sight, changed time.Time) {
	overdue := s.Now().Add(-2 * schema.LimitsGrace)
	b.Review = schema.Review{Due: earlier(b.Review.Due, min(changed.UnixMicro(), overdue.UnixMicro()))}
	b.Due = earlier(b.Due, b.Review.Due)
}

// gathersRefolds reports whether the rows that were reset should wait for more streams. With a key, those
// may reset the same rows. Streams that fall due meanwhile are left for later, so that this ends.
func (b *build) gathersRefolds() bool {
	return b.Refolds && b.HasKey() && b.Due != 0 && b.Due <= b.GathersUntil
}

// applyLimits examines some of the streams that are due.
func (b *build) applyLimits(ctx context.Context, s engine.Sight) (err error) {
	if !b.Refolds {
		b.GathersUntil = s.Now().UnixMicro()
	}
	var streams []string
	if b.Review.Due != 0 {
		streams, err = b.nextInReview(ctx, s)
	} else {
		err = b.db.Each(b.Statement("SELECT stream FROM #cuts WHERE due > 0 AND due <= ? ORDER BY due LIMIT ?"),
			func(stmt *sqlite3.Stmt) { streams = append(streams, stmt.ColumnText(0)) }, s.Now().UnixMicro(), streamsAtOnce)
	}
	if err == nil && b.Review.Due != 0 && b.Additive != nil {
		streams, err = b.queueByPosition(s, streams)
	}
	if err == nil {
		_, err = b.examine(ctx, s, streams, s.Now(), func(string, cut, engine.Visible) (bool, error) { return true, nil })
	}
	if err != nil {
		return err
	}
	return b.db.Each(b.Statement("SELECT min(due) FROM #cuts WHERE due > 0"), func(stmt *sqlite3.Stmt) { b.Due = earlier(b.Review.Due, stmt.ColumnInt64(0)) })
}

// queueByPosition makes the streams whose cuts must move due just before the review, in the order of
// the log, and returns the others. In the order of their names, each event would edit another page.
func (b *build) queueByPosition(s engine.Sight, streams []string) (others []string, _ error) {
	const spreadMicros = 100_000
	visible, err := s.Visible(streams)
	if err != nil {
		return nil, err
	}
	for i, stream := range streams {
		held, err := b.cutOf(stream)
		if err != nil {
			return nil, err
		}
		if held.first == visible[i].First {
			others = append(others, stream)
			continue
		}
		first, due := min(held.first, visible[i].First), b.Review.Due
		for position, err := range s.Positions(stream, first, first+1, s.Head()) {
			if err != nil {
				return nil, err
			}
			due -= int64((s.Head() - position) * spreadMicros / s.Head())
		}
		if err := b.db.Run(b.Statement("REPLACE INTO #cuts VALUES (?, ?, ?)"), stream, held.first, earlier(held.due, due)); err != nil {
			return nil, err
		}
	}
	return others, nil
}

func (b *build) nextInReview(ctx context.Context, s engine.Sight) (streams []string, _ error) {
	for _, prefix := range b.Follows {
		for info, err := range b.engine.Streams(ctx, firn.StreamQuery{Prefix: prefix, After: b.Review.After, Limit: streamsAtOnce}, s.Now()) {
			if err != nil {
				return nil, err
			}
			streams = append(streams, info.Name)
		}
		if len(streams) > 0 {
			b.Review.After = streams[len(streams)-1]
			return streams, nil
		}
	}
	b.Review = schema.Review{}
	return nil, nil
}

// expedite makes every limited stream due by a time.
func (b *build) expedite(by int64) error {
	if b.Due != 0 {
		b.Due = min(b.Due, by)
	}
	return b.db.Run(b.Statement("UPDATE #cuts SET due = ?1 WHERE due > 0 AND due > ?1"), by)
}
