package lastmatch

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/schedules"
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

func (k *Checker) missingReceipts(ids []firn.ID) (missing []firn.ID, _ error) {
	for _, id := range ids {
		_, known, err := k.Reads.ScheduleReceipt(id)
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
func (k *Checker) isDecided(kind sequenceKind, last keptMatch, streams []string) (bool, error) {
	if last.position > 0 {
		first, known, err := k.Reads.ScheduleReceipt(kind.wroteStream(last.Stream))
		return known && first.Begin < last.position, err
	}
	if len(streams) == 0 {
		return false, nil
	}
	_, known, err := k.Reads.ScheduleReceipt(kind.wroteCategory(firn.LastCategory(streams[len(streams)-1])))
	return known, err
}

// lostSuccessor returns a stream in the categories that has lost the match which a decision wrote after
// the last one that is kept, or "".
func (k *Checker) lostSuccessor(ctx context.Context, c *firn.Condition, kind sequenceKind, last keptMatch, categories []string) (string, error) {
	_, isFollowed, err := k.Reads.ScheduleReceipt(kind.followed(last.position))
	if err != nil {
		return "", err
	}
	_, wroteSeveral, err := k.Reads.ScheduleReceipt(kind.wroteSeveralStreams())
	if err != nil {
		return "", err
	}
	mayContinueInAppend := wroteSeveral && last.appendEnd > last.position
	if !isFollowed && !mayContinueInAppend {
		return "", nil
	}
	var written []string
	for _, category := range categories {
		if _, isWritten, err := k.Reads.ScheduleReceipt(kind.wroteCategory(category)); err != nil {
			return "", err
		} else if isWritten {
			written = append(written, category)
		}
	}
	byTags := hasTags(c) && last.position > 0 // the first event of another sequence may well have kept its tags
	return k.findLossAmong(ctx, c, written, last.position, func(l *lookup.Reader, stream string) (bool, error) {
		decision, known, err := k.receiptWhileOpen(kind.followedIn(last.position, stream))
		switch {
		case err != nil:
			return false, err
		case known:
			return lostAfter(l, stream, decision.Begin, byTags)
		case !mayContinueInAppend:
			return false, nil
		}
		if shares, err := hasEventsBetween(l, stream, last.position, last.appendEnd); !shares || err != nil {
			return false, err
		}
		return removedAfter(l, stream, last.position)
	})
}

// receiptWhileOpen is ScheduleReceipt for a caller that has entered the store.
func (k *Checker) receiptWhileOpen(id firn.ID) (made schedules.Receipt, known bool, err error) {
	err = schedules.Read(k.Store.DB, func(r *schedules.Reader) (err error) {
		made, known, err = r.Receipt(id)
		return err
	})
	return made, known, err
}
