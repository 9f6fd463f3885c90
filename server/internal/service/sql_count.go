package service

import (
	"context"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// Count selects as [sqlCaller.Read] does, so the types in q are those of today.
func (c sqlCaller) Count(ctx context.Context, at engine.Sight, q engine.CountQuery) iter.Seq2[engine.Count, error] {
	selects := firn.Query{All: q.Category == "", Category: q.Category, Types: q.Types, Consistency: firn.Consistency{Local: true}}
	if c.who != nil {
		if narrow(c.who.Account, &selects) != nil {
			return func(func(engine.Count, error) bool) {}
		}
		q.ExceptPrefixes = c.who.Exceptions(firn.RightRead)
	}
	return read(ctx, c.s, &selects, func(_ *engine.Engine, sh *shapes, asked firn.Query, _ bool) iter.Seq2[engine.Count, error] {
		q.StreamPrefixes, q.Types = asked.StreamPrefixes, asked.Types
		if sh.any {
			q.Upcaster = countShapes{sh}
		}
		return at.Count(ctx, q)
	})
}

// countShapes is [engine.CountUpcaster].
type countShapes struct{ *shapes }

func (sh countShapes) Applies(category, typ string, schema uint32) bool {
	return sh.upcasters.For(category).Applies(typ, schema) || touching(sh.unread, category) != nil
}

func (sh countShapes) Upcast(ctx context.Context, e *firn.Event) error { return sh.event(ctx, e) }
