package history

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// reorderedMax limits the events that are sorted in memory. Each takes 16 bytes.
const reorderedMax = 2_000_000

// occurrence is what a scan finds out about the events that had occurred by a time.
type occurrence struct {
	by        time.Time
	prefixEnd uint64     // all visible events before this revision had occurred
	last      firn.Event // the last of them that was recorded
	hasEvents bool
	backDated int64 // the earliest time of one that was recorded after a later one; MaxInt64: none was
	erased    int   // events that are left out, and whose erasure may have removed an earlier time
}

// Occurred folds the events that had occurred by a time, in the order in which they occurred, and
// those of one time by revision. The result's revision is the highest among them. The warnings say
// why it may differ from what was true then. If no event had occurred, it is Empty.
func (p *Past) Occurred(ctx context.Context, by time.Time) (c snapshot.Computed, warnings []string, err error) {
	o, err := p.findOccurred(ctx, by)
	if o.erased > 0 {
		warnings = append(warnings, fmt.Sprintf("erased events have no occurred time, and %d of them were left out because they were recorded later", o.erased))
	}
	if err != nil || !o.hasEvents {
		return snapshot.Computed{Empty: true}, warnings, err
	}
	from, rest, err := p.sortOccurred(ctx, &o)
	if err != nil {
		return c, nil, err
	}
	if c, err = p.Source.State(ctx, from); err != nil || len(rest) == 0 {
		return c, warnings, err
	}
	c, err = c.Continue(ctx, p.Fold, p.inOrder(ctx, rest))
	c.Revision, c.Position, c.Time = o.last.Revision, o.last.Position, o.last.Time
	return c, warnings, err
}

func occurredAt(e *firn.Event) time.Time { return cmp.Or(e.Occurred, e.Time) }

func (p *Past) findOccurred(ctx context.Context, by time.Time) (occurrence, error) {
	o := occurrence{by: by, prefixEnd: p.End, backDated: math.MaxInt64}
	if p.Begin >= p.End {
		return o, nil
	}
	latest := int64(math.MinInt64)
	for e, err := range p.Source.Events(ctx, p.Begin, p.End) {
		if err != nil {
			return o, err
		}
		if occurredAt(&e).After(by) {
			o.prefixEnd = min(o.prefixEnd, uint64(e.Revision))
			if e.Erased && e.Occurred.IsZero() {
				o.erased++
			}
			continue
		}
		at := occurredAt(&e).UnixMicro()
		if at < latest {
			o.backDated = min(o.backDated, at)
		}
		o.last, o.hasEvents, latest = e, true, max(latest, at)
	}
	return o, nil
}

type dated struct {
	occurredMicros int64
	revision       uint64
}

// sortOccurred returns the end up to which the events are in place, so that snapshots serve, and
// the other events that had occurred, in their order.
func (p *Past) sortOccurred(ctx context.Context, o *occurrence) (from uint64, rest []dated, _ error) {
	end := uint64(o.last.Revision) + 1
	if end <= o.prefixEnd && o.backDated == math.MaxInt64 {
		return end, nil, nil
	}
	from = p.Begin
	for e, err := range p.gapless(ctx, p.Begin, end) {
		switch at := occurredAt(&e); {
		case err != nil:
			return 0, nil, err
		case at.After(o.by):
		case uint64(e.Revision) == from && at.UnixMicro() <= o.backDated:
			from++
		case len(rest) == reorderedMax:
			return 0, nil, firn.Errorf(firn.ErrTooLarge, "more than %d events would have to be sorted by when they occurred; use an earlier time, or SQL", reorderedMax)
		default:
			rest = append(rest, dated{at.UnixMicro(), uint64(e.Revision)})
		}
	}
	slices.SortFunc(rest, func(a, b dated) int {
		return cmp.Or(cmp.Compare(a.occurredMicros, b.occurredMicros), cmp.Compare(a.revision, b.revision))
	})
	return from, rest, nil
}

// inOrder yields the events of a list, with one read for each run of consecutive revisions.
func (p *Past) inOrder(ctx context.Context, list []dated) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		for first, next := 0, 1; next <= len(list); next++ {
			end := list[next-1].revision + 1
			if next < len(list) && list[next].revision == end {
				continue
			}
			for e, err := range p.gapless(ctx, list[first].revision, end) {
				if !yield(e, err) {
					return
				}
			}
			first = next
		}
	}
}
