package engine

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
)

// sequenceKind identifies the queries that differ only in the values of their tags, such as one
// for each tenant's invoice numbers.
//
// A removed event leaves no tags. So a decision on the last event of a query leaves receipts that say
// which event it has followed, and in which stream. These are kept for good, and therefore depend on
// no tag's value. The methods return their ids; see docs/internals/formats/schedules.md.
type sequenceKind firn.ID

func sequenceKindOf(m firn.Match) sequenceKind {
	items := make([]string, len(m))
	for i, item := range m {
		tagKeys := make([]string, len(item.Tags))
		for j, tag := range item.Tags {
			tagKeys[j] = tag[:strings.IndexByte(tag, ':')+1]
		}
		items[i] = joinSet(item.Types, "\x00") + "\x01" + joinSet(tagKeys, "\x00")
	}
	return sequenceKind(firn.NameID(firn.ID{}, "last "+joinSet(items, "\x02")))
}

func joinSet(texts []string, separator string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(texts))), separator)
}

func (k sequenceKind) id(format string, args ...any) firn.ID {
	return firn.NameID(firn.ID(k), fmt.Sprintf(format, args...))
}

func (k sequenceKind) wroteCategory(category string) firn.ID { return k.id("category %s", category) }

func (k sequenceKind) wroteStream(stream string) firn.ID { return k.id("stream %s", stream) }

func (k sequenceKind) wroteSeveralStreams() firn.ID { return k.id("several") }

func (k sequenceKind) followed(p firn.Position) firn.ID { return k.id("after %d", p) }

func (k sequenceKind) followedIn(p firn.Position, stream string) firn.ID {
	return k.id("after %d in %s", p, stream)
}

// receipts returns those of a decision that follows a position. streams are those of its matching events.
func (k sequenceKind) receipts(after firn.Position, streams []string) []firn.ID {
	if len(streams) == 0 {
		return nil
	}
	last := streams[len(streams)-1]
	ids := []firn.ID{k.wroteCategory(firn.LastCategory(last)), k.wroteStream(last), k.followed(after), k.followedIn(after, last)}
	if slices.ContainsFunc(streams, func(s string) bool { return s != last }) {
		ids = append(ids, k.wroteSeveralStreams())
	}
	return ids
}

func (e *Engine) missingReceipts(ids []firn.ID) (missing []firn.ID, _ error) {
	for _, id := range ids {
		_, known, err := e.ScheduleReceipt(id)
		if err != nil {
			return nil, err
		}
		if !known {
			missing = append(missing, id)
		}
	}
	return missing, nil
}

// isDecided reports whether decisions write a sequence, so that their receipts show what it has lost.
// streams are those of the new matching events.
func (e *Engine) isDecided(kind sequenceKind, last keptMatch, streams []string) (bool, error) {
	if last.position > 0 {
		first, known, err := e.ScheduleReceipt(kind.wroteStream(last.Stream))
		return known && first.Begin < last.position, err
	}
	if len(streams) == 0 {
		return false, nil
	}
	_, known, err := e.ScheduleReceipt(kind.wroteCategory(firn.LastCategory(streams[len(streams)-1])))
	return known, err
}

// lostSuccessors returns streams that have lost the match which a decision wrote after the last one that
// is kept. It returns at most one for each category.
func (e *Engine) lostSuccessors(ctx context.Context, c *firn.Condition, kind sequenceKind, last keptMatch) (streams []string, _ error) {
	_, isFollowed, err := e.ScheduleReceipt(kind.followed(last.position))
	if err != nil {
		return nil, err
	}
	_, wroteSeveral, err := e.ScheduleReceipt(kind.wroteSeveralStreams())
	if err != nil {
		return nil, err
	}
	mayContinueInAppend := wroteSeveral && last.appendEnd > last.position
	if !isFollowed && !mayContinueInAppend {
		return nil, nil
	}
	lostSuccessor := func(l *lookup.Reader, stream string) (bool, error) {
		if removed, err := removedAfter(l, stream, last.position); !removed || err != nil {
			return false, err
		}
		if mayContinueInAppend {
			if shares, err := hasEventsBetween(l, stream, last.position, last.appendEnd); shares || err != nil {
				return shares, err
			}
		}
		decision, known, err := e.receiptWhileOpen(kind.followedIn(last.position, stream))
		if !known || err != nil {
			return false, err
		}
		return removedAfter(l, stream, decision.Begin)
	}
	categories, err := e.changedCategories(ctx, c)
	if err != nil {
		return nil, err
	}
	for _, category := range categories {
		_, isWritten, err := e.ScheduleReceipt(kind.wroteCategory(category))
		if err != nil {
			return nil, err
		} else if !isWritten {
			continue
		}
		stream, err := e.findLoss(ctx, c, category, last.position, lostSuccessor)
		if err != nil {
			return nil, err
		} else if stream != "" {
			streams = append(streams, stream)
		}
	}
	return streams, nil
}

func hasEventsBetween(l *lookup.Reader, stream string, after, through firn.Position) (bool, error) {
	below, err := l.NextAt(stream, through)
	if below == 0 || err != nil {
		return false, err
	}
	return hasEventsAfter(l, stream, after, below)
}

// changedCategories returns each [firn.LastCategory] in which a condition's streams may have lost events.
func (e *Engine) changedCategories(ctx context.Context, c *firn.Condition) ([]string, error) {
	found := map[string]bool{}
	err := e.store.WithReader(ctx, e.store.State(), func(l *lookup.Reader) error {
		err := e.eachChanged(ctx, l, keys.CategoryLimit, func(name string) error {
			found[strings.TrimPrefix(name, keys.CategoryLimit)] = true
			return nil
		})
		if err != nil {
			return err
		}
		return e.eachChanged(ctx, l, c.Category+c.Prefix, func(stream string) error {
			found[firn.LastCategory(stream)] = true
			return nil
		})
	})
	return slices.Sorted(maps.Keys(found)), err
}
