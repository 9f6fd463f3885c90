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

// CheckLast returns an ErrProgram unless the last event that ever matched a condition is visible, or
// there was none; see [firn.Command].Last. writes are those of the append.
//
// Nothing says whether a scavenged or erased event matched. One that came after the last match is
// taken to, if it is of a category in which the latest matches are, or in which the writes add one.
func (e *Engine) CheckLast(ctx context.Context, c *firn.Condition, writes []command.Write, now time.Time) error {
	s := e.store.State()
	if !s.MayHide() {
		return nil
	}
	if c.Stream != "" {
		if sure, err := e.showsLastMatch(ctx, c, now); sure || err != nil {
			return err
		}
	}
	last, err := e.keptMatches(ctx, c, 1)
	if err != nil {
		return err
	}
	var after firn.Position
	if len(last) > 0 {
		hidden, err := e.Hidden([]Place{last[0].Place}, now)
		if err != nil {
			return err
		}
		if after = last[0].position; hidden[0] {
			return firn.LastHidden(last[0].Stream, after)
		}
	}
	if removed, err := e.removedSince(after); !removed || err != nil {
		return err
	}
	categories, err := e.matchCategories(ctx, c, writes)
	if err != nil {
		return err
	}
	for category := range categories {
		if err := e.checkNoneRemoved(ctx, c, category, after); err != nil {
			return err
		}
	}
	return nil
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
	position firn.Position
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
		if found = append(found, keptMatch{Place{stored.Stream, uint64(n.Revision)}, n.Position}); len(found) == most {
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

// matchCategories returns each [firn.LastCategory] in which a condition's matches are expected.
func (e *Engine) matchCategories(ctx context.Context, c *firn.Condition, writes []command.Write) (map[string]bool, error) {
	if c.Stream != "" {
		return map[string]bool{firn.LastCategory(c.Stream): true}, nil
	}
	categories := map[string]bool{}
	matches, err := e.keptMatches(ctx, c, latestMatches)
	if err != nil {
		return nil, err
	}
	for _, m := range matches {
		categories[firn.LastCategory(m.Stream)] = true
	}
	q, err := compile(e.store.State(), c.FailIfEventsMatch, false)
	if err != nil {
		return nil, err
	}
	for _, w := range writes {
		for _, b := range w.Records {
			d, err := record.ParseDraft(b)
			if stream := string(w.Stream); err == nil && c.Covers(stream) && q.Matches(stream, &d) {
				categories[firn.LastCategory(stream)] = true
			}
		}
	}
	return categories, nil
}

// checkNoneRemoved returns an error if one of a condition's streams in a category had an event after a
// position that was scavenged, or erased with its stream.
func (e *Engine) checkNoneRemoved(ctx context.Context, c *firn.Condition, category string, after firn.Position) error {
	prefix := c.Stream + c.Prefix
	if category != "" && len(prefix) <= len(category) {
		prefix = category + "-"
	}
	return e.store.WithReader(ctx, e.store.State(), func(l *lookup.Reader) error {
		check := func(stream string) error {
			if !c.Covers(stream) || firn.LastCategory(stream) != category {
				return nil
			}
			removed, err := removedAfter(l, stream, after)
			if removed && err == nil {
				return firn.LastMayBeRemoved(stream)
			}
			return err
		}
		scavenged, err := l.Retention(firn.Category(prefix), lookup.Bound{})
		if err != nil {
			return err
		}
		if !scavenged.ByCount && scavenged.Expired <= after {
			return e.eachChanged(ctx, l, prefix, check)
		}
		for stream, err := range e.StreamNames(ctx, firn.StreamQuery{Prefix: prefix}) {
			if err == nil {
				err = check(stream)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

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
