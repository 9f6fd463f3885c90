package engine

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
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
func (e *Engine) CheckLast(ctx context.Context, c *firn.Condition, writes []command.Write, now time.Time) (check LastCheck, err error) {
	check, err = e.checkLosses(ctx, c, writes, now)
	if check.Unchecked == "" {
		check.Unchecked = e.store.State().Definitions.Rules().MissedByOldName(c)
	}
	return check, err
}

func (e *Engine) checkLosses(ctx context.Context, c *firn.Condition, writes []command.Write, now time.Time) (check LastCheck, err error) {
	if c.Stream != "" {
		check.Unchecked, err = e.checkLastInStream(ctx, c, writes, now)
		return check, err
	}
	last, err := e.lastMatch(ctx, c, writes, now)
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
	changed, err := e.changedCategories(ctx, c, last.position)
	if len(changed) == 0 || err != nil {
		return "", err
	}
	near, err := e.matchCategories(ctx, c, streams, changed)
	if err != nil {
		return "", err
	}
	// All sequences of a kind follow position 0. One in another category is probably another one.
	ofSuccessor := changed
	if last.position == 0 {
		ofSuccessor = near
	}
	lost, err := e.lostSuccessor(ctx, c, kind, last, ofSuccessor)
	if err != nil {
		return "", err
	}
	decided, err := e.isDecided(kind, last, streams)
	if err == nil && lost == "" && !decided {
		lost, err = e.findRemoval(ctx, c, near, last.position)
	}
	if err != nil {
		return "", err
	} else if lost != "" {
		return "", firn.LastMayBeRemoved(lost)
	}
	far := slices.DeleteFunc(changed, func(category string) bool { return slices.Contains(near, category) })
	return e.findUnchecked(ctx, c, slices.Concat(near, far), last.position)
}

func (e *Engine) checkLastInStream(ctx context.Context, c *firn.Condition, writes []command.Write, now time.Time) (unchecked string, _ error) {
	erasedAt, err := e.ErasedIn(c.Stream)
	if err != nil {
		return "", err
	}
	if mayLackTags := erasedAt > 0 && hasTags(c); !mayLackTags {
		if sure, err := e.showsLastMatch(ctx, c, now); sure || err != nil {
			return "", err
		}
	}
	last, err := e.lastMatch(ctx, c, writes, now)
	if err != nil {
		return "", err
	}
	err = e.store.WithReader(ctx, e.store.State(), func(l *lookup.Reader) error {
		if removed, err := removedAfter(l, c.Stream, last.position); err != nil {
			return err
		} else if removed {
			return firn.LastMayBeRemoved(c.Stream)
		}
		isLost, err := lostAfter(l, c.Stream, last.position, hasTags(c))
		if isLost {
			unchecked = c.Stream
		}
		return err
	})
	return unchecked, err
}

// lastMatch returns the last match that is not scavenged, or the zero value. It fails if that is hidden,
// or was when the decision read.
func (e *Engine) lastMatch(ctx context.Context, c *firn.Condition, writes []command.Write, now time.Time) (keptMatch, error) {
	found, err := e.keptMatches(ctx, c, 1)
	if len(found) == 0 || err != nil {
		return keptMatch{}, err
	}
	last := found[0]
	hidden, err := e.Hidden([]Place{last.Place}, now)
	if err != nil {
		return last, err
	} else if hidden[0] {
		return last, firn.LastHidden(last.Stream, last.position)
	}
	return last, firn.CheckLastSeen(c, last.position, command.Conditions(writes))
}

// showsLastMatch reports whether the decision has seen the last visible match of a condition's stream, or
// there is none and the stream hides nothing. What a stream hides is always older than what it shows.
func (e *Engine) showsLastMatch(ctx context.Context, c *firn.Condition, now time.Time) (bool, error) {
	for stored, err := range e.Records(ctx, firn.Query{Stream: c.Stream, Match: c.FailIfEventsMatch, Backwards: true, Limit: 1}, now) {
		if errors.Is(err, firn.ErrNotFound) {
			break
		}
		return err == nil && stored.Position <= c.After, nil // a stream that cannot be read is searched with its hidden events
	}
	hidden, err := e.Hidden([]Place{{Stream: c.Stream}}, now)
	return err == nil && !hidden[0], err
}

type keptMatch struct {
	Place
	position  firn.Position
	appendEnd firn.Position // of the last event of its append
}

// keptMatches returns the latest events that match and are not scavenged, newest first. If the read
// fails, it returns those found so far.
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
			return found, err
		}
		if !c.Covers(stored.Stream) {
			continue
		}
		n, _, err := record.ParseNode(stored.Stream, stored.Bytes)
		if err != nil {
			return nil, err
		}
		appendEnd := n.Position + firn.Position(n.Count-1-n.Index)
		if found = append(found, keptMatch{Place{Stream: stored.Stream, Revision: uint64(n.Revision)}, n.Position, appendEnd}); len(found) == most {
			break
		}
	}
	return found, nil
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

// matchCategories returns each [firn.LastCategory] of some streams and, unless those are all the changed ones,
// of the latest matches. It does without the matches in an unreachable archive: a loss in a category that only
// they show still gives a warning.
func (e *Engine) matchCategories(ctx context.Context, c *firn.Condition, streams, changed []string) ([]string, error) {
	found := map[string]bool{}
	for _, stream := range streams {
		found[firn.LastCategory(stream)] = true
	}
	if slices.ContainsFunc(changed, func(category string) bool { return !found[category] }) {
		matches, err := e.keptMatches(ctx, c, latestMatches)
		if isUnreachable := FromArchive(err) && errors.Is(err, firn.ErrUnavailable); err != nil && !isUnreachable {
			return nil, err
		}
		for _, m := range matches {
			found[firn.LastCategory(m.Stream)] = true
		}
	}
	return slices.Sorted(maps.Keys(found)), nil
}
