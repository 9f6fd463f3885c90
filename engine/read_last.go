package engine

import (
	"context"
	"slices"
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

// LastCheck is the result of [Engine.CheckLast].
type LastCheck struct {
	Receipts  []firn.ID // which the append must leave for later checks
	Unchecked string    // see [firn.Appended].LastUnchecked
}

// CheckLast returns an ErrProgram if the last event that ever matched a condition is hidden, or may
// have been removed; see [firn.Command].Last. writes are those of the append.
func (e *Engine) CheckLast(ctx context.Context, c *firn.Condition, writes []command.Write, now time.Time) (check LastCheck, _ error) {
	if c.Stream != "" {
		return check, e.checkLastInStream(ctx, c, now)
	}
	last, err := e.lastMatch(ctx, c, now)
	if err != nil {
		return check, err
	}
	streams, err := e.matchingStreams(c, writes)
	if err != nil {
		return check, err
	}
	kind := sequenceKindOf(c.FailIfEventsMatch)
	if check.Receipts, err = e.missingReceipts(kind.receipts(last.position, streams)); err != nil {
		return check, err
	}
	if removed, err := e.removedSince(last.position); !removed || err != nil {
		return check, err
	}
	check.Unchecked, err = e.checkRemovals(ctx, c, kind, last, streams)
	return check, err
}

// checkRemovals fails if a removed event was probably the last match. Otherwise it returns a stream in
// which that is unlikely but possible, or "". streams are those of the new matching events.
func (e *Engine) checkRemovals(ctx context.Context, c *firn.Condition, kind sequenceKind, last keptMatch, streams []string) (unchecked string, _ error) {
	categories, err := e.matchCategories(ctx, c, streams)
	if err != nil {
		return "", err
	}
	successors, err := e.lostSuccessors(ctx, c, kind, last)
	if err != nil {
		return "", err
	}
	for _, stream := range successors {
		// All sequences of a kind follow position 0. One in another category is probably another one.
		if last.position > 0 || slices.Contains(categories, firn.LastCategory(stream)) {
			return "", firn.LastMayBeRemoved(stream)
		}
		unchecked = stream
	}
	stream, err := e.findRemoval(ctx, c, categories, last.position)
	if stream == "" || err != nil {
		return unchecked, err
	}
	if decided, err := e.isDecided(kind, last, streams); decided || err != nil {
		return stream, err
	}
	return "", firn.LastMayBeRemoved(stream)
}

func (e *Engine) checkLastInStream(ctx context.Context, c *firn.Condition, now time.Time) error {
	if sure, err := e.showsLastMatch(ctx, c, now); sure || err != nil {
		return err
	}
	last, err := e.lastMatch(ctx, c, now)
	if err != nil {
		return err
	}
	stream, err := e.findRemoval(ctx, c, []string{firn.LastCategory(c.Stream)}, last.position)
	if stream == "" || err != nil {
		return err
	}
	return firn.LastMayBeRemoved(stream)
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

// matchCategories returns each [firn.LastCategory] of the latest matches, and of further streams.
func (e *Engine) matchCategories(ctx context.Context, c *firn.Condition, streams []string) (categories []string, _ error) {
	matches, err := e.keptMatches(ctx, c, latestMatches)
	if err != nil {
		return nil, err
	}
	for _, m := range matches {
		categories = append(categories, firn.LastCategory(m.Stream))
	}
	for _, stream := range streams {
		categories = append(categories, firn.LastCategory(stream))
	}
	slices.Sort(categories)
	return slices.Compact(categories), nil
}

// findRemoval returns one of a condition's streams in the categories that has lost an event after a
// position, or "".
func (e *Engine) findRemoval(ctx context.Context, c *firn.Condition, categories []string, after firn.Position) (string, error) {
	lostAny := func(l *lookup.Reader, stream string) (bool, error) { return removedAfter(l, stream, after) }
	for _, category := range categories {
		if stream, err := e.findLoss(ctx, c, category, after, lostAny); stream != "" || err != nil {
			return stream, err
		}
	}
	return "", nil
}

// findLoss returns the first of a condition's streams in a category for which hasLost holds, or "". It asks
// only about streams that may have lost an event after a position.
func (e *Engine) findLoss(ctx context.Context, c *firn.Condition, category string, after firn.Position, hasLost func(*lookup.Reader, string) (bool, error)) (found string, _ error) {
	prefix := c.Stream + c.Prefix
	if category != "" && len(prefix) <= len(category) {
		prefix = category + "-"
	}
	check := func(l *lookup.Reader, stream string) error {
		if found != "" || !c.Covers(stream) || firn.LastCategory(stream) != category {
			return nil
		}
		lost, err := hasLost(l, stream)
		if lost {
			found = stream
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
		return found, err
	}
	// StreamNames enters the store itself. Entering it twice would deadlock with Close.
	for stream, err := range e.StreamNames(ctx, firn.StreamQuery{Prefix: prefix}) {
		if err == nil {
			err = e.store.WithReader(ctx, state, func(l *lookup.Reader) error { return check(l, stream) })
		}
		if found != "" || err != nil {
			return found, err
		}
	}
	return "", nil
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
