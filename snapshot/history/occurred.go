package history

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// reorderBytesMax limits the events that are kept in memory to see whether their order matters.
const reorderBytesMax = 16 << 20

// occurrence is what a scan finds out about the events that had occurred by a time.
type occurrence struct {
	prefixEnd uint64 // all visible events before this revision had occurred
	end       uint64 // none from this revision on had; 0: none at all
	unordered bool   // one of them was recorded after one that occurred later
	erased    int    // events that are left out, and whose erasure may have removed an earlier time
}

// Occurred folds the events that had occurred by a time, in the order in which they were recorded.
// The warnings say why the result may differ from what was true then. If no event had occurred,
// the result is Empty.
func (p *Past) Occurred(ctx context.Context, by time.Time) (c snapshot.Computed, warnings []string, err error) {
	o, err := p.findOccurred(ctx, by)
	if o.erased > 0 {
		warnings = append(warnings, fmt.Sprintf("erased events have no occurred time, and %d of them were left out because they were recorded later", o.erased))
	}
	if err != nil || o.end == 0 {
		return snapshot.Computed{Empty: true}, warnings, err
	}
	if o.end <= o.prefixEnd {
		c, err = p.Source.State(ctx, o.end)
	} else { // snapshots serve only up to the first event that is left out
		c, err = p.foldFrom(ctx, o.prefixEnd, p.occurredBy(ctx, o.prefixEnd, o.end, by))
	}
	if err != nil {
		return c, nil, err
	}
	if o.unordered {
		warning, err := p.orderWarning(ctx, &o, by, &c)
		if err != nil {
			return c, nil, err
		}
		if warning != "" {
			warnings = append(warnings, warning)
		}
	}
	return c, warnings, nil
}

func occurredAt(e *firn.Event) time.Time { return cmp.Or(e.Occurred, e.Time) }

func (p *Past) findOccurred(ctx context.Context, by time.Time) (occurrence, error) {
	o := occurrence{prefixEnd: p.End}
	if p.Begin >= p.End {
		return o, nil
	}
	var latest time.Time
	for e, err := range p.Source.Events(ctx, p.Begin, p.End) {
		if err != nil {
			return o, err
		}
		at := occurredAt(&e)
		if at.After(by) {
			o.prefixEnd = min(o.prefixEnd, uint64(e.Revision))
			if e.Erased && e.Occurred.IsZero() {
				o.erased++
			}
			continue
		}
		if o.end > 0 && at.Before(latest) {
			o.unordered = true
		} else {
			latest = at
		}
		o.end = uint64(e.Revision) + 1
	}
	return o, nil
}

// occurredBy yields the events of a range that had occurred by a time.
func (p *Past) occurredBy(ctx context.Context, from, end uint64, by time.Time) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		for e, err := range p.gapless(ctx, from, end) {
			if err == nil && occurredAt(&e).After(by) {
				continue
			}
			if !yield(e, err) {
				return
			}
		}
	}
}

// foldFrom applies events, which may skip revisions, to the state before a revision.
func (p *Past) foldFrom(ctx context.Context, from uint64, events iter.Seq2[firn.Event, error]) (snapshot.Computed, error) {
	begin, err := p.Source.State(ctx, from)
	if err != nil {
		return begin, err
	}
	return begin.Continue(ctx, p.Fold, events)
}

// orderWarning returns "" if the events give the same state in the order in which they occurred.
func (p *Past) orderWarning(ctx context.Context, o *occurrence, by time.Time, c *snapshot.Computed) (string, error) {
	const prefix = "the events are applied in the order in which they were recorded; in the order in which they occurred, "
	var events []firn.Event
	size := 0
	for e, err := range p.occurredBy(ctx, p.Begin, o.end, by) {
		if err != nil {
			return "", err
		}
		const overhead = 512
		if size += len(e.Data) + len(e.Metadata) + overhead; size > reorderBytesMax {
			return prefix + "the state may differ (there are too many to check)", nil
		}
		events = append(events, e)
	}
	slices.SortStableFunc(events, func(a, b firn.Event) int { return occurredAt(&a).Compare(occurredAt(&b)) })
	other, err := p.foldFrom(ctx, p.Begin, func(yield func(firn.Event, error) bool) {
		for _, e := range events {
			if !yield(e, nil) {
				return
			}
		}
	})
	if _, failed := snapshot.IsFoldFailure(err); failed {
		return prefix + "the fold fails", nil
	}
	if err != nil {
		return "", err
	}
	if other.Partial != c.Partial {
		return prefix + "the state may differ (some were removed, so this cannot be checked)", nil
	}
	if patch, err := Diff(c.State, other.State); err != nil || len(patch) > 0 { // the error is that the patch is too large
		return prefix + "the state differs", nil
	}
	return "", nil
}
