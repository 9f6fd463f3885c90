// Package lastmatch checks that the last event that ever matched a condition is still visible.
package lastmatch

import (
	"context"
	"errors"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/internal/store"
	"github.com/firndb/firn/engine/record"
)

// latestMatches is how many matches show in which categories a query's events are.
const latestMatches = 1000

// Reads are those of the engine that a check needs.
type Reads interface {
	Records(ctx context.Context, q firn.Query, now time.Time) iter.Seq2[record.Stored, error]
	RecordsWithHidden(ctx context.Context, q firn.Query) iter.Seq2[record.Stored, error]
	StreamNames(ctx context.Context, q firn.StreamQuery) iter.Seq2[string, error]
	ErasedIn(stream string) (firn.Position, error)
	ScheduleReceipt(id firn.ID) (made schedules.Receipt, known bool, err error)
}

// Checker checks conditions against one store. It changes nothing.
type Checker struct {
	Store    *store.Store
	Reads    Reads
	IsHidden func(stream string, revision uint64, now time.Time) (bool, error)
}

// Check is the engine's CheckLast, but for the old names of types.
func (k *Checker) Check(ctx context.Context, c *firn.Condition, writes []command.Write, now time.Time) (receipts []firn.ID, unchecked string, err error) {
	if c.Stream != "" {
		unchecked, err = k.checkLastInStream(ctx, c, writes, now)
		return receipts, unchecked, err
	}
	last, err := k.lastMatch(ctx, c, writes, now)
	if err != nil {
		return receipts, unchecked, err
	}
	streams, err := k.matchingStreams(c, writes)
	if err != nil {
		return receipts, unchecked, err
	}
	kind := sequenceKindOf(c.FailIfEventsMatch)
	if receipts, err = k.missingReceipts(kind.receipts(last.position, streams)); err != nil {
		return receipts, unchecked, err
	}
	if removed, err := k.removedSince(last.position); !removed || err != nil {
		return receipts, unchecked, err
	}
	unchecked, err = k.checkRemovals(ctx, c, kind, last, streams)
	return receipts, unchecked, err
}

// checkRemovals fails if a removed event was probably the last match. Otherwise it returns a stream in
// which that is unlikely but possible, or "". streams are those of the new matching events.
func (k *Checker) checkRemovals(ctx context.Context, c *firn.Condition, kind sequenceKind, last keptMatch, streams []string) (unchecked string, _ error) {
	changed, err := k.changedCategories(ctx, c, last.position)
	if len(changed) == 0 || err != nil {
		return "", err
	}
	near, err := k.matchCategories(ctx, c, streams, changed)
	if err != nil {
		return "", err
	}
	// All sequences of a kind follow position 0. One in another category is probably another one.
	ofSuccessor := changed
	if last.position == 0 {
		ofSuccessor = near
	}
	lost, err := k.lostSuccessor(ctx, c, kind, last, ofSuccessor)
	if err != nil {
		return "", err
	}
	decided, err := k.isDecided(kind, last, streams)
	if err == nil && lost == "" && !decided {
		lost, err = k.findRemoval(ctx, c, near, last.position)
	}
	if err != nil {
		return "", err
	} else if lost != "" {
		return "", firn.LastMayBeRemoved(lost)
	}
	far := slices.DeleteFunc(changed, func(category string) bool { return slices.Contains(near, category) })
	return k.findUnchecked(ctx, c, slices.Concat(near, far), last.position)
}

func (k *Checker) checkLastInStream(ctx context.Context, c *firn.Condition, writes []command.Write, now time.Time) (unchecked string, _ error) {
	erasedAt, err := k.Reads.ErasedIn(c.Stream)
	if err != nil {
		return "", err
	}
	if mayLackTags := erasedAt > 0 && hasTags(c); !mayLackTags {
		if sure, err := k.showsLastMatch(ctx, c, now); sure || err != nil {
			return "", err
		}
	}
	last, err := k.lastMatch(ctx, c, writes, now)
	if err != nil {
		return "", err
	}
	err = k.Store.WithReader(ctx, k.Store.State(), func(l *lookup.Reader) error {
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
func (k *Checker) lastMatch(ctx context.Context, c *firn.Condition, writes []command.Write, now time.Time) (keptMatch, error) {
	found, err := k.keptMatches(ctx, c, 1)
	if len(found) == 0 || err != nil {
		return keptMatch{}, err
	}
	last := found[0]
	hidden, err := k.IsHidden(last.Stream, last.Revision, now)
	if err != nil {
		return last, err
	} else if hidden {
		return last, firn.LastHidden(last.Stream, last.position)
	}
	return last, firn.CheckLastSeen(c, last.position, command.Conditions(writes))
}

// showsLastMatch reports whether the decision has seen the last visible match of a condition's stream, or
// there is none and the stream hides nothing. What a stream hides is always older than what it shows.
func (k *Checker) showsLastMatch(ctx context.Context, c *firn.Condition, now time.Time) (bool, error) {
	for stored, err := range k.Reads.Records(ctx, firn.Query{Stream: c.Stream, Match: c.FailIfEventsMatch, Backwards: true, Limit: 1}, now) {
		if errors.Is(err, firn.ErrNotFound) {
			break
		}
		return err == nil && stored.Position <= c.After, nil // a stream that cannot be read is searched with its hidden events
	}
	hidden, err := k.IsHidden(c.Stream, 0, now)
	return err == nil && !hidden, err
}

type keptMatch struct {
	Stream    string
	Revision  uint64
	position  firn.Position
	appendEnd firn.Position // of the last event of its append
}

// keptMatches returns the latest events that match and are not scavenged, newest first. If the read
// fails, it returns those found so far.
func (k *Checker) keptMatches(ctx context.Context, c *firn.Condition, most int) (found []keptMatch, _ error) {
	q := firn.Query{Category: c.Category, Match: c.FailIfEventsMatch, Backwards: true}
	q.All = c.Category == ""
	if prefix := c.Stream + c.Prefix; prefix != "" {
		q.StreamPrefixes = []string{prefix}
	}
	if c.Stream == "" {
		q.Limit = uint64(most)
	}
	for stored, err := range k.Reads.RecordsWithHidden(ctx, q) {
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
		if found = append(found, keptMatch{stored.Stream, uint64(n.Revision), n.Position, appendEnd}); len(found) == most {
			break
		}
	}
	return found, nil
}

// matchingStreams returns the stream of each event in writes that matches a condition.
func (k *Checker) matchingStreams(c *firn.Condition, writes []command.Write) (streams []string, _ error) {
	q, err := k.Store.State().Definitions.Rules().Compile(c.FailIfEventsMatch)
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
func (k *Checker) matchCategories(ctx context.Context, c *firn.Condition, streams, changed []string) ([]string, error) {
	found := map[string]bool{}
	for _, stream := range streams {
		found[firn.LastCategory(stream)] = true
	}
	if slices.ContainsFunc(changed, func(category string) bool { return !found[category] }) {
		matches, err := k.keptMatches(ctx, c, latestMatches)
		if isUnreachable := archive.IsOwn(err) && errors.Is(err, firn.ErrUnavailable); err != nil && !isUnreachable {
			return nil, err
		}
		for _, m := range matches {
			found[firn.LastCategory(m.Stream)] = true
		}
	}
	return slices.Sorted(maps.Keys(found)), nil
}
