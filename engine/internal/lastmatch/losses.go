package lastmatch

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// A query loses a match if the event is scavenged or erased with its stream, or if the erasure of a
// subject changes its tags. Only the streams' lives show where that may have happened.

// uncheckedStreamsMax bounds a search that can only end in a warning.
const uncheckedStreamsMax = 10_000

// lossTest says whether a stream has lost what a search is for.
type lossTest func(l *lookup.Reader, stream string) (bool, error)

// removedSince reports whether there was a scavenge or an erasure after a position.
func (k *Checker) removedSince(p firn.Position) (removed bool, err error) {
	err = k.Store.WithNewest(func(l *lookup.Reader) error {
		erased, err := hasEventsAfter(l, firn.ErasuresStream, p, 0)
		removed = erased || l.State.ScavengedAt() > p
		return err
	})
	return removed, err
}

// changedCategories returns each [firn.LastCategory] in which a condition's streams may have lost events
// after a position.
func (k *Checker) changedCategories(ctx context.Context, c *firn.Condition, after firn.Position) ([]string, error) {
	found := map[string]bool{}
	err := k.Store.WithReader(ctx, k.Store.State(), func(l *lookup.Reader) error {
		_, err := k.findChanged(ctx, l, keys.CategoryLimit, after, func(_ *lookup.Reader, name string) (bool, error) {
			if category := strings.TrimPrefix(name, keys.CategoryLimit); c.Covers(category+"-") || firn.Category(c.Prefix) == category {
				found[category] = true
			}
			return false, nil
		})
		if err != nil {
			return err
		}
		_, err = k.findChanged(ctx, l, c.Category+c.Prefix, after, func(_ *lookup.Reader, stream string) (bool, error) {
			if c.Covers(stream) {
				found[firn.LastCategory(stream)] = true
			}
			return false, nil
		})
		return err
	})
	return slices.Sorted(maps.Keys(found)), err
}

// findRemoval returns one of a condition's streams in the categories that has lost an event after a
// position, or "".
func (k *Checker) findRemoval(ctx context.Context, c *firn.Condition, categories []string, after firn.Position) (string, error) {
	return k.findLossAmong(ctx, c, categories, after, func(l *lookup.Reader, stream string) (bool, error) {
		return removedAfter(l, stream, after)
	})
}

// findUnchecked is findRemoval for any loss. If there are too many streams, it returns the first that it
// has not checked.
func (k *Checker) findUnchecked(ctx context.Context, c *firn.Condition, categories []string, after firn.Position) (string, error) {
	checked, byTags := 0, hasTags(c)
	return k.findLossAmong(ctx, c, categories, after, func(l *lookup.Reader, stream string) (bool, error) {
		checked++
		if checked > uncheckedStreamsMax {
			return true, nil
		}
		return lostAfter(l, stream, after, byTags)
	})
}

func hasTags(c *firn.Condition) bool {
	return slices.ContainsFunc(c.FailIfEventsMatch, func(item firn.MatchItem) bool { return len(item.Tags) > 0 })
}

func (k *Checker) findLossAmong(ctx context.Context, c *firn.Condition, categories []string, after firn.Position, hasLost lossTest) (string, error) {
	for _, category := range categories {
		if stream, err := k.findLoss(ctx, c, category, after, hasLost); stream != "" || err != nil {
			return stream, err
		}
	}
	return "", nil
}

// findLoss returns the first of a condition's streams in a category for which hasLost holds, or "". It asks
// only about streams that may have lost an event after a position.
func (k *Checker) findLoss(ctx context.Context, c *firn.Condition, category string, after firn.Position, hasLost lossTest) (found string, _ error) {
	prefix := c.Category + c.Prefix
	if category != "" && len(prefix) <= len(category) {
		prefix = category + "-"
	}
	check := func(l *lookup.Reader, stream string) (bool, error) {
		isInCategory := firn.LastCategory(stream) == category || firn.Category(stream) == category // limits go by the latter
		if !c.Covers(stream) || !isInCategory {
			return false, nil
		}
		return hasLost(l, stream)
	}
	state, anyMayExpire := k.Store.State(), false
	err := k.Store.WithReader(ctx, state, func(l *lookup.Reader) error {
		scavenged, err := l.Retention(firn.Category(prefix), lookup.Bound{})
		anyMayExpire = scavenged.ByCount || scavenged.Expired > after
		if anyMayExpire || err != nil {
			return err
		}
		found, err = k.findChanged(ctx, l, prefix, after, check)
		return err
	})
	if !anyMayExpire || err != nil {
		return found, err
	}
	// StreamNames enters the store itself. Entering it twice would deadlock with Close.
	for stream, err := range k.Reads.StreamNames(ctx, firn.StreamQuery{Prefix: prefix}) {
		isLost := false
		if err == nil {
			err = k.Store.WithReader(ctx, state, func(l *lookup.Reader) (err error) {
				isLost, err = check(l, stream)
				return err
			})
		}
		if isLost || err != nil {
			return stream, err
		}
	}
	return "", nil
}

// lostAfter is removedAfter. With byTags it also holds if the erasure of a subject may have changed the
// tags of such an event.
func lostAfter(l *lookup.Reader, stream string, p firn.Position, byTags bool) (bool, error) {
	if removed, err := removedAfter(l, stream, p); removed || !byTags || err != nil {
		return removed, err
	}
	_, life, err := l.Life(stream, l.State.Progress.Head)
	if life == nil || err != nil {
		return false, err
	}
	erased := life.Erased
	if life.Tombstoned > 0 { // its life does not record later erasures of subjects
		isErasedSince, err := hasEventsAfter(l, firn.ErasuresStream, life.Tombstoned, 0)
		if err != nil {
			return false, err
		} else if isErasedSince {
			erased = life.Tombstoned
		}
	}
	if erased <= p {
		return false, nil
	}
	return hasEventsBetween(l, stream, p, erased)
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

// findChanged returns the first stream with a prefix for which hasLost holds, or "". It asks only about
// streams whose life has a change that can affect events after a position.
func (k *Checker) findChanged(ctx context.Context, l *lookup.Reader, prefix string, after firn.Position, hasLost lossTest) (string, error) {
	it, err := pebbledb.PrefixIter(l.DB, keys.PrefixLife)
	if err != nil {
		return "", err
	}
	defer it.Close()
	previous := ""
	for ok := it.SeekGE(keys.AppendLifePrefix(nil, prefix)); ok; ok = it.Next() {
		if err := k.Store.Interrupted(ctx); err != nil {
			return "", err
		}
		stream, life, err := lookup.LifeUnder(it)
		if err != nil || !strings.HasPrefix(stream, prefix) {
			return "", err
		}
		hidesLaterEvents := life.MaxAge > 0 || life.MaxCount > 0 || life.Truncated > life.Next
		if matters := life.Position > after || hidesLaterEvents; !matters || stream == previous {
			continue
		}
		previous = stream
		if isLost, err := hasLost(l, stream); isLost || err != nil {
			return stream, err
		}
	}
	return "", it.Error()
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

func hasEventsBetween(l *lookup.Reader, stream string, after, through firn.Position) (bool, error) {
	below, err := l.NextAt(stream, through)
	if below == 0 || err != nil {
		return false, err
	}
	return hasEventsAfter(l, stream, after, below)
}
