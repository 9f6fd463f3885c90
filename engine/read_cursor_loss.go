package engine

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// A source cannot say what it has lost: a removed event leaves no trace in the index of tags. So a
// cursor finds its losses from the other side. It asks which streams have changed, and whether
// the change reaches an event that the read selects and has not passed. Where that can no longer
// be known, because the event's bytes are removed, the event counts as lost.

// removedBetween reports whether there was a scavenge or an erasure between two states.
func removedBetween(before, now *lookup.State) bool {
	return before.ScavengedAt() != now.ScavengedAt() || before.ErasedAt != now.ErasedAt
}

// findLoss sets lostAt from what has happened between two states.
func (c *cursor) findLoss(ctx context.Context, before, now *lookup.State) error {
	check := func(stream string) error {
		return c.engine.store.WithReader(ctx, now, func(l *lookup.Reader) error { return c.findLossIn(ctx, l, stream) })
	}
	switch {
	case c.query.Stream != "":
		return check(c.query.Stream)
	case before.ScavengedAt() != now.ScavengedAt():
		return c.engine.store.WithReader(ctx, now, func(l *lookup.Reader) error { return c.findScavenged(ctx, l) })
	}
	return c.eachChangedStream(ctx, before.Progress.Head, now.Progress.Head, check)
}

// eachChangedStream visits the read's streams that were truncated, tombstoned or erased between two
// positions.
func (c *cursor) eachChangedStream(ctx context.Context, after, through firn.Position, visit func(stream string) error) error {
	f, err := c.engine.FollowWithHidden(firn.Query{
		All: true, System: true, StreamPrefixes: []string{firn.LifeStream("")}, From: firn.PositionPoint(after + 1),
		Types: []string{firn.TypeTruncated, firn.TypeTombstoned, firn.TypeErased},
	}, through)
	if err != nil {
		return err
	}
	defer f.Rest()
	streams := scopeOf(c.query)
	for {
		batch, err := f.Next(ctx, time.Time{})
		if err != nil || batch.Head {
			return err
		}
		for _, change := range batch.Events {
			stream, ok := strings.CutPrefix(change.Stream, firn.LifeStream(""))
			if !ok || !streams.wants(stream) {
				continue
			}
			if err := visit(stream); err != nil {
				return err
			}
		}
	}
}

// findScavenged is findLoss after a scavenge, which names no streams. It can have reached those that
// have limits, or were changed after the read's bound.
func (c *cursor) findScavenged(ctx context.Context, l *lookup.Reader) error {
	it, err := pebbledb.PrefixIter(l.DB, keys.PrefixLife)
	if err != nil {
		return err
	}
	defer it.Close()
	streams, previous := scopeOf(c.query), ""
	for ok := it.First(); ok; ok = it.Next() {
		if err := c.engine.store.Interrupted(ctx); err != nil {
			return err
		}
		name, life, err := lookup.LifeUnder(it)
		if err != nil {
			return err
		}
		mayHideMore := life.MaxAge > 0 || life.MaxCount > 0 || life.Position > c.bound.Position
		if !mayHideMore || name == previous {
			continue
		}
		previous = name
		category, isCategory := strings.CutPrefix(name, keys.CategoryLimit)
		switch {
		case isCategory && streams.overlaps(category):
			err = c.findLossInCategory(ctx, l, category)
		case !isCategory && streams.wants(name):
			err = c.findLossIn(ctx, l, name)
		}
		if err != nil {
			return err
		}
	}
	return it.Error()
}

// checkedStreamsMax is the size of a category beyond which a check of each stream may cost far more
// than to read again.
const checkedStreamsMax = 10_000

func (c *cursor) findLossInCategory(ctx context.Context, l *lookup.Reader, category string) error {
	list := streamList{query: &firn.StreamQuery{Category: category}}
	names, err := list.names(l, checkedStreamsMax+1)
	if err != nil {
		return err
	}
	if len(names) > checkedStreamsMax {
		return c.loseAll(l)
	}
	streams := scopeOf(c.query)
	for _, name := range names {
		if !streams.wants(name) {
			continue
		}
		if err := c.findLossIn(ctx, l, name); err != nil {
			return err
		}
	}
	return nil
}

// findLossIn is findLoss for one stream. l reads the newer state.
func (c *cursor) findLossIn(ctx context.Context, l *lookup.Reader, stream string) error {
	if whole, err := l.NeverHidden(stream); whole || err != nil {
		return err
	}
	from, end, err := c.unreadRevisions(ctx, stream)
	if err != nil || from >= end {
		return err
	}
	readable := c.bound
	readable.WithHidden = readable.WithHidden || c.policy == failOnRemoval
	first, err := l.FirstVisible(stream, readable)
	if err != nil {
		return err
	}
	_, life, err := l.Life(stream, l.State.Progress.Head)
	if err != nil {
		return err
	}
	if life != nil && life.Tombstoned > 0 && c.policy != failOnRemoval { // also for a load
		first = end
	}
	erased := c.policy != failOnGap && life != nil && life.Erased > c.began.Progress.Head
	if !erased {
		end = min(end, first)
	}
	lost, err := c.firstLost(ctx, l, &storedSource{stream: stream, next: from, end: end}, first)
	if err != nil || lost == 0 {
		return err
	}
	if c.query.Backwards { // any later one may be lost too
		last, err := l.Node(stream, end-1)
		if err != nil {
			return err
		}
		lost = last.Position
	}
	c.lose(lost)
	return nil
}

// firstLost returns the position of the first event that the read may have selected, and that is
// erased or below a revision; 0 if there is none. Until a purge, src has erased events as they were.
func (c *cursor) firstLost(ctx context.Context, l *lookup.Reader, src *storedSource, visibleFrom uint64) (firn.Position, error) {
	for {
		if err := c.engine.store.Interrupted(ctx); err != nil {
			return 0, err
		}
		events, err := src.Fill(ctx, l, batchEvents)
		if err != nil || len(events) == 0 {
			return 0, err
		}
		for i := range events {
			found := &events[i]
			p := found.Node.Position
			if found.Stored == nil {
				return p, nil
			}
			d, err := record.ParseDraft(found.Client)
			if err != nil {
				return 0, keys.DamagedRecord(&found.Node, found.Stream, err)
			}
			changed := uint64(found.Node.Revision) < visibleFrom || d.Erased || l.State.Erased.Has(p)
			mayHaveMatched := d.Erased || c.matching.Matches(found.Stream, &d)
			if changed && mayHaveMatched && c.types.wants(d.Type) {
				return p, nil
			}
		}
	}
}

// unreadRevisions returns those of a stream that were visible when the read began, and that it has
// yet to pass. end is not included.
func (c *cursor) unreadRevisions(ctx context.Context, stream string) (from, end uint64, err error) {
	l := c.engine.store.NewReader(ctx, c.began)
	defer l.Close()
	left, err := c.unreadPositions(l)
	if err != nil || left.From > left.To {
		return 0, 0, err
	}
	if from, err = l.NextAt(stream, left.From-1); err != nil {
		return 0, 0, err
	}
	if end, err = l.NextAt(stream, left.To); err != nil {
		return 0, 0, err
	}
	if q := c.query; q.From.Kind() == firn.PointRevision {
		if start := uint64(q.From.Revision()); !q.Backwards {
			from = max(from, start)
		} else if start < end {
			end = start + 1
		}
	}
	first, err := l.FirstVisible(stream, c.bound)
	return max(from, first), end, err
}

func (c *cursor) unreadPositions(l *lookup.Reader) (lookup.Positions, error) {
	from := c.query.From
	if c.passed != 0 {
		from = firn.PositionPoint(lookup.Step(c.passed, c.query.Backwards))
	}
	return l.RangeFrom(from, c.query.Backwards, c.bound.Position)
}

func (c *cursor) lose(p firn.Position) {
	if c.lostAt == 0 || c.precedes(p, c.lostAt) {
		c.lostAt = p
	}
}

func (c *cursor) loseAll(l *lookup.Reader) error {
	left, err := c.unreadPositions(l)
	if err == nil && left.From <= left.To {
		c.lose(left.Start(c.query.Backwards))
	}
	return err
}

// endAtLoss returns the result of a read that has come to lostAt.
func (c *cursor) endAtLoss() error {
	q := c.query
	if q.Stream == "" || c.policy == failOnRemoval {
		return errLost(q.Stream)
	}
	if err := c.engine.Tombstoned(q.Stream); err != nil {
		return err
	}
	if c.policy == failOnGap && q.Backwards && c.returned > 0 {
		hidden, err := c.engine.hiddenAsOf(c.checked, c.bound, []Place{{Stream: q.Stream, Revision: uint64(c.last)}})
		if err != nil || !hidden[0] { // it has returned what a new read would
			return err
		}
	}
	return errLost(q.Stream)
}

// RetryAfterLoss repeats a read whose result nobody has seen yet, a few times, while it ends with
// ErrConflict.
func RetryAfterLoss(read func() error) error {
	for try := 1; ; try++ {
		if err := read(); !errors.Is(err, firn.ErrConflict) || try == readTries {
			return err
		}
	}
}

// errLost names a stream only for a read of that one: the caller may have no right to know another.
func errLost(stream string) error {
	if stream == "" {
		return firn.Errorf(firn.ErrConflict, "events were truncated, tombstoned, scavenged or erased during this read, so its result may be incomplete; read again from the start")
	}
	err := firn.Errorf(firn.ErrConflict, "events of stream %q were removed or erased during this read, so its result is incomplete; read again from the start", stream)
	err.Stream = stream
	return err
}
