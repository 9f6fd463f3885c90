package service

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot/history"
)

// Log calls each with the events of a stream from a point on, and what they changed in
// the state, until it returns false. It must not wait for a client, because few of these
// calls run at a time. After an ErrConflict, the entries are void: events were removed meanwhile.
func (g Guard) Log(ctx context.Context, q firn.StateQuery, from firn.Point, each func(*history.Entry) bool) error {
	if err := g.requirePast(ctx, q.Stream, q.Fold, &q.Consistency); err != nil {
		return err
	}
	return g.s.look(ctx, &q, func(ctx context.Context, l *look) error {
		p, state, err := l.past(ctx, q.At)
		if err != nil || state.Empty {
			return err
		}
		begin := p.End
		first := firn.Query{Stream: q.Stream, From: from, Bound: firn.PositionPoint(state.Past), Limit: 1}
		for e, err := range l.inSlot(l.first.Sight.Read(ctx, first)) {
			if err != nil {
				return err
			}
			begin = uint64(e.Revision)
		}
		if begin >= p.End {
			return nil
		}
		for entry, err := range p.Log(ctx, begin) {
			if err != nil || !each(&entry) {
				return err
			}
		}
		return nil
	})
}
