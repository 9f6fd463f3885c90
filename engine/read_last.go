package engine

import (
	"context"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// latestMatches is how many matches show in which categories a query's events are.
const latestMatches = 1000

// CheckLast returns an ErrProgram if the last event that ever matched a condition is hidden, or may
// have been removed; see [firn.Command].Last. Otherwise it returns the ids of the receipts that the
// append of these writes must leave for later checks.
func (e *Engine) CheckLast(ctx context.Context, c *firn.Condition, writes []command.Write, now time.Time) (receipts []firn.ID, _ error) {
	if c.Stream != "" {
		return nil, e.checkLastInStream(ctx, c, now)
	}
	last, err := e.lastMatch(ctx, c, now)
	if err != nil {
		return nil, err
	}
	streams, err := e.matchingStreams(c, writes)
	if err != nil {
		return nil, err
	}
	kind := sequenceKindOf(c.FailIfEventsMatch)
	if receipts, err = e.missingReceipts(kind.receipts(last.position, streams)); err != nil {
		return nil, err
	}
	if removed, err := e.removedSince(last.position); !removed || err != nil {
		return receipts, err
	}
	if err := e.checkSuccessors(ctx, c, kind, last); err != nil {
		return nil, err
	}
	if decided, err := e.isDecided(kind, last, streams); decided || err != nil {
		return receipts, err
	}
	matches, err := e.keptMatches(ctx, c, latestMatches)
	if err != nil {
		return nil, err
	}
	for _, m := range matches {
		streams = append(streams, m.Stream)
	}
	return receipts, e.checkCategories(ctx, c, streams, last.position)
}

func (e *Engine) checkLastInStream(ctx context.Context, c *firn.Condition, now time.Time) error {
	if sure, err := e.showsLastMatch(ctx, c, now); sure || err != nil {
		return err
	}
	last, err := e.lastMatch(ctx, c, now)
	if err != nil {
		return err
	}
	return e.checkCategories(ctx, c, []string{c.Stream}, last.position)
}

// lastMatch returns the last match that is not scavenged, or the zero value. It fails if that is hidden.
func (e *Engine) lastMatch(ctx context.Context, c *firn.Condition, now time.Time) (keptMatch, error) {
	found, err := e.keptMatches(ctx, c, 1)
	if len(found) == 0 || err != nil {
		return keptMatch{}, err
	}
	last := found[0]
	hidden, err := e.Hidden([]Place{last.Place}, now)
	if err == nil && hidden[0] {
		err = firn.LastHidden(last.Stream, last.position)
	}
	return last, err
}

// showsLastMatch reports whether a condition's stream has a visible match, or hides nothing. What a
// stream hides is always older than what it shows.
func (e *Engine) showsLastMatch(ctx context.Context, c *firn.Condition, now time.Time) (bool, error) {
	hidden, err := e.Hidden([]Place{{Stream: c.Stream}}, now)
	if err != nil || !hidden[0] {
		return true, err
	}
	for _, err := range e.Records(ctx, firn.Query{Stream: c.Stream, Match: c.FailIfEventsMatch, Backwards: true, Limit: 1}, now) {
		return err == nil, nil // a stream that cannot be read is searched with its hidden events
	}
	return false, nil
}

type keptMatch struct {
	Place
	position  firn.Position
	appendEnd firn.Position // of the last event of its append
}

// keptMatches returns the latest events that match and are not scavenged, newest first.
func (e *Engine) keptMatches(ctx context.Context, c *firn.Condition, most int) (found []keptMatch, _ error) {
	q := firn.Query{Category: c.Category, Match: c.FailIfEventsMatch, Backwards: true}
	q.All = c.Category == ""
	if prefix := c.Stream + c.Prefix; prefix != "" {
		q.StreamPrefixes = []string{prefix}
	}
	if c.Stream == "" {
		q.Limit = uint64(most)
	}
	for stored, err := range e.RecordsWithHidden(ctx, q) {
		if err != nil {
			return nil, err
		}
		if !c.Covers(stored.Stream) {
			continue
		}
		n, _, err := record.ParseNode(stored.Stream, stored.Bytes)
		if err != nil {
			return nil, err
		}
		appendEnd := n.Position + firn.Position(n.Count-1-n.Index)
		if found = append(found, keptMatch{Place{stored.Stream, uint64(n.Revision)}, n.Position, appendEnd}); len(found) == most {
			break
		}
	}
	return found, nil
}

// removedSince reports whether there was a scavenge or an erasure after a position.
func (e *Engine) removedSince(p firn.Position) (removed bool, err error) {
	err = e.store.WithNewest(func(l *lookup.Reader) error {
		erased, err := hasEventsAfter(l, firn.ErasuresStream, p, 0)
		removed = erased || l.State.ScavengedAt() > p
		return err
	})
	return removed, err
}

// hasEventsAfter reports whether a stream has an event after a position. Unless below is 0, only
// revisions below it count.
func hasEventsAfter(l *lookup.Reader, stream string, p firn.Position, below uint64) (bool, error) {
	first, err := l.NextAt(stream, p)
	if err == nil && below == 0 {
		below, err = l.NextAt(stream, l.State.Progress.Head)
	}
	return first < below, err
}

// matchingStreams returns the stream of each event in writes that matches a condition.
func (e *Engine) matchingStreams(c *firn.Condition, writes []command.Write) (streams []string, _ error) {
	q, err := compile(e.store.State(), c.FailIfEventsMatch, false)
	if err != nil {
		return nil, err
	}
	for _, w := range writes {
		for _, b := range w.Records {
			d, err := record.ParseDraft(b)
			if stream := string(w.Stream); err == nil && c.Covers(stream) && q.Matches(stream, &d) {
				streams = append(streams, stream)
			}
		}
	}
	return streams, nil
}

// checkCategories is for a sequence without receipts. It takes each removed event after a position for
// a match, if it is in the category of one of the streams.
func (e *Engine) checkCategories(ctx context.Context, c *firn.Condition, streams []string, after firn.Position) error {
	lostAny := func(l *lookup.Reader, stream string) (bool, error) { return removedAfter(l, stream, after) }
	checked := map[string]bool{}
	for _, stream := range streams {
		category := firn.LastCategory(stream)
		if checked[category] {
			continue
		}
		checked[category] = true
		if err := e.checkNoneRemoved(ctx, c, category, after, lostAny); err != nil {
			return err
		}
	}
	return nil
}

// checkNoneRemoved returns an error if one of a condition's streams in a category has lost a match. It asks
// lostMatch about each stream that may have lost an event after a position.
func (e *Engine) checkNoneRemoved(ctx context.Context, c *firn.Condition, category string, after firn.Position, lostMatch func(*lookup.Reader, string) (bool, error)) error {
	prefix := c.Stream + c.Prefix
	if category != "" && len(prefix) <= len(category) {
		prefix = category + "-"
	}
	check := func(l *lookup.Reader, stream string) error {
		if !c.Covers(stream) || firn.LastCategory(stream) != category {
			return nil
		}
		removed, err := lostMatch(l, stream)
		if removed && err == nil {
			return firn.LastMayBeRemoved(stream)
		}
		return err
	}
	state, anyMayExpire := e.store.State(), false
	err := e.store.WithReader(ctx, state, func(l *lookup.Reader) error {
		scavenged, err := l.Retention(firn.Category(prefix), lookup.Bound{})
		anyMayExpire = scavenged.ByCount || scavenged.Expired > after
		if anyMayExpire || err != nil {
			return err
		}
		return e.eachChanged(ctx, l, prefix, func(stream string) error { return check(l, stream) })
	})
	if !anyMayExpire || err != nil {
		return err
	}
	// StreamNames enters the store itself. Entering it twice would deadlock with Close.
	for stream, err := range e.StreamNames(ctx, firn.StreamQuery{Prefix: prefix}) {
		if err == nil {
			err = e.store.WithReader(ctx, state, func(l *lookup.Reader) error { return check(l, stream) })
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// removedAfter reports whether a stream had an event after a position that was scavenged, or erased with it.
func removedAfter(l *lookup.Reader, stream string, p firn.Position) (bool, error) {
	_, life, err := l.Life(stream, l.State.Progress.Head)
	if err != nil {
		return false, err
	}
	if life != nil && life.Tombstoned > 0 && life.Erased > 0 {
		return hasEventsAfter(l, stream, p, 0)
	}
	gone, err := l.Gone(stream, life)
	if err != nil || gone == 0 {
		return false, err
	}
	return hasEventsAfter(l, stream, p, gone)
}

// eachChanged visits the streams with a prefix that were ever deleted, truncated or otherwise changed.
func (e *Engine) eachChanged(ctx context.Context, l *lookup.Reader, prefix string, visit func(stream string) error) error {
	it, err := pebbledb.PrefixIter(l.DB, keys.PrefixLife)
	if err != nil {
		return err
	}
	defer it.Close()
	previous := ""
	for ok := it.SeekGE(keys.AppendLifePrefix(nil, prefix)); ok; ok = it.Next() {
		if err := e.store.Interrupted(ctx); err != nil {
			return err
		}
		stream, _, err := lookup.LifeUnder(it)
		if err != nil || !strings.HasPrefix(stream, prefix) {
			return err
		}
		if stream == previous {
			continue
		}
		previous = stream
		if err := visit(stream); err != nil {
			return err
		}
	}
	return it.Error()
}
