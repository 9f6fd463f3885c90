package writer

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/views/definition"
)

// cut is where a build takes a stream to begin.
type cut struct {
	first firn.Revision
	due   int64 // when to look at the stream again, in µs; 0: when its life changes
}

// visible returns the events that are to be folded. First it moves the cuts of streams whose
// life changes among the entries, or that have hidden events among them.
func (b *build) visible(ctx context.Context, s engine.Sight, entries []definition.Entry) (events []*definition.Entry, err error) {
	var cuts map[string]cut
	if s.MayHide() {
		if cuts, err = b.judge(ctx, s, entries); err != nil {
			return nil, err
		}
	}
	return afterCuts(entries, cuts), nil
}

// afterCuts returns the events that the cuts of their streams leave.
func afterCuts(entries []definition.Entry, cuts map[string]cut) []*definition.Entry {
	events := make([]*definition.Entry, 0, len(entries))
	for i := range entries {
		// An event after the cut is gone only if it was hidden and scavenged after this sight
		// was taken. Its row is folded again when the build learns of that.
		if e, c := &entries[i], cuts[entries[i].Stream]; !e.Change && !e.Gone && e.Revision >= c.first {
			e.Partial = c.first > 0
			events = append(events, e)
		}
	}
	return events
}

// judge returns the cuts of the entries' streams.
func (b *build) judge(ctx context.Context, s engine.Sight, entries []definition.Entry) (map[string]cut, error) {
	var streams []string
	revisions, changed := map[string][]firn.Revision{}, map[string]bool{}
	since := s.Now()
	for i := range entries {
		e := &entries[i]
		if !e.Gone && e.Time.Before(since) {
			since = e.Time
		}
		stream := e.Stream
		if e.Change {
			var life firn.Life
			var isLife bool
			stream, life, isLife = firn.LifeOf(&e.Event)
			if limits, ok := life.(firn.Limits); ok && e.Position > b.Began && slices.Contains(b.Categories, limits.Category) {
				b.beginReview(s, e.Time)
			}
			if !isLife || !b.FollowsStream(stream) {
				continue
			}
		}
		if revisions[stream] == nil && !changed[stream] {
			streams = append(streams, stream)
		}
		if e.Change {
			changed[stream] = true
		} else {
			revisions[stream] = append(revisions[stream], e.Revision)
		}
	}
	return b.examine(ctx, s, streams, since, func(stream string, held cut, now engine.Visible) (bool, error) {
		hidden := func(r firn.Revision) bool { return r >= held.first && r < now.First }
		return changed[stream] || slices.ContainsFunc(revisions[stream], hidden), nil
	})
}

// examine compares the cuts of streams with what is visible. It moves those that cannot wait,
// notes when to look at each stream again, and returns the cuts. since is the time of the oldest
// event that is new to the build.
func (b *build) examine(ctx context.Context, s engine.Sight, streams []string, since time.Time, urgent func(string, cut, engine.Visible) (bool, error)) (map[string]cut, error) {
	visible, err := s.Visible(streams)
	if err != nil {
		return nil, err
	}
	cuts := make(map[string]cut, len(streams))
	for i, stream := range streams {
		held, err := b.cutOf(stream)
		if err != nil {
			return nil, err
		}
		next := held
		isUrgent, err := urgent(stream, held, visible[i])
		if err != nil {
			return nil, err
		}
		if isUrgent {
			next = cut{first: visible[i].First}
		}
		next.due = earlier(next.due, nextLook(s, next, visible[i], since))
		if next.first != held.first {
			err = b.moveCut(ctx, s, stream, held.first, next.first)
		}
		if err == nil && isUrgent && b.NotesTruncations && max(held.first, next.first) > 0 {
			err = b.noteTruncated(s, stream, next.first, visible[i])
		}
		if err == nil && next != held {
			b.Due = earlier(b.Due, next.due)
			b.cutsStored++
			err = b.db.Run(b.Statement("REPLACE INTO #cuts VALUES (?, ?, ?)"), stream, next.first, next.due)
		}
		if err != nil {
			return nil, err
		}
		cuts[stream] = next
	}
	return cuts, nil
}

func (b *build) cutOf(stream string) (c cut, err error) {
	err = b.db.Each(b.Statement("SELECT first, due FROM #cuts WHERE stream = ?"), func(stmt *sqlite3.Stmt) {
		c = cut{firn.Revision(stmt.ColumnInt64(0)), stmt.ColumnInt64(1)}
	}, stream)
	return c, err
}

// moveCut edits the rows that a stream's new beginning changes, or has them folded again.
func (b *build) moveCut(ctx context.Context, s engine.Sight, stream string, from, to firn.Revision) error {
	if !b.HasKey() {
		if free, err := b.hidesNothingFolded(stream, from, to); free || err != nil {
			return err
		}
		return b.reset(stream, int64(to))
	}
	if b.DependsOnEarlier() {
		return b.rerouteStream(ctx, s, stream, from, to)
	}
	if to < from {
		if err := b.addSources(ctx, s, stream, to, from); err != nil {
			return err
		}
	}
	end := max(from, to)
	if from == 0 || to == 0 { // _partial changes for all of them
		end = math.MaxInt64
	}
	if err := b.reviseRowsOf(s, stream, min(from, to), end, to); err != nil {
		return err
	}
	return b.dropRoutes(stream, 0, to)
}

// dropRoutes forgets where some revisions of a stream went. Their rows must have been revised.
func (b *build) dropRoutes(stream string, from, end firn.Revision) error {
	if err := b.db.Run(b.Statement("DELETE FROM #sources WHERE stream = ? AND revision >= ? AND revision < ?"), stream, from, end); err != nil {
		return err
	}
	if err := b.dropRouteMarks(stream, from, end); err != nil {
		return err
	}
	if err := b.dropKeyless(stream, from, end); err != nil {
		return err
	}
	return b.dropFailures("DELETE FROM #failures WHERE key IS NULL AND stream = ? AND revision >= ? AND revision < ?", stream, from, end)
}

// addSources records the keys of old events, such as those that a raised limit has brought back.
func (b *build) addSources(ctx context.Context, s engine.Sight, stream string, from, end firn.Revision) error {
	return b.eachKept(ctx, s, stream, from, end, func(e *definition.Entry) error {
		e.Partial = from > 0
		return b.restoreSource(ctx, e)
	})
}

// eachKept calls use for the kept events among some revisions of a stream.
func (b *build) eachKept(ctx context.Context, s engine.Sight, stream string, from, end firn.Revision, use func(*definition.Entry) error) error {
	for stored, err := range b.kept(ctx, s, stream, from, end) {
		var e definition.Entry
		if err == nil {
			e.Event, err = b.decoder.Stored(&stored)
		}
		if err == nil {
			err = use(&e)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// dropFailures is a part of every change by which events leave rows or keys.
func (b *build) dropFailures(sql string, args ...any) error {
	if err := b.db.NoteResidue(); err != nil {
		return err
	}
	err := b.db.Run(b.Statement(sql), args...)
	b.Failed -= b.db.Changes()
	b.changes++
	return err
}
