package service

import (
	"cmp"
	"context"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot/history"
)

// occurred returns the state of the events that had occurred by a moment.
func (l *look) occurred(ctx context.Context, by firn.Point) (firn.StreamState, error) {
	// The present state is not computed, because the fold may fail at an event that is left out.
	found, err := l.shapes.load(ctx, l.engine, l.service.options.Now(), firn.LoadQuery{Stream: l.stream, Fold: l.fold.Name(), Version: l.fold.Version(nil)})
	if err != nil {
		return firn.StreamState{}, err
	}
	l.first = &found
	source := l.pastOf(&found)
	p := history.Past{Fold: l.fold, Begin: uint64(found.First), End: source.end, Source: source}
	c, warnings, err := p.Occurred(ctx, by.Moment())
	if err != nil {
		return firn.StreamState{}, err
	}
	if c.Empty && (found.First > found.Begun || warnings != nil) {
		return firn.StreamState{}, firn.Errorf(firn.ErrBeforeStore, "the state of stream %q as it was true at %s is unknown, because events that may have occurred by then were removed or erased; use a later time", l.stream, by)
	}
	if c.Empty {
		return firn.StreamState{}, firn.Errorf(firn.ErrBeforeStore, "no event of stream %q had occurred by %s; use a later time", l.stream, by)
	}
	if found.First > found.Begun && !c.Partial {
		warnings = append(warnings, fmt.Sprintf("the events before revision %d were removed; the state includes a snapshot of them, regardless of when they occurred", found.First))
	}
	s, err := l.describe(ctx, &found, &c)
	s.Past, s.Partial, s.Warnings = cmp.Or(s.Position, s.Past), c.Partial, warnings
	return s, err
}
