package engine

import (
	"context"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/schedules"
)

// ScavengedAfter reports whether a scavenge has removed an event of a stream that came after a position.
func (e *Engine) ScavengedAfter(stream string, p firn.Position) (lost bool, err error) {
	err = e.store.WithNewest(func(l *lookup.Reader) error {
		_, life, err := l.Life(stream, l.State.Progress.Head)
		if err != nil {
			return err
		}
		gone, err := l.Gone(stream, life)
		if err != nil || gone == 0 {
			return err
		}
		next, err := l.NextAt(stream, p)
		lost = gone > next
		return err
	})
	return lost, err
}

// ScheduleSpan says where the events about a schedule are, and what scavenges have left of it.
type ScheduleSpan = schedules.Span

// ScheduleSpans yields those of all schedules that were ever set. One may come twice.
func (e *Engine) ScheduleSpans(ctx context.Context) iter.Seq2[ScheduleSpan, error] {
	return func(yield func(ScheduleSpan, error) bool) {
		for walk := schedules.NewWalk(); walk.More(); {
			var page []ScheduleSpan
			err := e.store.Interrupted(ctx)
			if err == nil {
				err = e.store.ReadSchedules(func(r *schedules.Reader) (err error) {
					l := e.store.NewReader(ctx, e.store.State())
					defer l.Close()
					page, err = walk.NextSpans(r, l)
					return err
				})
			}
			if err != nil {
				yield(ScheduleSpan{}, err)
				return
			}
			for _, s := range page {
				if !yield(s, nil) {
					return
				}
			}
		}
	}
}
